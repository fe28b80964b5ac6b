import { encodeRecallHandle } from '../../protocol/index.js';
import { Recaller } from './recaller.js';

describe('Recaller', () => {
  it('fails as retriable while the set of the message has no master', async () => {
    const recaller = new Recaller({
      group: 'P',
      calls: { recall: () => Promise.resolve('KEY') },
      table: { masterAddress: () => undefined },
      routes: { refresh: () => Promise.resolve(true) },
    });
    const handle = encodeRecallHandle({ topic: 'T', brokerName: 'broker-a', time: '1', messageId: 'KEY' });
    await expect(recaller.recall('T', handle, { timeoutMs: 1000 })).rejects.toMatchObject({
      message: 'broker broker-a has no master',
      retriable: true,
    });
  });
});
