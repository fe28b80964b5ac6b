import { AclAdmin } from './acls.js';
import { AdminCall, type AdminParts } from './admin-call.js';
import { ClusterAdmin } from './cluster.js';
import { ClientAdmin } from './consumers.js';
import { FigureAdmin } from './figures.js';
import { GroupAdmin } from './groups.js';
import { TraceAdmin } from './message-traces.js';
import { OffsetAdmin } from './offsets.js';
import { OrderConfAdmin } from './order-conf.js';
import { Procedures } from './procedures/procedures.js';
import { ReplicationAdmin } from './replication.js';
import { TopicAdmin } from './topics.js';
import { TransactionAdmin } from './transactions.js';
import { UserAdmin } from './users.js';

/** Manages a cluster, as `mqadmin` does. Made by `ClientInstance.admin`; works without a start. */
export class AdminClient {
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly offsets: OffsetAdmin;
  readonly orderConf: OrderConfAdmin;
  readonly cluster: ClusterAdmin;
  readonly replication: ReplicationAdmin;
  readonly clients: ClientAdmin;
  readonly figures: FigureAdmin;
  readonly transactions: TransactionAdmin;
  readonly users: UserAdmin;
  readonly acls: AclAdmin;
  readonly traces: TraceAdmin;
  readonly procedures: Procedures;

  constructor(parts: AdminParts) {
    const call = new AdminCall(parts);
    this.topics = new TopicAdmin(call);
    this.groups = new GroupAdmin(call, this.topics);
    this.offsets = new OffsetAdmin(call, this.topics);
    this.orderConf = new OrderConfAdmin(call);
    this.cluster = new ClusterAdmin(call);
    this.replication = new ReplicationAdmin(call);
    this.clients = new ClientAdmin(call, this.topics);
    this.figures = new FigureAdmin(call, this.topics);
    this.transactions = new TransactionAdmin(call);
    this.users = new UserAdmin(call);
    this.acls = new AclAdmin(call);
    this.traces = new TraceAdmin(call, this.topics, parts.traceTopic);
    this.procedures = new Procedures({ ...this, clock: parts.clock });
  }
}
