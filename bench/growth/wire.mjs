// A connection that costs little, so that one process can open ten thousand: no limits, no timeouts, no reconnection.
import { once } from 'node:events';
import { connect } from 'node:net';
import {
  decodeFrame,
  encodeFrame,
  encodeHeartbeatData,
  encodeRequest,
  encodeSubscriptionGroupConfig,
  FrameSplitter,
  HeartBeat,
  NotifyConsumerIdsChanged,
  UpdateAndCreateSubscriptiongroup,
  UpdateAndCreateTopic,
} from 'rocketmq-core/internal/protocol';

const RESPONSE = 1;
const VERSION = 479;

export class Wire {
  notifications = 0;
  #socket;
  #opaque = 0;
  #waiting = new Map();

  constructor(socket) {
    this.#socket = socket;
    const splitter = new FrameSplitter();
    socket.on('data', (chunk) => splitter.push(chunk, (bytes) => this.#receive(decodeFrame(bytes))));
    socket.on('error', () => undefined);
  }

  static async connect(port) {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await once(socket, 'connect');
    return new Wire(socket);
  }

  #receive(frame) {
    if ((frame.flag & RESPONSE) === 0) {
      if (frame.code === NotifyConsumerIdsChanged.code) this.notifications += 1;
      return;
    }
    this.#waiting.get(frame.opaque)?.(frame);
    this.#waiting.delete(frame.opaque);
  }

  /** Resolves with the answer, whatever its code. */
  ask(command, header, body) {
    const opaque = ++this.#opaque;
    const answer = new Promise((resolve) => this.#waiting.set(opaque, resolve));
    const ext = encodeRequest(command, header);
    const frame = {
      code: command.code,
      language: 'JAVA',
      version: VERSION,
      opaque,
      flag: 0,
      remark: undefined,
      ext,
      body,
      serialization: 'JSON',
    };
    this.#socket.write(Buffer.concat(encodeFrame(frame)));
    return answer;
  }

  async done(command, header, body) {
    const { code, remark } = await this.ask(command, header, body);
    if (code !== 0) throw new Error(`${command.name}: ${code} ${remark}`);
  }

  createTopic(topic) {
    const header = {
      topic,
      defaultTopic: 'TBW102',
      readQueueNums: 4,
      writeQueueNums: 4,
      perm: 6,
      topicFilterType: 'SINGLE_TAG',
      order: false,
    };
    return this.done(UpdateAndCreateTopic, header);
  }

  createGroup(groupName) {
    const config = {
      groupName,
      consumeEnable: true,
      consumeFromMinEnable: true,
      consumeBroadcastEnable: true,
      consumeMessageOrderly: false,
      retryQueueNums: 1,
      retryMaxTimes: 16,
      groupRetryPolicy: { type: 'CUSTOMIZED' },
      brokerId: 0,
      whichBrokerWhenConsumeSlowly: 1,
      notifyConsumerIdsChangedEnable: true,
      groupSysFlag: 0,
      consumeTimeoutMinute: 15,
      attributes: new Map(),
    };
    return this.done(UpdateAndCreateSubscriptiongroup, {}, encodeSubscriptionGroupConfig(config));
  }

  join(clientID, groupName) {
    const subscription = {
      topic: 'TopicTest',
      subString: '*',
      tagsSet: [],
      codeSet: [],
      subVersion: 1,
      expressionType: 'TAG',
      classFilterMode: false,
    };
    const consumer = {
      groupName,
      consumeType: 'CONSUME_PASSIVELY',
      messageModel: 'CLUSTERING',
      consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET',
      subscriptionDataSet: [subscription],
      unitMode: false,
    };
    const heartbeat = { clientID, consumerDataSet: [consumer], producerDataSet: [], heartbeatFingerprint: 0, withoutSub: false };
    return this.done(HeartBeat, {}, encodeHeartbeatData(heartbeat));
  }

  close() {
    this.#socket.destroy();
  }
}
