import { InvokeBrokerToResetOffset } from '../protocol/index.js';
import { Caller, defaultIdentity } from './calls.js';

it('asks for an offset reset in a language that Apache 4.9 knows', () => {
  const caller = new Caller(defaultIdentity);
  const header = { group: 'G', topic: 'T', timestamp: 0, isForce: true };
  expect(caller.print(InvokeBrokerToResetOffset, header, { body: [], ext: undefined }, { opaque: 1, flag: 0 })).toBe(0);
  const frame = caller.encode(caller.call(InvokeBrokerToResetOffset, header, { address: 'broker' }), 1, 0);
  expect(Buffer.concat(frame).toString()).toContain('"language":"OTHER"');
});
