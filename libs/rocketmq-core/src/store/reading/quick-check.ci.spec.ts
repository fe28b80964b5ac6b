import { jest } from '@jest/globals';
import { isDeepStrictEqual } from 'node:util';
import { runs } from '../../../test/kit/fast-check.js';
import { patch } from '../../../test/simulation/patch.js';
import { writeAt } from '../../../testing/disk-pictures.js';
import { MemoryFileSystem } from '../../../testing/memory-file-system.js';
import { makeStore, messageDraft } from '../../../testing/store-fixtures.js';
import { messageOf } from '../../base/index.js';
import { printProperties, propertyOf, readRecords, RecordPosition } from '../../protocol/index.js';
import { ENTRY_SIZE } from '../consume-queue/entry-layout.js';
import type { MessageStore } from '../message-store.js';
import type { DamageReport } from './damage-report.js';
import { MessageReader, type GetRequest } from './message-reader.js';
import { QuickCheck } from './quick-check.js';

const LOG = '/store/commitlog/00000000000000000000';
const COUNT = 6;
/** Queue offset of the message that is changed. */
const CHANGED = 3;
const BODY_SIZE = 12;
/** The lowest bit gives the nearest wrong value, and the highest one changes the sign. The quick tests use only the first mask. */
const MASKS = [0x01, 0x80, 0x10].slice(0, runs(3));
const IPV6 = { ip: Buffer.alloc(16, 1), port: 1 };
const forms = {
  usual: { topic: 'TopicTest' },
  'with a long topic and IPv6 hosts': { topic: 'T'.repeat(128), bornHost: IPV6, storeHost: IPV6 },
};

type Form = (typeof forms)[keyof typeof forms];
const bodyOf = (n: number) => Buffer.from(`${n}:`.padEnd(BODY_SIZE, '.'));
const reads = {
  plain: {},
  wanted: { matchesProperties: () => true },
  // The first round of this scan ends before the changed message, which is therefore part of a large round.
  rejected: { maxMessages: 2, matchesProperties: (text) => propertyOf(text, 'n') === `${COUNT - 1}` },
} satisfies Record<string, Partial<GetRequest>>;

/** A reopened store with two interleaved queues, whose files can be changed between reads. */
class Bed {
  readonly files = new MemoryFileSystem();
  store!: MessageStore;
  from = 0;
  size = 0;

  constructor(
    readonly form: Form,
    private readonly isReplica: boolean,
  ) {}

  async open(enabledAppendPropCRC: boolean): Promise<void> {
    // The segment is not full, so no chunk of it is cached.
    const config = { enabledAppendPropCRC, mappedFileSizeCommitLog: 64 * 1024 };
    const before = makeStore(this.files, config);
    await before.open();
    for (let i = 0; i < 2 * COUNT; i += 1) {
      const n = i >> 1;
      const properties = printProperties(new Map(Object.entries({ TAGS: 'tag', n: `${n}` })));
      await before.append(messageDraft({ ...this.form, queueId: i % 2, body: bodyOf(n), properties }));
    }
    await before.close();
    this.store = makeStore(this.files, config);
    await this.store.open();
    const record = readRecords((await this.read('plain')).bytes)[CHANGED];
    [this.from, this.size] = [record?.physicalOffset ?? 0, record?.size ?? 0];
  }

  /** Each read has a new reader, which has cached nothing. */
  async read(kind: keyof typeof reads) {
    const reported: string[] = [];
    const report = (physicalOffset: number, reason: string) => {
      reported.push(`${physicalOffset}: ${reason}`);
      if (this.isReplica) throw new Error(reason);
    };
    const damage = { stopsReaders: this.isReplica, report } as unknown as DamageReport;
    const reader = new MessageReader({ ...this.store['parts'].reader['options'], damage });
    const delivered: Buffer[] = [];
    const answers: unknown[] = [];
    try {
      for (let queueOffset = 0; queueOffset < COUNT;) {
        const outcome = await reader.get({ topic: this.form.topic, queueId: 0, queueOffset, maxMessages: COUNT, ...reads[kind] });
        delivered.push(...outcome.records);
        answers.push([outcome.status, outcome.messageCount, outcome.nextBeginOffset]);
        queueOffset = outcome.nextBeginOffset;
      }
    } catch (error) {
      answers.push(messageOf(error));
    }
    return { bytes: Buffer.concat(delivered), answers, reported };
  }

  /** Reads while the quick check confirms nothing, so that every record is inspected. */
  async readCarefully(kind: keyof typeof reads) {
    const restore = patch(QuickCheck, () => ({ confirmsAll: () => false, confirmsProperties: () => false }));
    return this.read(kind).finally(restore);
  }

