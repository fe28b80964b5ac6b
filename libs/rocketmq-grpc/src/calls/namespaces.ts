import type { GrpcSettings } from 'rocketmq-core/internal/service';
import type { Call } from '../server/call.js';
import { Code } from '../wire/enums.js';
import { NAME_LENGTH_MAX } from '../wire/names.js';
import { refuse } from '../wire/status.js';
import type { NamedNeed } from './method.js';

/** The topics of a group begin with these words, followed by the name of the group. */
const GROUP_TOPIC_PREFIX = /^%(RETRY|DLQ)%/;

/**
 * A namespace does not change a name, as in Apache's proxy, so clients of two namespaces would share their messages. A client with a namespace must
 * therefore have it in its names too, unless it is the one namespace of the settings. The rule needs no memory, so it holds on every gateway and
 * after every restart.
 * @throws Refusal
 */
export function checkNamespaces(needs: readonly NamedNeed[], call: Call, { grpcNamespace }: GrpcSettings): void {
  for (const { resource } of needs) {
    // In most requests, Node's SDK names its namespace only in the header.
    const namespace = resource?.resourceNamespace || call.header('x-mq-namespace').slice(0, NAME_LENGTH_MAX);
    if (resource === null || namespace === '' || namespace === grpcNamespace) continue;
    const { name } = resource;
    if (name.replace(GROUP_TOPIC_PREFIX, '').startsWith(`${namespace}%`)) continue;
    const owner = grpcNamespace === '' ? 'clients of every other namespace' : `the namespace ${grpcNamespace}`;
    const setting = grpcNamespace === '' ? `, or set grpcNamespace=${namespace} on the brokers if no client uses another namespace` : '';
    refuse(
      Code.BAD_REQUEST,
      `a client in the namespace ${namespace} would share ${name} with ${owner}: name its topics and groups as in ${namespace}%${name}${setting}`,
    );
  }
}
