import {
  type AclInfo,
  AuthCreateAcl,
  AuthDeleteAcl,
  AuthGetAcl,
  AuthListAcl,
  decodeAclInfo,
  decodeAclList,
  encodeAclInfo,
} from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';
import { parseSwitches } from '../config/ranges.js';
import type { AdminCall, AdminCallLimits, AdminTarget } from './admin-call.js';
import { withCurrentEntries } from './added-policies.js';
import { REPEAT_THERE } from './broker-scope.js';

/** What a user may do with some resources. */
export interface PolicySettings {
  /** `Topic:orders`, `Topic:orders*`, `Topic:*`, the same with `Group` and `Cluster`, or `*` for everything. In a client with a namespace, topics and groups are those of the namespace. */
  readonly resource: string;
  readonly actions: readonly ('All' | 'Pub' | 'Sub' | 'Create' | 'Update' | 'Delete' | 'Get' | 'List')[];
  /** IP addresses and CIDR blocks of clients. Default: all. */
  readonly sourceIps?: readonly string[];
  readonly decision: 'Allow' | 'Deny';
  /** `Default` policies count only when no `Custom` one matches. Default: `Custom`. */
  readonly policyType?: 'Custom' | 'Default';
}

/** Manages what users may do. As Java: the ACL part of DefaultMQAdminExt. */
export class AclAdmin {
  constructor(private readonly call: AdminCall) {}

  /**
   * Gives policies to a user on every broker of the target. A policy replaces an earlier one of its type for the same resource.
   * @param options with `keepDenials`, the call only adds: a `Deny` joins an earlier `Deny`, a grant keeps its addresses, and a policy that would
   * remove an action is refused. That needs the permission to read policies
   * @throws CallRefused when there is no such user or a policy cannot have an effect, InvalidInput, OperationFailed
   */
  async put(
    username: string,
    policies: readonly PolicySettings[],
    target: AdminTarget = 'all',
    options: AdminCallLimits & { readonly keepDenials?: boolean | undefined } = {},
  ): Promise<void> {
    const { keepDenials = false, ...limits } = parseSwitches(options, ['keepDenials']);
    const subject = subjectOf(username);
    const inCluster: PolicySettings[] = [];
    for (const policy of policies) {
      await this.checkResource(policy.resource, target, limits);
      inCluster.push({ ...policy, resource: await this.resourceInCluster(policy.resource, limits) });
    }
    await this.call.change(target, limits, async (address) => {
      const current = keepDenials ? await this.get(username, address, limits) : undefined;
      const body = encodeAclInfo({ subject, policies: withCurrentEntries(policyInfosOf(inCluster), current) });
      await this.call.broker(address, AuthCreateAcl, { subject }, { ...limits, body });
    });
  }

  /** Takes the policy for a resource from a user, or all of them without `resource`. @throws CallRefused without such a policy, OperationFailed */
  async delete(
    username: string,
    options: AdminCallLimits & Partial<Pick<PolicySettings, 'resource' | 'policyType'>> & { readonly target?: AdminTarget } = {},
  ): Promise<void> {
    const { resource, policyType, target = 'all', ...limits } = options;
    const header = {
      subject: subjectOf(username),
      ...(resource !== undefined && { resource: await this.resourceInCluster(resource, limits) }),
      ...(policyType !== undefined && { policyType }),
    };
    await this.call.change(target, limits, (address) => this.call.broker(address, AuthDeleteAcl, header, limits), REPEAT_THERE);
  }

  /** The policies of a user on one broker, with the long names of all namespaces. @returns undefined when it has none @throws CallRefused when there is no such user */
  async get(username: string, address: string, limits: AdminCallLimits = {}): Promise<AclInfo | undefined> {
    const { body } = await this.call.broker(address, AuthGetAcl, { subject: subjectOf(username) }, limits);
    return body === undefined ? undefined : decodeAclInfo(body);
  }

  /** The policies on one broker, by user. @param options texts that the subject (`User:name`) and the resources contain */
  async list(
    address: string,
    options: AdminCallLimits & { readonly subject?: string; readonly resource?: string } = {},
  ): Promise<readonly AclInfo[]> {
    const { subject, resource, ...limits } = options;
    const header = {
      ...(subject !== undefined && { subjectFilter: subject }),
      ...(resource !== undefined && { resourceFilter: resource }),
    };
    const { body } = await this.call.broker(address, AuthListAcl, header, limits);
    return body === undefined ? [] : decodeAclList(body);
  }

  /** Refuses what a broker cannot know to be wrong. @throws InvalidInput */
  private async checkResource(resource: string, target: AdminTarget, limits: AdminCallLimits): Promise<void> {
    const { namespace } = this.call;
    if (namespace !== undefined && /^(any:)?\*$/i.test(resource))
      throw new InvalidInput(
        'resource',
        `the resource * would also match resources outside the namespace ${namespace.name}: specify Topic:* and Group:*, or use a client without a namespace`,
      );
    const [, name, star] = /^cluster:([^*]+)(\*)?$/i.exec(resource) ?? [];
    // A broker that is named by its address may have no name server.
    if (name === undefined || (typeof target === 'object' && 'address' in target)) return;
    const clusters = [...(await this.call.clusterInfo(limits)).clusterAddrTable.keys()];
    if (clusters.length > 0 && !clusters.some((cluster) => (star === undefined ? cluster === name : cluster.startsWith(name))))
      throw new InvalidInput(
        'resource',
        `the policy for ${resource} would have no effect, because it matches none of these clusters: ${clusters.join(', ')}`,
      );
  }

  /** `Topic:dev%orders` for `Topic:orders`, and `Topic:dev%*` for `Topic:*`. */
  private async resourceInCluster(resource: string, limits: AdminCallLimits): Promise<string> {
    const { namespace } = this.call;
    const [, type, name] = /^(topic|group):(.+)$/i.exec(resource) ?? [];
    if (namespace === undefined || name === undefined) return resource;
    // The answer teaches the namespace the names of the clusters.
    if (namespace.mayBeReplyTopic(name)) await this.call.clusterInfo(limits);
    return `${type}:${namespace.add(name)}`;
  }
}

const subjectOf = (username: string): string => `User:${username}`;

/** One for each type, because Java heeds only the first one of a type. */
function policyInfosOf(policies: readonly PolicySettings[]): NonNullable<AclInfo['policies']> {
  return (['Custom', 'Default'] as const).flatMap((type) => {
    const entries = policies
      .filter(({ policyType = 'Custom' }) => policyType === type)
      .map(({ resource, actions, sourceIps, decision }) => ({
        resource,
        actions: [...actions],
        decision,
        ...(sourceIps && { sourceIps: [...sourceIps] }),
      }));
    return entries.length === 0 ? [] : [{ policyType: type, entries }];
  });
}
