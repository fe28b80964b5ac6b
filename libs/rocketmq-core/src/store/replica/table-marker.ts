// The record by which a master tells its slaves that tables have changed. docs/formats/replication.md
import { printProperties, propertyOf, SysFlag, transactionType } from '../../protocol/index.js';
import type { DispatchRequest } from '../dispatch/builders.js';
import type { MessageDraft } from '../message-draft.js';

export interface TableMarker {
  /** Names that the broker gives to its tables. */
  readonly tables: readonly string[];
  /** The master has deleted the messages of this topic before the physical offset `end`. */
  readonly deletion: { readonly topic: string; readonly end: number } | undefined;
}

/** No broker takes a message for a name with a dot, so no client can write a marker. */
const MARKER_TOPIC = 'rmq_sys.TABLE_MARKER';
const NO_HOST = { ip: Buffer.alloc(4), port: 0 };

/** As a rolled-back message it gets no entry in a queue or in the index, also at replicas that do not know markers. */
export function markerDraft({ tables, deletion }: TableMarker, nowMs: number): MessageDraft {
  const properties = new Map([['TABLES', tables.join(' ')]]);
  if (deletion !== undefined) properties.set('DELETED_TOPIC', deletion.topic).set('DELETED_BEFORE', String(deletion.end));
  return {
    topic: MARKER_TOPIC,
    queueId: 0,
    flag: 0,
    sysFlag: SysFlag.TRANSACTION_ROLLBACK,
    bornTimestamp: nowMs,
    bornHost: NO_HOST,
    storeHost: NO_HOST,
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body: Buffer.alloc(0),
    properties: printProperties(properties),
    waitForStore: true,
  };
}

export const isMarker = ({ topic, sysFlag }: Pick<DispatchRequest, 'topic' | 'sysFlag'>): boolean =>
  transactionType(sysFlag) === 'rollback' && topic === MARKER_TOPIC;

export function markerOf({ properties }: Pick<DispatchRequest, 'properties'>): TableMarker {
  const topic = propertyOf(properties, 'DELETED_TOPIC');
  const end = Number(propertyOf(properties, 'DELETED_BEFORE'));
  const deletion = topic !== undefined && Number.isSafeInteger(end) ? { topic, end } : undefined;
  return { tables: propertyOf(properties, 'TABLES')?.split(' ') ?? [], deletion };
}
