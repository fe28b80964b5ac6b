import { innerSigning, unseal } from '../../src/auth/index.js';
import { brokerConfigOf } from '../../src/broker/config/broker-config.js';
import * as protocol from '../../src/protocol/index.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import type { Auditor } from './auditor.js';
import { pick } from './faults.js';
import type { Machine } from './machine.js';
import { Sender, TOPIC } from './sender.js';

const PAUSE_MAX_MS = 300;
/** A change without an answer may take effect at any later time, so a name is used for a few steps only. */
const STEPS_PER_NAME = 10;
const SECRET = 'secret-of-the-set';
const { SendMessageV2, PullMessage, QueryMessage, UpdateAndCreateTopic, NotifyBrokerRoleChanged, ResponseCode } = protocol;

/** The other clients and the controllers do not sign. */
export const changingConfig = {
  authenticationEnabled: true,
  innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'set', secretKey: SECRET }),
  authenticationWhitelist: [SendMessageV2, PullMessage, QueryMessage, UpdateAndCreateTopic, NotifyBrokerRoleChanged]
    .map(({ code }) => code)
    .join(),
} as const;

/** What a row holds; undefined when the table does not have it. */
type Value = number | undefined;

interface Row {
  readonly table: Table;
  readonly name: string;
  confirmed: Value;
  /** The epoch of the master that confirmed it. */
  epoch: number;
  readonly unconfirmed: Set<Value>;
}

interface Table {
  readonly name: string;
  /** @returns a value that differs from the earlier ones, if possible */
  nextValue(): Value;
  write(master: Machine, name: string, value: Value): Promise<{ readonly code: number } | undefined>;
  /** @returns undefined without an answer */
  read(master: Machine): Promise<((name: string) => Value) | undefined>;
}

/**
 * An operator who changes topics, groups, users and offsets all the time, so that each fault follows a change closely. Every later master
 * must have the last confirmed value of each row, or one that was not answered.
 */
