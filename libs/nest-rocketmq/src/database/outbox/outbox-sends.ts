import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { asSend, scopeOfSend, type SendScope } from '../../connection/send-scope.js';
import { clientLogger } from '../../telemetry/core-logger.js';
import type { ApplicationTransaction } from '../unit-of-work/application-transaction.js';
import type { UnitOfWork } from '../unit-of-work/unit-of-work.js';
import { addRelay } from './connection-relay.js';
import type { Destinations } from './destinations.js';
import { JoinedSends, type Append, type Outbox } from './joined-sends.js';
import { MissingRelay } from './missing-relay.js';
import { OrderedSends } from './ordered-sends.js';
import { OrderedTopics, type TopicMarks } from './ordered-topics.js';
import type { OutboxUpkeep, WithRows } from './outbox-store.js';
import type { RelayOptions } from './relay-loop.js';
import type { BatchStore } from './relay-store.js';

interface Parts {
  readonly connection: RocketMQConnection;
  readonly destinations: Destinations;
  readonly transactions: UnitOfWork;
  readonly outbox: Outbox & {
    /** For a database in which the application can hold all connections. */
    readPromptly?<T>(read: (rows: OutboxUpkeep) => Promise<T>): Promise<T | undefined>;
  };
  readonly store: BatchStore;
  readonly withRows: WithRows;
  readonly marks: TopicMarks;
  readonly relay: RelayOptions | false | undefined;
  /** Whether a transaction occupies the only connection, so that nothing else reaches the database before its end. */
  readonly hasOneConnection?: boolean;
}

/** Connects the two ways in which an ordinary send reaches the outbox of a real database, and the relay that takes it from there. */
export class OutboxSends {
  readonly topics: OrderedTopics;
  /** For the sends in the module's own transactions. */
  readonly joined: JoinedSends;
  private readonly ordered: OrderedSends;
  private readonly missingRelay: MissingRelay | undefined;

  constructor(private readonly parts: Parts) {
    const { connection, destinations, transactions, outbox, withRows, marks, hasOneConnection = false } = parts;
    const logger = clientLogger('RocketMQDatabaseModule', connection.log);
    // RocketMQTestingModule starts a cluster that no other process knows.
    const isShared = !hasOneConnection && connection.options.watchRelay === undefined;
    const topics = (this.topics = new OrderedTopics({
      marks,
      waitingTopics: () => withRows((rows) => rows.keyedTopics()),
      isShared,
      logger,
    }));
    if (parts.relay === false) this.missingRelay = new MissingRelay(() => withRows((rows) => rows.backlog(destinations.scope)), logger);
    const ordered = new OrderedSends({
      events: parts.store.events,
      destinations,
      topics,
      logger,
      isBlocked: () => hasOneConnection && scopeOfSend() !== undefined,
      waitingRanges: (keys) => {
        const read = (rows: OutboxUpkeep) => rows.waitingRanges(destinations.scope, keys);
        return outbox.readPromptly?.(read) ?? withRows(read);
      },
    });
    connection.sendOrder = this.ordered = ordered;
    // With one connection, a commit would wait for a send that waits for that commit.
    this.joined = new JoinedSends({
      connection,
      destinations,
      transactions,
      outbox,
      topics,
      ordered: hasOneConnection ? undefined : ordered,
    });
  }

  /** Returns the scope for the sends in a transaction that the application has opened with its library alone. */
  following(followed: ApplicationTransaction, append: Append): SendScope {
    const onClose = (isCommitted: boolean) => {
      if (!isCommitted) return;
      this.parts.store.events.emit('commit');
      this.missingRelay?.noteCommit();
    };
    const scope = this.joined.following(followed, (...call) => (followed.onClose(onClose), append(...call)));
    return { ...scope, join: (sender, joined, alone) => scope.join(sender, (store) => asSend(() => joined(store)), alone) };
  }

  /** The relay and the other tasks run from the successful check of the stores until the shutdown. */
  addTasks(): void {
    const { connection, destinations, store, relay } = this.parts;
    const stopSends = () => this.ordered.stop().then(() => this.missingRelay?.stop());
    if (relay === false) connection.stores.addTask({ start: () => undefined, stop: stopSends });
    else addRelay(connection, destinations, store, { ...relay, beforeStop: stopSends });
  }
}
