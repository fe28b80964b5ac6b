import { flipBit } from '../../testing/disk-pictures.js';
import { ClassicSet, settled } from './classic-set.js';

let set: ClassicSet;
beforeEach(async () => void (set = await ClassicSet.start()));
afterEach(() => set.close());

it.each([
  ['skips it while it is a single broker', false, ['intact']],
  ['stops at it once a slave has a copy', true, []],
])('an ASYNC_MASTER with a damaged message %s', async (_, hasSlave, delivered) => {
  const master = await set.add('ASYNC_MASTER');
  for (const body of ['damaged', 'intact']) await master.caller.send('T', body);
  // A start reads only the last segments.
  for (let i = 0; i < 6; i += 1) await master.caller.send('Other', 'x'.repeat(40_000));
  if (hasSlave) {
    const slave = await set.addSlave(master);
    await settled(() => expect(slave.replication?.maxOffset).toBe(master.replication?.maxOffset));
  }
  await master.stop();
  const segment = `${master.root}/commitlog/00000000000000000000`;
  flipBit(set.files, segment, set.files.readFileSync(segment)?.indexOf('damaged') ?? -1);
  await master.runAs('ASYNC_MASTER');
  expect(await master.bodies('T')).toEqual(delivered);
  await master.runAs('ASYNC_MASTER', { skipDamagedMessages: true });
  expect(await master.bodies('T')).toEqual(['intact']);
});
