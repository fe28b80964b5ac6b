import { commandViolations } from './commands.mjs';

describe('the check of documented commands', () => {
  it.each([
    'npx rocketmq dev',
    'Start it with npx rocketmq-broker.',
    '$ npx -y rocketmq@latest dev',
    'Type `npx nest start`.',
    'cd shop && npm exec -- tsc',
    'pnpm dlx rocketmq dev',
    'npm install nest-rocketmq',
    'yarn add -D zod "rocketmq-core@^0.7"',
  ])('reports %s', (text) => {
    expect(commandViolations('a.md', text)).toHaveLength(1);
  });

  it.each([
    'npx --no-install rocketmq dev',
    'pnpm rocketmq dev',
    'npx @nestjs/cli new shop',
    'npm add zod ./nest-rocketmq-full-0.7.0.tgz',
    'It stops when npx has ended.',
  ])('accepts %s', (text) => {
    expect(commandViolations('a.md', text)).toEqual([]);
  });
});
