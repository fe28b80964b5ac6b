import type { RemotingClient } from '../../../../remoting/index.js';
import { InvalidInput } from '../../../errors.js';
import { BrokerCalls } from '../../../instance/calls.js';
import { compareText } from '../../../message-queues.js';
import { AdminCall, type AdminCallLimits, type AdminParts } from '../../admin-call.js';
import type { BrokerAddress } from '../../cluster-result.js';
import { ClusterAdmin } from '../../cluster.js';
import { DelayedAdmin } from '../../delayed.js';
import { GroupAdmin } from '../../groups.js';
import type { MemberAdmin } from '../../members.js';
import type { MetadataAdmin } from '../../metadata/metadata.js';
import type { OrderConfAdmin } from '../../order-conf.js';
import { type QueueRange, StoreReader } from '../../store-reader.js';
import { TopicAdmin } from '../../topics.js';
import { DelayedCount } from '../delayed-count.js';

/** The methods of `DeadLetters` that procedures use. That class is built on the admin client, so it cannot be imported here. */
interface LetterAccess {
  pendingIn(
    reader: Pick<BrokerTools, 'call' | 'store'>,
    letters: QueueRange,
    limits: AdminCallLimits,
  ): Promise<readonly Pick<QueueRange, 'from' | 'to'>[]>;
  dismiss(group: string, selection: { places: { brokerName: string; queueId: number; queueOffset: number }[] }): Promise<number>;
}

export interface WholeBrokerParts {
  /** @internal */
  readonly remoting: RemotingClient;
  /** @internal */
  readonly deadLetters: () => LetterAccess;
}

/** The parts of the admin client for procedures on a whole broker. Their requests to brokers ignore the namespace of the client. */
export interface BrokerTools {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly cluster: ClusterAdmin;
  readonly delayedCount: DelayedCount;
  readonly letters: LetterAccess;
  /** These use the namespace, so `clusterOf` refuses a client that has one. */
  readonly admin: { readonly members: MemberAdmin; readonly metadata: MetadataAdmin; readonly orderConf: OrderConfAdmin };
}

export interface Master extends BrokerAddress {
  readonly cluster: string;
  /** False when the name servers route producers away from it. */
  readonly isOpen: boolean;
}

export function brokerTools(parts: AdminParts & WholeBrokerParts, admin: BrokerTools['admin']): BrokerTools {
  const { remoting, deadLetters, nameServers, clock, absences } = parts;
  const call = new AdminCall({ calls: new BrokerCalls(remoting), nameServers, clock, absences });
  const topics = new TopicAdmin(call);
  const store = new StoreReader(call);
  const cluster = new ClusterAdmin(call);
  const delayedCount = new DelayedCount(new DelayedAdmin(call, store, cluster), clock);
  return { call, store, topics, groups: new GroupAdmin(call, topics), cluster, delayedCount, letters: deadLetters(), admin };
}

/** The master with the name, and the others of its cluster, sorted by name. @throws InvalidInput, OperationFailed */
export async function clusterOf(
  { admin, cluster, call }: BrokerTools,
  name: string,
  limits: AdminCallLimits,
): Promise<{ broker: Master; others: Master[] }> {
  const [named] = await admin.metadata.masters({ ...limits, brokerName: name });
  const closed = await cluster.closedBrokers(limits);
  const masters = (await admin.metadata.masters({ ...limits, cluster: named?.cluster }))
    .map((master) => ({ ...master, isOpen: !closed.has(master.brokerName) }))
    .sort((a, b) => compareText(a.brokerName, b.brokerName));
  const broker = masters.find(({ brokerName }) => brokerName === name);
  if (masters.length === 1) (await call.scope({ cluster: named?.cluster }, limits)).assertPresent();
  await call.warnOfStopped(limits);
  if (broker === undefined || masters.length === 1)
    throw new InvalidInput('brokerName', `the cluster ${named?.cluster} has no broker other than ${name}`);
  return { broker, others: masters.filter((master) => master !== broker) };
}
