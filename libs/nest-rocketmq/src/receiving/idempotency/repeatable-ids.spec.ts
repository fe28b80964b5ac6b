import type { ReceivedMessage } from 'rocketmq-core/client';
import { RepeatableIds } from './repeatable-ids.js';

const DAY_MS = 86_400_000;
const FIRST_MS = Date.UTC(2026, 2, 31, 20);

const hex = (value: number) => value.toString(16).toUpperCase().padStart(8, '0');

function sinceMonthStart(atMs: number, zoneHours: number): string {
  const local = new Date(atMs + zoneHours * 3_600_000);
  return hex(local.getTime() - Date.UTC(local.getUTCFullYear(), local.getUTCMonth()));
}

describe.each<[string, (atMs: number) => string]>([
  ['a client in China', (atMs) => `${'A'.repeat(20)}${sinceMonthStart(atMs, 8)}0001`],
  ['a client with IPv6 in America', (atMs) => `${'A'.repeat(44)}${sinceMonthStart(atMs, -8)}0001`],
  ['a gRPC SDK', (atMs) => `01${'A'.repeat(16)}${hex((atMs - Date.UTC(2021, 0)) / 1000)}00000001`],
])('the id that is derived from an event of %s with a business key', (_name, idAt) => {
  function derive(sentMs: number, bornTimestamp = sentMs) {
    const cause = { messageId: idAt(sentMs), bornTimestamp, topic: 'renewals', keys: [], body: Buffer.from('7'), properties: new Map() };
    const ids = new RepeatableIds(
      () => ({ group: 'billing', key: '7', isLastingKey: true }),
      () => undefined,
    );
    return ids.next(cause as unknown as ReceivedMessage, 'payments');
  }

  it('is new each time the event recurs after its key has expired', () => {
    const ids = Array.from({ length: 60 }, (_, week) => derive(FIRST_MS + week * 7 * DAY_MS));
    expect(new Set(ids).size).toBe(60);
  });

  it('is the same if the event was sent twice', () => {
    expect(derive(FIRST_MS + 60_000)).toBe(derive(FIRST_MS));
  });

  it('is the same if the event was resent as a dead letter in a later week and month', () => {
    expect(derive(FIRST_MS, FIRST_MS + 20 * DAY_MS)).toBe(derive(FIRST_MS));
  });
});
