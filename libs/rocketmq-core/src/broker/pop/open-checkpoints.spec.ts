import { decodeReviveRecord } from '../../protocol/index.js';
import { OpenCheckpoints } from './open-checkpoints.js';

const delivery = { c: 'G', t: 'T', q: 0, so: 10, pt: 100_000, bn: 'b' };

function read(...records: (readonly [tag: string, fields: object])[]): OpenCheckpoints {
  const checkpoints = new OpenCheckpoints();
  for (const [queueOffset, [tag, fields]] of records.entries()) {
    const record = decodeReviveRecord(tag, Buffer.from(JSON.stringify({ ...delivery, it: 5000, ...fields })));
    if (record !== undefined) checkpoints.add(record, { queueOffset, storeTimestamp: 200_000 });
  }
  return checkpoints;
}

const unfinishedAt = (checkpoints: OpenCheckpoints, timeMs: number) =>
  checkpoints.settledAt(timeMs).map(({ unfinished }) => [...unfinished]);

describe('the checkpoints of Apache', () => {
  it('keep the messages that neither their bits nor acknowledgements name, until 2 s after the invisible time', () => {
    const checkpoints = read(['ck', { n: 6, d: [0, 2, 3, 4, 5, 9], bm: 0b10 }], ['ack', { ao: 13 }], ['bAck', { ao: 10, aol: [14, 15] }]);
    expect([unfinishedAt(checkpoints, 107_000), unfinishedAt(checkpoints, 107_001)]).toEqual([[], [[10, 19]]]);
  });

  it('count offsets from the first when they list none, and read the sign bit', () => {
    expect(unfinishedAt(read(['ck', { n: 32, bm: -4 }]), Infinity)).toEqual([[10, 11]]);
  });

  it.each([{ c: 'H' }, { t: 'U' }, { q: 1 }, { so: 9 }, { pt: 1 }])('ignore an acknowledgement with %j', (other) => {
    expect(unfinishedAt(read(['ck', { n: 1 }], ['ack', { ao: 10, ...other }], ['unknown', {}]), Infinity)).toEqual([[10]]);
  });

  it('keep a message whose invisible time was changed in the millisecond of its POP', () => {
    const checkpoints = read(['ck', { n: 1 }], ['ck', { n: 1, it: 5500 }], ['ack', { ao: 10 }]);
    expect([checkpoints.firstOffset, unfinishedAt(checkpoints, Infinity)]).toEqual([1, [[10]]]);
  });

  it('settle by the times of later ones, and never later than their own record says', () => {
    const checkpoints = read(['ck', { n: 1 }], ['ck', { so: 20, n: 1, it: 2 ** 50 }]);
    expect([unfinishedAt(checkpoints, checkpoints.readToMs), unfinishedAt(checkpoints, 210_000)]).toEqual([[[10]], [[10], [20]]]);
  });
});
