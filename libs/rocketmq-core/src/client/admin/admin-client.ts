import { AclAdmin } from './acls.js';
import { AdminCall, type AdminParts } from './admin-call.js';
import { GroupSnapshot, type SnapshotOptions } from './audit/group-snapshot.js';
import { BackupAdmin } from './backups.js';
import { CatalogAdmin } from './catalog.js';
import { ClusterAdmin } from './cluster.js';
import { ClientAdmin } from './consumers.js';
import { DelayedAdmin } from './delayed.js';
import { FigureAdmin } from './figures.js';
import { GroupAdmin } from './groups.js';
import { SubscriptionAdmin } from './subscriptions.js';
import { MemberAdmin } from './members.js';
import { TraceAdmin } from './message-traces.js';
import { MessageAdmin } from './messages.js';
import { MetadataAdmin } from './metadata/metadata.js';
import { OffsetAdmin } from './offsets.js';
import { OrderConfAdmin } from './order-conf.js';
import { PendingMessages } from './pending-messages.js';
import { brokerTools, type WholeBrokerParts } from './procedures/brokers/broker-tools.js';
import { Procedures } from './procedures/procedures.js';
import { ReplicationAdmin } from './replication.js';
import { StoreReader } from './store-reader.js';
import { TopicAdmin } from './topics.js';
import { TransactionAdmin } from './transactions.js';
import { UserAdmin } from './users.js';

/** Manages a cluster, as `mqadmin` does. Made by `ClientInstance.admin`; works without a start. */
export class AdminClient {
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly subscriptions: SubscriptionAdmin;
  readonly offsets: OffsetAdmin;
  readonly orderConf: OrderConfAdmin;
  readonly cluster: ClusterAdmin;
  readonly replication: ReplicationAdmin;
  readonly clients: ClientAdmin;
  readonly figures: FigureAdmin;
  readonly catalog: CatalogAdmin;
  readonly messages: MessageAdmin;
  readonly members: MemberAdmin;
  readonly delayed: DelayedAdmin;
  readonly transactions: TransactionAdmin;
  readonly users: UserAdmin;
  readonly acls: AclAdmin;
  readonly backups: BackupAdmin;
  readonly metadata: MetadataAdmin;
  readonly traces: TraceAdmin;
  readonly procedures: Procedures;
  /** The name of a topic or group with the namespace of the client. @internal */
  readonly nameInCluster: (name: string) => string;
  /** The reads that the audit of a group needs. @internal */
  readonly groupSnapshot: (options: SnapshotOptions) => GroupSnapshot;

  constructor(parts: AdminParts & WholeBrokerParts) {
    const call = new AdminCall(parts);
    this.nameInCluster = (name) => call.nameInCluster(name);
    const guard = new PendingMessages(() => brokerTools(parts, this));
    this.topics = new TopicAdmin(call, guard);
    const store = new StoreReader(call);
    this.groups = new GroupAdmin(call, this.topics, guard);
    this.subscriptions = new SubscriptionAdmin(call);
    this.offsets = new OffsetAdmin(call, this.topics, this.groups, store);
    this.orderConf = new OrderConfAdmin(call);
    this.cluster = new ClusterAdmin(call);
    this.replication = new ReplicationAdmin(call);
    this.clients = new ClientAdmin(call, this.topics);
    this.figures = new FigureAdmin(call, this.topics);
    this.catalog = new CatalogAdmin(call, store, this);
    this.messages = new MessageAdmin(call, store, this);
    this.members = new MemberAdmin(call, this);
    this.delayed = new DelayedAdmin(call, store, this.cluster);
    this.transactions = new TransactionAdmin(call, store, this.cluster);
    this.users = new UserAdmin(call);
    this.acls = new AclAdmin(call);
    this.backups = new BackupAdmin(call);
    this.metadata = new MetadataAdmin(call, (changes, limits) => this.procedures.keyMoves(changes, limits));
    this.traces = new TraceAdmin(call, store, parts.traceTopic);
    this.groupSnapshot = (options) => new GroupSnapshot({ call, store, groups: this.groups, cluster: this.cluster }, options);
    this.procedures = new Procedures({ ...this, clock: parts.clock }, () => brokerTools(parts, this));
  }
}
