import { fc } from '../../../test/kit/fast-check.js';
import { decodeRecords, encodeRecord, printProperties, recordSize } from '../../protocol/index.js';
import { ENTRY_SIZE, writeEntry } from '../consume-queue/entry-layout.js';
import type { SelectionRules } from './entry-selection.js';
import { PropertyScan } from './property-scan.js';

const host = { ip: Buffer.from([127, 0, 0, 1]), port: 1 };
const content = (n: number, bodySize: number) => ({
  topic: 'T',
  queueId: 0,
  flag: 0,
  sysFlag: 0,
  bornTimestamp: 1,
  bornHost: host,
  storeHost: host,
  reconsumeTimes: 0,
  preparedTransactionOffset: 0,
  body: Buffer.alloc(bodySize),
  properties: printProperties(new Map([['n', String(n)]])),
});

/** A log of `count` records with n = 0, 1, …, and its consume queue. */
function logOf(count: number, bodySize = 10) {
  const contents = Array.from({ length: count }, (_, n) => content(n, bodySize));
  const log = Buffer.alloc(contents.reduce((sum, one) => sum + recordSize(one), 0));
  const entries = Buffer.alloc(count * ENTRY_SIZE);
  let at = 0;
  contents.forEach((one, n) => {
    const size = encodeRecord(log, at, one, { queueOffset: n, physicalOffset: at, storeTimestamp: 1 });
    writeEntry(entries, n * ENTRY_SIZE, { physicalOffset: at, size, tagsCode: 0 });
    at += size;
  });
  const rules: SelectionRules = {
    maxMessages: 32,
    sizeMax: 1e9,
    recentFrom: 0,
    recent: { count: 4, size: 1e6 },
    old: { count: 1, size: 1 },
    readable: { from: 0, to: at },
    segmentSize: 1e9,
    matches: undefined,
  };
  return { log, entries, rules };
}

function scan({ log, entries, rules }: ReturnType<typeof logOf>, wants: (n: number) => boolean, isSelective = false) {
  const rejected: number[] = [];
  const found = new PropertyScan(entries, rules, {
    wants: (text) => wants(Number(/\d+/.exec(text)?.[0])),
    isSelective,
    onRejected: (_bytes, _parts, { index }) => rejected.push(index),
  });
  let reads = 0;
  for (const round of found.rounds()) {
    const bytes = Buffer.concat(round.extents.map(({ physicalOffset, size }) => log.subarray(physicalOffset, physicalOffset + size)));
    found.take(round, bytes);
    // The reader uses this memory again.
    bytes.fill(0);
    reads += 1;
  }
  return Object.assign(found, { rejected, reads });
}
const numbersIn = (buffers: readonly Buffer[]) =>
  decodeRecords(Buffer.concat(buffers)).map(({ properties }) => Number(properties.get('n')));

describe('PropertyScan', () => {
  it('goes on until the answer is full of messages that match', () => {
    const found = scan(logOf(100), (n) => n % 10 === 9);
    expect(found).toMatchObject({ status: 'found', messageCount: 4, examined: 40 });
    expect(numbersIn(found.records)).toEqual([9, 19, 29, 39]);
  });

  it('passes every entry when too few match', () => {
    expect(scan(logOf(50), (n) => n === 7)).toMatchObject({ status: 'found', messageCount: 1, examined: 50 });
    expect(scan(logOf(50), () => false)).toMatchObject({ status: 'no-matched-message', messageCount: 0, examined: 50, records: [] });
  });

  it('joins the records of a read that match, and hands over those between them to be checked', () => {
    const found = scan(logOf(4), (n) => n !== 1);
    expect(found.records).toHaveLength(1);
    expect(numbersIn(found.records)).toEqual([0, 2, 3]);
    expect(found.rejected).toEqual([1]);
  });

  it('reads many records at once for a selective filter', () => {
    expect(scan(logOf(800), (n) => n % 300 === 299)).toMatchObject({ messageCount: 2, examined: 800, reads: 2 });
    expect(scan(logOf(800), (n) => n % 300 === 299, true)).toMatchObject({ messageCount: 2, examined: 800, reads: 1 });
  });

  it('reports a corrupt entry only when the answer has passed it', () => {
    const log = logOf(100);
    for (const index of [20, 60]) writeEntry(log.entries, index * ENTRY_SIZE, { physicalOffset: 1e8, size: 100, tagsCode: 0 });
    expect(scan(log, (n) => n % 10 === 9)).toMatchObject({ examined: 40, invalidEntries: [{ index: 20 }] });
  });

  it('answers with the first matches within the limits, and continues after them, whatever the size of its rounds', async () => {
    const log = logOf(300, 2000);
    const sizeOf = (n: number) => recordSize(content(n, 2000));
    const wanted = fc.uniqueArray(fc.nat(299), { maxLength: 60 }).map((numbers) => numbers.toSorted((a, b) => a - b));
    await fc.assert(
      fc.property(wanted, fc.integer({ min: 1, max: 32 }), fc.integer({ min: 100, max: 80_000 }), (numbers, maxMessages, sizeMax) => {
        const rules = { ...log.rules, recent: { count: 32, size: 1e6 }, maxMessages, sizeMax };
        const expected: number[] = [];
        let [next, size] = [0, 0];
        for (; next < 300 && (size === 0 || (expected.length < maxMessages && size + sizeOf(next) <= sizeMax)); next += 1) {
          if (!numbers.includes(next)) continue;
          expected.push(next);
          size += sizeOf(next);
        }
        const found = scan({ ...log, rules }, (n) => numbers.includes(n));
        expect([numbersIn(found.records), found.examined, found.rejected.length]).toEqual([expected, next, next - expected.length]);
      }),
    );
  });

  it('holds the size limit over several reads', () => {
    const log = logOf(20, 300);
    const found = scan({ ...log, rules: { ...log.rules, sizeMax: 1000 } }, (n) => n % 3 === 0);
    expect(numbersIn(found.records)).toEqual([0, 3]);
    expect(Buffer.concat(found.records).length).toBeLessThanOrEqual(1000);
  });

  it('stops when it has looked into so many bytes that others would wait', () => {
    const found = scan(logOf(100, 200_000), () => false);
    expect(found.status).toBe('no-matched-message');
    expect(found.examined).toBeGreaterThan(20);
    expect(found.examined).toBeLessThan(30);
  });

  it('says that messages were removing when none of them is there any more', () => {
    const log = logOf(3);
    expect(scan({ ...log, rules: { ...log.rules, readable: { from: 1e6, to: 2e6 } } }, () => true).status).toBe('message-was-removing');
  });
});
