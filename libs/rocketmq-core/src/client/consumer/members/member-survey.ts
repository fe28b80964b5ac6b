import { GetConsumerListByGroup, GroupMemberList, ResponseCode, WITH_SUBSCRIPTIONS } from '../../../protocol/index.js';
import type { Logger } from '../../../runtime/index.js';
import { isCallRefused, isNoPermission } from '../../errors.js';
import type { BrokerCalls } from '../../instance/calls.js';
import type { ConsumerMembership } from '../../instance/membership.js';
import { MemberSubscriptions } from './member-subscriptions.js';

const VANISHED = 'vanished member with ';

/** Whether the id stands in for a crashed member whose subscriptions the broker still keeps. */
export const isVanished = (clientId: string): boolean => clientId.startsWith(VANISHED);

export interface SurveyParts {
  readonly group: string;
  readonly clientId: string;
  readonly calls: Pick<BrokerCalls, 'ask' | 'runningInfo' | 'groupSubscriptions'>;
  readonly membership: Pick<ConsumerMembership, 'knownAt'>;
  readonly callTimeoutMs: number;
  readonly logger: Logger;
}

/** Asks one broker what the other members of a group subscribe to. Our brokers know that; Apache's pass the question on to each member. */
export class MemberSurvey {
  /** By client id. Undefined for a member that cannot be asked. */
  members: ReadonlyMap<string, MemberSubscriptions | undefined> = new Map();
  /** Whether the broker knows the subscriptions of each member, and so leaves popped messages to their subscribers. */
  isBrokerAware = false;
  /** Apache's proxy cannot ask a member. It only has the newest subscriptions of the group, which are enough to report a difference. */
  newestAtProxy: MemberSubscriptions | undefined;
  private isBehindProxy = false;
  private hasWarned = false;

  constructor(private readonly parts: SurveyParts) {}

  /**
   * A member may come back with the same id and other subscriptions. Known members are therefore asked again while they differ, and after a
   * notification that the list of ids does not explain.
   * @returns false when a member has not answered @throws CallRefused, OperationFailed
   */
  async run(address: string, { isNotified, differ }: { readonly isNotified: boolean; readonly differ: boolean }): Promise<boolean> {
    const { group, clientId, calls, callTimeoutMs: timeoutMs } = this.parts;
    await this.parts.membership.knownAt(address);
    const ext = new Map([[WITH_SUBSCRIPTIONS, 'true']]);
    const { body } = await calls.ask(address, GetConsumerListByGroup, { consumerGroup: group }, { timeoutMs, ext });
    const { consumerIdList, parties } = GroupMemberList.decode(body);
    this.isBrokerAware = parties !== undefined;
    if (parties !== undefined) {
      this.members = new Map(
        parties.flatMap(({ clientIds, subscriptionDataSet }) => {
          const subscriptions = new MemberSubscriptions(subscriptionDataSet);
          const ids = clientIds.length > 0 ? clientIds : [VANISHED + subscriptions.text];
          return ids.filter((id) => id !== clientId).map((id) => [id, subscriptions] as const);
        }),
      );
      return true;
    }
    const others = consumerIdList.filter((id) => id !== clientId);
    const members = new Map([...this.members].filter(([id]) => others.includes(id)));
    const asksAll = differ || (isNotified && members.size === this.members.size && members.size === others.length);
    const asked = others.filter((id) => asksAll || !members.has(id));
    await Promise.allSettled(asked.map(async (id) => members.set(id, await this.ask(address, id))));
    this.members = members;
    if (this.isBehindProxy) this.newestAtProxy = new MemberSubscriptions(await calls.groupSubscriptions(address, group, { timeoutMs }));
    return members.size === others.length;
  }

  private async ask(address: string, clientId: string): Promise<MemberSubscriptions | undefined> {
    const { group, calls, callTimeoutMs: timeoutMs } = this.parts;
    try {
      return new MemberSubscriptions((await calls.runningInfo(address, group, clientId, { timeoutMs })).subscriptionSet);
    } catch (error) {
      if (!isCallRefused(error)) throw error;
      this.isBehindProxy ||= error.responseCode === ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
      if (isNoPermission(error)) this.warnOnce(error);
      return this.members.get(clientId);
    }
  }

  private warnOnce(refusal: Error): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    const text = 'members with different subscriptions, which lose messages, cannot be found: allow this user Get on the group';
    this.parts.logger.log('warn', text, { group: this.parts.group, error: refusal.message });
  }
}
