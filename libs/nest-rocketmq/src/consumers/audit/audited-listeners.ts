import { OperationFailed, type ReceivedMessage } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { type GroupRunner, isLetterOfOtherTopic } from '../group-runner.js';
import type { Endpoint } from '../../delivery/endpoint.js';
import { contentOf } from '../../idempotency/fingerprint.js';
import type { IdempotencyEntry } from '../../idempotency/idempotency-store.js';
import type { KeyAudit } from '../../idempotency/idempotent-call.js';
import type { ListenerEndpoint } from '../../listener/listener-endpoint.js';

/** An idempotent listener whose keys can be read. */
export interface AuditedListener extends KeyAudit {
  readonly id: string;
  readonly topics: readonly string[];
  readonly readKeys: NonNullable<KeyAudit['readKeys']>;
}

/** The key that a listener has stored if it has handled a message. */
export interface ExpectedKey {
  readonly listener: AuditedListener;
  readonly entry: IdempotencyEntry;
}

/** A prepared statement has a limited number of parameters, and an entry can have two keys. */
export const KEYS_PER_READ = 250;

const refusal = (subject: string, reason: string) => new OperationFailed('refused', `${subject} cannot be audited, because ${reason}`);

/** The idempotent listeners of a group whose keys can be read. */
export class AuditedListeners {
  /** Those that the audit is about. */
  readonly chosen: AuditedListener[] = [];
  private readonly byEndpoint = new Map<ListenerEndpoint, AuditedListener>();

  /** @param name the group, or the id of a listener @throws OperationFailed `refused` */
  constructor(
    private readonly connection: RocketMQConnection,
    private readonly runner: GroupRunner,
    name: string,
  ) {
    for (const endpoint of runner.endpoints)
      for (const handler of endpoint.handlers ?? [endpoint]) this.add(handler, name === runner.group || name === endpoint.settings.id);
    if (this.chosen.length === 0) throw refusal(name, 'only a listener with @Idempotent records which messages have taken effect');
  }

  /** Returns the listeners that get a message, whether they are chosen or not. Only an event pattern can have several. */
  of(message: ReceivedMessage): readonly AuditedListener[] {
    const endpoint = this.runner.plan.route(message);
    if (endpoint === undefined || isLetterOfOtherTopic(endpoint, message, this.connection)) return [];
    return (endpoint.handlersOf?.(message) ?? [endpoint]).flatMap((handler) => this.byEndpoint.get(handler) ?? []);
  }

  private add(endpoint: ListenerEndpoint, isChosen: boolean): void {
    const { id, topics, broadcasting } = endpoint.settings;
    if (broadcasting === true) throw refusal(id, 'it is a broadcasting listener, whose offsets the brokers do not know');
    const audit = (endpoint as Partial<Endpoint>).keyAudit?.();
    if (audit?.readKeys !== undefined) {
      const listener = { ...audit, id, readKeys: audit.readKeys, topics: topics.map((topic) => this.connection.withoutNamespace(topic)) };
      this.byEndpoint.set(endpoint, listener);
      if (isChosen) this.chosen.push(listener);
    } else if (audit !== undefined && isChosen)
      throw refusal(id, 'its idempotency keys are in memory, in Redis or in a custom store. Keep them in RocketMQDatabaseModule');
  }
}

/** Returns the keys that are not stored. The reads run one after the other, so they need one connection. @throws the error of a store */
export async function absentKeys(keys: readonly ExpectedKey[]): Promise<ReadonlySet<ExpectedKey>> {
  const absent: ExpectedKey[] = [];
  for (const listener of new Set(keys.map((key) => key.listener))) {
    const own = keys.filter((key) => key.listener === listener);
    for (let at = 0; at < own.length; at += KEYS_PER_READ) absent.push(...(await absentAt(listener, own.slice(at, at + KEYS_PER_READ))));
  }
  return new Set(absent);
}

async function absentAt({ readKeys }: AuditedListener, keys: readonly ExpectedKey[]): Promise<readonly ExpectedKey[]> {
  const group = keys[0]?.entry.group ?? '';
  const namesOf = ({ entry: { key, alias } }: ExpectedKey) => (alias === undefined ? [key] : [key, alias]);
  const stored = await readKeys(group, keys.flatMap(namesOf));
  const absent = keys.filter((expected) => !namesOf(expected).some((name) => stored.has(name)));
  // As in CheckedStore, a message that has the id of another one has a key of its own.
  const reusedIds = keys.flatMap((expected) => {
    const { key, fingerprint } = expected.entry;
    const found = stored.get(key);
    const isOther = fingerprint !== undefined && found !== undefined && contentOf(found) !== contentOf(fingerprint);
    return isOther ? [{ expected, name: `${contentOf(fingerprint)}/${key}` }] : [];
  });
  if (reusedIds.length === 0) return absent;
  const ownKeys = await readKeys(
    group,
    reusedIds.map(({ name }) => name),
  );
  return [...absent, ...reusedIds.filter(({ name }) => !ownKeys.has(name)).map(({ expected }) => expected)];
}