  /** Changes each byte of a range in turn, and yields its position in the range. */
  *changes(path: string, from: number, size: number): Generator<number> {
    const original = Buffer.from(this.files.readFileSync(path)?.subarray(from, from + size) ?? []);
    expect(original).toHaveLength(size);
    for (const [at, byte] of original.entries()) {
      for (const mask of MASKS) {
        writeAt(this.files, path, from + at, Buffer.of(byte ^ mask));
        yield at;
      }
      writeAt(this.files, path, from + at, Buffer.of(byte));
    }
  }
}

/** Jest compares buffers slowly, so it only describes a difference. */
function expectSame(at: number, actual: object, expected: object): void {
  if (!isDeepStrictEqual(actual, expected)) expect({ at, ...actual }).toStrictEqual({ at, ...expected });
}

const cases = [false, true].flatMap((hasChecksum) => [
  { name: 'usual' as const, hasChecksum, isReplica: false },
  { name: 'usual' as const, hasChecksum, isReplica: true },
  { name: 'with a long topic and IPv6 hosts' as const, hasChecksum, isReplica: false },
]);

describe.each(cases)(
  'QuickCheck, of a record $name; property checksum: $hasChecksum; replica: $isReplica',
  ({ name, hasChecksum, isReplica }) => {
    let bed: Bed;
    let intact: Buffer;

    beforeEach(async () => {
      bed = new Bed(forms[name], isReplica);
      await bed.open(hasChecksum);
      intact = (await bed.read('plain')).bytes;
    });
    afterEach(async () => {
      jest.restoreAllMocks();
      await bed.store.close();
    });

    it('confirms sound records by itself', async () => {
      const [all, properties] = [jest.spyOn(QuickCheck.prototype, 'confirmsAll'), jest.spyOn(QuickCheck.prototype, 'confirmsProperties')];
      expect(readRecords((await bed.read('plain')).bytes)).toHaveLength(COUNT);
      expect(readRecords((await bed.read('rejected')).bytes)).toHaveLength(1);
      expect(all.mock.results.map(({ value }) => value)).toEqual([true, true]);
      expect(properties.mock.results.map(({ value }) => value)).toEqual(Array(COUNT - 1).fill(true));
    });

    it.each(['plain', 'wanted'] as const)(
      'agrees with the full inspection about each changed byte of a delivered record: %s',
      async (kind) => {
        for (const at of bed.changes(LOG, bed.from, bed.size)) {
          const quick = await bed.read(kind);
          expectSame(at, quick, await bed.readCarefully(kind));
          const records = readRecords(quick.bytes);
          expect(records.filter(({ body, queueOffset }) => !body.equals(bodyOf(queueOffset)))).toEqual([]);
          expect(records.length === COUNT).toBe(quick.reported.length === 0);
          // A property checksum protects everything before it. A change of its own name or end only hides it.
          const changed = records[CHANGED]?.queueOffset === CHANGED ? records[CHANGED] : undefined;
          if (hasChecksum && changed !== undefined) expect(intact.includes(changed.bytes.subarray(0, -20))).toBe(true);
        }
      },
    );

    it('agrees about each changed byte of a rejected record, except that it passes over a body without a property checksum', async () => {
      const bodyAt = readRecords(intact)[CHANGED]?.bytes.indexOf(bodyOf(CHANGED)) ?? 0;
      const isOfBody = (at: number) =>
        (at >= bodyAt && at < bodyAt + BODY_SIZE) || (at >= RecordPosition.bodyCrc && at < RecordPosition.queueId);
      const undamaged = await bed.read('rejected');
      for (const at of bed.changes(LOG, bed.from, bed.size)) {
        const [quick, careful] = [await bed.read('rejected'), await bed.readCarefully('rejected')];
        if (isOfBody(at)) expect(careful.reported).toContain(`${bed.from}: the body does not match its checksum`);
        expectSame(at, quick, isOfBody(at) && !hasChecksum ? undamaged : careful);
        expect(careful.reported.length > 0).toBe((await bed.read('plain')).reported.length > 0);
      }
    });

    it.each(['plain', 'wanted', 'rejected'] as const)('agrees about each changed byte of a queue entry: %s', async (kind) => {
      const queue = `/store/consumequeue/${bed.form.topic}/0/00000000000000000000`;
      for (const at of bed.changes(queue, CHANGED * ENTRY_SIZE, ENTRY_SIZE)) {
        const quick = await bed.read(kind);
        expectSame(at, quick, await bed.readCarefully(kind));
        expect(readRecords(quick.bytes).filter(({ bytes }) => !intact.includes(bytes))).toEqual([]);
        // The first twelve bytes are the position and the size.
        if (at < 12) expect(quick.reported).not.toEqual([]);
      }
    });
  },
);
