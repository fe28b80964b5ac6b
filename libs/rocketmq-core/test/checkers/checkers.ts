import { createHash } from 'node:crypto';

/** The end of an operation as its caller saw it. `unknown`: the operation may have taken effect. */
export type Fate = 'acknowledged' | 'failed' | 'unknown';

interface Message {
  readonly digest: string;
  fate: Fate;
  arrivals: number;
}

/** The differences between sent and received messages, after all processes have recovered and all queues are consumed. */
export interface Findings {
  /** Acknowledged but not received. */
  readonly lost: readonly string[];
  /** Received but never sent. */
  readonly unexpected: readonly string[];
  /** Received although the send had failed. */
  readonly undead: readonly string[];
  /** Received with another body. */
  readonly damaged: readonly string[];
}

const NAMED_MAX = 20;

const digestOf = (body: Buffer): string => createHash('sha1').update(body).digest('base64');

/** Records all sent messages, the results of the sends and the received messages of a run, across all killed processes. */
export class History {
  private readonly messages = new Map<string, Message>();
  /** Bodies by key. Producer and consumer report through separate pipes, so an arrival can be read before its send. */
  private readonly unexpected = new Map<string, Buffer[]>();
  private readonly damaged = new Set<string>();
  private readonly fates: Record<Fate, number> = { acknowledged: 0, failed: 0, unknown: 0 };
  private missingCount = 0;

  /** Call this before each send. The end of the send is `unknown` until `settled`. */
  sent(key: string, body: Buffer): void {
    if (this.messages.has(key)) throw new Error(`${key} is sent twice by the test`);
    this.messages.set(key, { digest: digestOf(body), fate: 'unknown', arrivals: 0 });
    this.fates.unknown += 1;
    for (const early of this.unexpected.get(key) ?? []) this.arrived(key, early);
    this.unexpected.delete(key);
  }

  /** Records the end of a send. A recalled message is settled again. */
  settled(key: string, fate: Fate): void {
    const message = this.messages.get(key);
    if (message === undefined) throw new Error(`${key} was never sent by the test`);
    this.fates[message.fate] -= 1;
    this.fates[fate] += 1;
    if (message.arrivals === 0) this.missingCount += Number(fate === 'acknowledged') - Number(message.fate === 'acknowledged');
    message.fate = fate;
  }

  arrived(key: string, body: Buffer): void {
    const message = this.messages.get(key);
    if (message === undefined) {
      this.unexpected.set(key, [...(this.unexpected.get(key) ?? []), body]);
      return;
    }
    if (message.arrivals === 0 && message.fate === 'acknowledged') this.missingCount -= 1;
    message.arrivals += 1;
    if (message.digest !== digestOf(body)) this.damaged.add(key);
  }

  get sentCount(): number {
    return this.messages.size;
  }

  countOf(fate: Fate): number {
    return this.fates[fate];
  }

  fateOf(key: string): Fate | undefined {
    return this.messages.get(key)?.fate;
  }

  /** Number of acknowledged messages that have not arrived yet. */
  get missing(): number {
    return this.missingCount;
  }

  /** Number of repeated deliveries. */
  get duplicates(): number {
    let count = 0;
    for (const { arrivals } of this.messages.values()) count += Math.max(0, arrivals - 1);
    return count;
  }

  /** Keys of the received messages. */
  *arrivedKeys(): Iterable<string> {
    for (const [key, { arrivals }] of this.messages) if (arrivals > 0) yield key;
  }

  findings(): Findings {
    const withFate = (fate: Fate, hasArrived: boolean) =>
      [...this.messages].filter(([, one]) => one.fate === fate && one.arrivals > 0 === hasArrived).map(([key]) => key);
    const named = (keys: Iterable<string>) => [...keys].slice(0, NAMED_MAX);
    return {
      lost: named(withFate('acknowledged', false)),
      unexpected: named(this.unexpected.keys()),
      undead: named(withFate('failed', true)),
      damaged: named(this.damaged),
    };
  }
}

export const nothingFound: Findings = { lost: [], unexpected: [], undead: [], damaged: [] };
