import { type HeartbeatData, isRetryTopic } from '../../protocol/index.js';
import { type CallRefused, isCallRefused } from '../errors.js';
import { sendEmptyHeartbeat } from './empty-heartbeat.js';

type ConsumerData = HeartbeatData['consumerDataSet'][number];

interface GroupRefusal {
  readonly error: CallRefused;
  /** The topics of the group that the broker has accepted all the same. */
  readonly accepted: ReadonlySet<string>;
}

/**
 * Sends heartbeats so that a refusal costs only the subscription that causes it. A broker refuses a whole heartbeat for one forbidden group or topic,
 * and would forget the other groups of the client after two minutes. A refused heartbeat is therefore sent again in parts: a heartbeat does not affect
 * the groups that it leaves out.
 */
export class HeartbeatSender {
  /** What the last heartbeat was refused for, by address and group. */
  private readonly refusals = new Map<string, ReadonlyMap<string, GroupRefusal>>();

  /** @param post sends one request, and returns the release of the broker */
  constructor(private readonly post: (address: string, data: HeartbeatData) => Promise<number>) {}

  /** Why the broker refused the group, or one of its topics, in the last heartbeat. */
  refusalOf(address: string, group: string): CallRefused | undefined {
    return this.refusals.get(address)?.get(group)?.error;
  }

  /** @returns the release of the broker @throws CallRefused when the broker refuses the client itself; OperationFailed */
  async send(address: string, data: HeartbeatData): Promise<number> {
    const groups = data.consumerDataSet;
    const whole = await this.attempt(address, data, groups);
    if (typeof whole === 'number') {
      this.refusals.delete(address);
      return whole;
    }
    const bare = groups.length === 0 ? whole : await this.attempt(address, data, []);
    if (typeof bare !== 'number') {
      this.refusals.set(address, new Map(groups.map(({ groupName }) => [groupName, { error: bare, accepted: new Set() }])));
      throw bare;
    }
    const refusals = new Map<string, GroupRefusal>();
    for (const group of groups) {
      const answer = groups.length === 1 ? whole : await this.attempt(address, data, [group]);
      if (typeof answer !== 'number')
        refusals.set(group.groupName, { error: answer, accepted: await this.sendTopics(address, data, group) });
    }
    this.refusals.set(address, refusals);
    return bare;
  }

  /**
   * Registers a refused group with the topics that the broker accepts. A heartbeat replaces the subscriptions of its group, so each attempt adds one
   * topic to those that were accepted before.
   */
  private async sendTopics(address: string, data: HeartbeatData, group: ConsumerData): Promise<ReadonlySet<string>> {
    const topics = group.subscriptionDataSet.map(({ topic }) => topic).filter((topic) => !isRetryTopic(topic));
    if (topics.length < 2) return new Set();
    const accepts = async (wanted: readonly string[]) => {
      const subscriptionDataSet = group.subscriptionDataSet.filter(({ topic }) => isRetryTopic(topic) || wanted.includes(topic));
      return typeof (await this.attempt(address, data, [{ ...group, subscriptionDataSet }])) === 'number';
    };
    const before = topics.filter((topic) => this.refusals.get(address)?.get(group.groupName)?.accepted.has(topic) === true);
    const accepted = new Set(before.length > 0 && (await accepts(before)) ? before : []);
    for (const topic of topics) if (!accepted.has(topic) && (await accepts([...accepted, topic]))) accepted.add(topic);
    return accepted;
  }

  /** @returns the release of the broker, or its refusal when another attempt with the same groups would fail, too */
  private attempt(address: string, data: HeartbeatData, groups: readonly ConsumerData[]): Promise<number | CallRefused> {
    const post = (heartbeat: HeartbeatData) => this.post(address, heartbeat);
    const isEmpty = groups.length + data.producerDataSet.length === 0;
    const sent = isEmpty ? sendEmptyHeartbeat(post, data.clientID) : post({ ...data, consumerDataSet: [...groups] });
    return sent.catch((error: unknown) => {
      if (isCallRefused(error) && !error.retriable) return error;
      throw error;
    });
  }
}
