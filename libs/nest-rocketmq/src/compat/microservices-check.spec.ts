import { checkMicroservices } from './microservices-check.js';

const check = (core?: string, microservices?: string, failure?: string) =>
  checkMicroservices({
    core,
    microservices,
    loadMicroservices: () => {
      if (failure !== undefined) throw new Error(failure);
    },
  });

describe('the check of @nestjs/microservices', () => {
  it('accepts a newer patch that loads, one that Jest cannot require, and a bundle', () => {
    expect(check('10.4.0', '10.4.22')).toBeUndefined();
    expect(check('12.1.0', '12.1.1', 'Must use import to load ES Module')).toBeUndefined();
    expect(check(undefined, undefined)).toBeUndefined();
  });

  it.each([
    ['11.1.9', '11.1.18', "Cannot find module '@nestjs/core/helpers/safe-instance-decorator'"],
    ['12.0.1', '12.6.3', undefined],
    ['12.1.0', '12.1.1', "The requested module '@nestjs/core/internal' does not provide an export named 'x'"],
  ])('warns when the core %s lacks what %s needs', (core, microservices, failure) => {
    expect(check(core, microservices, failure)).toContain(`npm add -E "@nestjs/microservices@<=${core}"`);
  });

  it.each([undefined, '10.4.22', '12.1.1'])('refuses %s beside Nest 11, and names the command', (microservices) => {
    expect(() => check('11.0.13', microservices)).toThrow('npm add -E "@nestjs/microservices@<=11.0.13"');
  });
});
