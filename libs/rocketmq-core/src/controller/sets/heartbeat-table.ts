/** Last epoch and extent of a log. */
export interface LogEnd {
  readonly epoch: number;
  readonly maxOffset: number;
  /** Apache's brokers do not report it. */
  readonly minOffset?: number | undefined;
  /** Whether the messages just before `minOffset` would still be within their retention time. */
  readonly startsLate?: boolean | undefined;
}

/** What a heartbeat says about a replica. */
export interface Heartbeat extends LogEnd {
  readonly confirmOffset: number;
  readonly electionPriority: number;
  readonly timeoutMs: number;
  /** Whether it reduces the sync state set to itself before it leads. Apache's brokers expect that of the election. */
  readonly claimsSet: boolean;
  /** Of a master: see `InSyncTracker.loneSetEpoch`. */
  readonly loneSetEpoch?: number | undefined;
}

/** The replicas of one set at one moment. A replica may be neither alive nor dead: the controller has not listened for long enough. */
export interface Liveness {
  /** By broker id. */
  readonly alive: ReadonlyMap<number, Heartbeat>;
  /** The logs of the live replicas, and of those that run but may have lost bytes. */
  readonly logs: ReadonlyMap<number, LogEnd>;
  isDead(brokerId: number): boolean;
  /** Whether no replica has appeared for a heartbeat timeout. */
  readonly isSettled: boolean;
  /** Whether no log has changed for a heartbeat timeout, so that none is longer than `logs` says. */
  readonly isAtRest: boolean;
}

export interface ReplicaKey {
  readonly brokerName: string;
  readonly brokerId: number;
}

interface Row {
  readonly firstSeenMs: number;
  readonly seenMs: number;
  /** When the end of the log was last reported to be another. */
  readonly movedMs: number;
  /** Undefined while the first one is expected. */
  readonly heartbeat: Heartbeat | undefined;
  readonly incompleteLog?: LogEnd;
  readonly connection: Connection | undefined;
}

interface Connection {
  readonly closed: boolean;
}

/** As Java: BrokerConfig.controllerHeartBeatTimeoutMills. */
export const DEFAULT_HEARTBEAT_TIMEOUT_MS = 10_000;

const logOf = (row: Pick<Row, 'heartbeat' | 'incompleteLog'> | undefined): LogEnd | undefined => row?.heartbeat ?? row?.incompleteLog;

/** The heartbeats of brokers. Every controller gets them all, so a new leader knows at once which replicas are silent. Times are monotonic. */
export class HeartbeatTable {
  private readonly sets = new Map<string, Map<number, Row>>();

  constructor(private listeningSinceMs: number) {}

  /** The controller was suspended: silence up to now says nothing about the brokers. */
  resumed(nowMs: number): void {
    this.listeningSinceMs = nowMs;
  }

  beat(key: ReplicaKey, heartbeat: Heartbeat, connection: Connection, nowMs: number): void {
    this.put(key, { heartbeat, connection, seenMs: nowMs });
  }

  /** A replica does not stand for election, but its log may be the longest that is left. */
  reportIncomplete(key: ReplicaKey, incompleteLog: LogEnd, connection: Connection, nowMs: number): void {
    this.put(key, { heartbeat: undefined, incompleteLog, connection, seenMs: nowMs });
  }

  /** A replica is about to send heartbeats. Those of another connection came from its previous process, whose log it may no longer have. */
  expect(key: ReplicaKey, connection: Connection | undefined, nowMs: number): void {
    if (connection !== undefined && this.sets.get(key.brokerName)?.get(key.brokerId)?.connection === connection) return;
    this.put(key, { heartbeat: undefined, connection, seenMs: nowMs });
  }

  /** Forgets silent replicas that are in no set. One that sends heartbeats may be in a set that this controller has yet to get. */
  prune(isKnown: (key: ReplicaKey) => boolean, nowMs: number): void {
    for (const [brokerName, rows] of this.sets) {
      for (const [brokerId, { seenMs }] of rows) {
        if (nowMs - seenMs > DEFAULT_HEARTBEAT_TIMEOUT_MS && !isKnown({ brokerName, brokerId })) rows.delete(brokerId);
      }
      if (rows.size === 0) this.sets.delete(brokerName);
    }
  }

  of(brokerName: string, nowMs: number): Liveness {
    const rows = this.sets.get(brokerName) ?? new Map<number, Row>();
    const alive = new Map<number, Heartbeat>();
    const logs = new Map<number, LogEnd>();
    for (const [id, row] of rows) {
      const { heartbeat, connection, seenMs } = row;
      if (connection?.closed !== false || nowMs - seenMs > (heartbeat?.timeoutMs ?? DEFAULT_HEARTBEAT_TIMEOUT_MS)) continue;
      const log = logOf(row);
      if (log !== undefined) logs.set(id, log);
      if (heartbeat !== undefined) alive.set(id, heartbeat);
    }
    // A replica that was never heard probably has the timeout of the others.
    const timeoutMs = alive.size === 0 ? DEFAULT_HEARTBEAT_TIMEOUT_MS : Math.max(...[...alive.values()].map((one) => one.timeoutMs));
    const isDead = (brokerId: number) => {
      const row = rows.get(brokerId);
      if (row === undefined) return nowMs - this.listeningSinceMs > timeoutMs;
      const silentMs = nowMs - Math.max(row.seenMs, this.listeningSinceMs);
      return row.connection?.closed === true || silentMs > (row.heartbeat?.timeoutMs ?? DEFAULT_HEARTBEAT_TIMEOUT_MS);
    };
    const isLongAgo = (event: 'firstSeenMs' | 'movedMs') => [...rows.values()].every((row) => nowMs - row[event] >= timeoutMs);
    return { alive, logs, isDead, isSettled: isLongAgo('firstSeenMs'), isAtRest: isLongAgo('movedMs') };
  }

  private put({ brokerName, brokerId }: ReplicaKey, row: Omit<Row, 'firstSeenMs' | 'movedMs'>): void {
    const rows = this.sets.get(brokerName) ?? new Map<number, Row>();
    const last = rows.get(brokerId);
    const movedMs = last !== undefined && logOf(last)?.maxOffset === logOf(row)?.maxOffset ? last.movedMs : row.seenMs;
    this.sets.set(brokerName, rows.set(brokerId, { ...row, firstSeenMs: last?.firstSeenMs ?? row.seenMs, movedMs }));
  }
}
