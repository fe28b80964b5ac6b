import type { Clock } from '../../../runtime/index.js';
import type { ClusterAdmin } from '../cluster.js';
import type { GroupAdmin } from '../groups.js';
import type { TopicAdmin } from '../topics.js';

export interface ProcedureParts {
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly cluster: ClusterAdmin;
  /** @internal */
  readonly nameInCluster: (name: string) => string;
  readonly clock: Clock;
}