export class ChangeLoad {
  private readonly sender: Sender;
  private readonly tables = [this.topics(), this.groups(), this.users(), this.offsets()];
  private readonly rows = new Map<string, Row>();
  private readonly checkedEpochs = new Set<number>();
  private steps = 0;

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
    private readonly phase: { readonly isSending: boolean },
  ) {
    this.sender = new Sender(network, auditor, 'c', { hooks: innerSigning(brokerConfigOf(changingConfig)) });
  }

  start(): void {
    const { scheduler, random } = this.network;
    scheduler.after(random.below(PAUSE_MAX_MS), () => void this.step().then(() => this.start()));
  }

  private async step(): Promise<void> {
    const masters = this.machines.filter(({ isLeading }) => isLeading);
    if (masters.length === 0) return;
    const master = pick(this.network.random, masters);
    if (!this.checkedEpochs.has(master.ledEpoch)) await this.check(master);
    else if (this.phase.isSending) await this.change(master);
  }

  private async change(master: Machine): Promise<void> {
    const table = pick(this.network.random, this.tables);
    const name = `${table.name}${Math.floor(this.steps++ / STEPS_PER_NAME)}`;
    const row = this.rows.get(name) ?? { table, name, confirmed: undefined, epoch: 0, unconfirmed: new Set() };
    this.rows.set(name, row);
    const { ledEpoch: epoch } = master;
    const value = table.nextValue();
    const answer = await table.write(master, name, value);
    // A slave takes changes of users and offsets too, for itself alone.
    if (answer?.code === ResponseCode.SUCCESS && leads(master, epoch)) Object.assign(row, { confirmed: value, epoch });
    else row.unconfirmed.add(value);
  }

  private async check(master: Machine): Promise<void> {
    const { ledEpoch: epoch, host } = master;
    for (const table of this.tables) {
      const valueOf = await table.read(master);
      if (valueOf === undefined || !leads(master, epoch)) return;
      for (const { name, confirmed, unconfirmed } of [...this.rows.values()].filter((row) => row.table === table && row.epoch <= epoch)) {
        const value = valueOf(name);
        if (value !== confirmed && !unconfirmed.has(value))
          this.auditor.fail(`change lost: ${host} leads epoch ${epoch} with ${value} in ${name}, after ${confirmed} was confirmed`);
      }
    }
    this.checkedEpochs.add(epoch);
  }

  /** One in four changes is a deletion. */
  private stepOrDeletion(): Value {
    return this.network.random.below(4) === 0 ? undefined : this.steps;
  }

  private async bodyOf<C extends protocol.Command>(master: Machine, command: C, header: protocol.HeaderOf<C['request']>) {
    const answer = await this.sender.call(master, command, header);
    return answer?.code === ResponseCode.SUCCESS ? answer.body : undefined;
  }

  private topics(): Table {
    const usual = { defaultTopic: 'TBW102', writeQueueNums: 1, perm: 6, topicFilterType: 'SINGLE_TAG', order: false };
    return {
      name: 'topic',
      nextValue: () => this.stepOrDeletion(),
      write: (master, topic, readQueueNums) =>
        readQueueNums === undefined
          ? this.sender.call(master, protocol.DeleteTopicInBroker, { topic })
          : this.sender.call(master, UpdateAndCreateTopic, { ...usual, topic, readQueueNums }),
      read: async (master) => {
        const body = await this.bodyOf(master, protocol.GetAllTopicConfig, {});
        const rows = body && protocol.TopicConfigSerializeWrapper.decode(body).topicConfigTable;
        return rows && ((name) => rows.get(name)?.readQueueNums);
      },
    };
  }

  private groups(): Table {
    return {
      name: 'group',
      nextValue: () => this.stepOrDeletion(),
      write: (master, groupName, retryMaxTimes) =>
        retryMaxTimes === undefined
          ? this.sender.call(master, protocol.DeleteSubscriptiongroup, { groupName, cleanOffset: false })
          : this.sender.call(master, protocol.UpdateAndCreateSubscriptiongroup, {}, jsonOf({ groupName, retryMaxTimes })),
      read: async (master) => {
        const body = await this.bodyOf(master, protocol.GetAllSubscriptiongroupConfig, {});
        const rows = body && protocol.SubscriptionGroupWrapper.decode(body).subscriptionGroupTable;
        return rows && ((name) => rows.get(name)?.retryMaxTimes);
      },
    };
  }

  /** The value is the password. */
  private users(): Table {
    return {
      name: 'user',
      nextValue: () => this.stepOrDeletion(),
      write: (master, username, value) => {
        if (value === undefined) return this.sender.call(master, protocol.AuthDeleteUser, { username });
        const command = this.rows.get(username)?.confirmed === undefined ? protocol.AuthCreateUser : protocol.AuthUpdateUser;
        return this.sender.call(master, command, { username }, jsonOf({ username, password: String(value) }));
      },
      read: async (master) => {
        const body = await this.bodyOf(master, protocol.AuthListUser, { sealed: true });
        const users = body && protocol.decodeUserList(unseal(body, SECRET));
        const rows = users && new Map(users.map(({ username, password }) => [username, Number(password)]));
        return rows && ((name) => rows.get(name));
      },
    };
  }

  /** The name is that of a group, which is reset to an acknowledged message. */
  private offsets(): Table {
    const queue = { topic: TOPIC, queueId: 0 };
    return {
      name: 'offset',
      nextValue: () => {
        const offsets = this.auditor.acknowledged
          .filter((message) => message.topic === TOPIC && message.queueId === 0 && this.auditor.isInPlace(message))
          .map(({ queueOffset }) => queueOffset);
        return pick(this.network.random, [0, ...offsets]);
      },
      write: async (master, group, offset) => {
        await this.sender.call(master, protocol.GetSubscriptiongroupConfig, { group });
        return this.sender.call(master, protocol.InvokeBrokerToResetOffset, { ...queue, group, offset, timestamp: -1, isForce: true });
      },
      read: async (master) => {
        const body = await this.bodyOf(master, protocol.GetAllConsumerOffset, {});
        const rows = body && protocol.ConsumerOffsetSerializeWrapper.decode(body).pendingResetTable;
        return body && ((name) => rows?.get(`${TOPIC}@${name}`)?.get(0));
      },
    };
  }
}

const leads = (machine: Machine, epoch: number): boolean => machine.isLeading && machine.ledEpoch === epoch;

const jsonOf = (value: object): Buffer => Buffer.from(JSON.stringify(value));
