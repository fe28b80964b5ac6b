import { Billing, expectLossesFound } from '../../receiving/audit/billing.js';
import { decline, entryOf, hold, succeed } from './keys.suite.js';
import type { StartStage } from './stage.js';

export function auditContract(start: StartStage): void {
  it('names exactly the messages of a late tag, a skipped backlog and lost commits, and none after the repair', async () => {
    const { app, topic } = await start();
    await expectLossesFound(new Billing(app, topic));
  });

  it('reads the keys of finished calls, and neither waits for a running call nor counts its key', async () => {
    const { keys } = await start();
    const leased = keys.withoutTransaction()!;
    const unusual = ["O'Neil \\ $1 ? 订单", 'x'.repeat(2000), 'nul\0'];
    for (const key of unusual) await keys.run(entryOf(key), succeed);
    await keys.run({ ...entryOf('by id'), fingerprint: 'print' }, succeed);
    await leased.run(entryOf('leased'), succeed);
    await keys.run({ ...entryOf('other group'), group: 'shipping' }, succeed);
    await expect(leased.run(entryOf('failed'), decline)).rejects.toThrow('declined');
    const ends = [await hold(leased, entryOf('running with a lease')), await hold(keys, entryOf('running'))];
    const absent = [
      'other group',
      'failed',
      'running with a lease',
      'running',
      'LEASED',
      ...Array.from({ length: 490 }, (_, at) => `${at}`),
    ];
    const found = await keys.readKeys('billing', [...absent, ...unusual, 'by id', 'leased']);
    for (const end of ends) await end();
    expect(found).toEqual(new Map([...[...unusual, 'leased'].map((key) => [key, undefined] as const), ['by id', 'print']]));
  });
}
