// Good and bad calls, asked of our gateway and of Apache's proxy 5.5.1. Each names the answer of Apache, and ours where that differs.
import { deflateSync } from 'node:zlib';
import type { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  type Delivered,
  handleOf,
  inSeconds,
  message,
  names,
  publishing,
  type RawCall,
  type RawClient,
  receiving,
  seconds,
  subscribing,
} from './raw-client.js';

export interface Answer {
  readonly question: string;
  readonly given: unknown;
  readonly apache: unknown;
  /** docs/reference/compat.md must then have the question. */
  readonly ours: unknown;
}

/** The broker must create neither topics nor groups by itself. */
export const questionSettings = { autoCreateTopicEnable: false, autoCreateSubscriptionGroup: false, recallMessageEnable: true };

const ISE = 'INTERNAL_SERVER_ERROR';
const endpoints = { scheme: 'DOMAIN_NAME', addresses: [{ host: 'localhost', port: 1 }] };

export class Questions {
  private readonly answers: Answer[] = [];
  private readonly producer: RawClient;

  constructor(private readonly newClient: () => RawClient) {
    this.producer = newClient();
  }

  async askAll(admin: ReturnType<ClientInstance['admin']>): Promise<Answer[]> {
    for (const [topic, type] of Object.entries({
      plain: '',
      untyped: '',
      jobs: 'NORMAL',
      fifo: 'FIFO',
      delay: 'DELAY',
      tx: 'TRANSACTION',
    })) {
      await admin.topics.createOrUpdate({
        topic,
        readQueueNums: 4,
        writeQueueNums: 4,
        ...(type && { attributes: new Map([['+message.type', type]]) }),
      });
      await eventually(`the route of ${topic}`, () => admin.topics.route(topic), Boolean);
    }
    for (const group of [
      { groupName: 'usual' },
      { groupName: 'once', retryMaxTimes: 0 },
      { groupName: 'ordered', consumeMessageOrderly: true },
    ])
      await admin.groups.createOrUpdate(group);
    await this.routes();
    await this.settings();
    await this.sends();
    await this.delaysAndTransactions();
    await this.acknowledgements(await this.receives());
    await this.order();
    await this.attempts();
    return this.answers;
  }

  private note(question: string, given: unknown, apache: unknown, ours: unknown = apache): void {
    this.answers.push({ question, given, apache, ours });
  }

  private async ask(question: string, asked: Promise<RawCall>, apache = 'OK', ours = apache): Promise<RawCall> {
    const call = await asked;
    this.note(question, call.grpcStatus ? `gRPC status ${call.grpcStatus}` : call.code, apache, ours);
    return call;
  }

  private async consumer(group: string, topic: string): Promise<RawClient> {
    const client = this.newClient();
    await this.ask(`settings of the group ${group}`, client.telemetry(subscribing(group, topic)));
    return client;
  }

  private async routes(): Promise<void> {
    const route = (topic: object, headers = {}) => this.producer.call('QueryRoute', { topic, endpoints }, headers);
    const queue = (await this.ask('route', route({ name: 'fifo' }))).first.messageQueues?.[1];
    this.note(
      'queue of a route',
      [queue?.id, queue?.permission, queue?.broker.name, queue?.acceptMessageTypes],
      [1, 'READ_WRITE', 'broker-a', ['FIFO']],
    );
    this.note('route behind a port mapping', JSON.stringify(queue?.broker.endpoints).includes('"port":1}'), false, true);
    await this.ask('route of an unknown topic', route({ name: 'none' }), 'TOPIC_NOT_FOUND');
    await this.ask('route of a system topic', route({ name: 'TBW102' }), 'ILLEGAL_TOPIC');
    await this.ask('route of a name with a blank', route({ name: 'a b' }), 'ILLEGAL_TOPIC');
    await this.ask('route with a namespace', route({ name: 'plain', resourceNamespace: 'shop' }), 'OK', 'BAD_REQUEST');
    await this.ask('route without a client id', route({ name: 'plain' }, { 'x-mq-client-id': undefined }), 'CLIENT_ID_REQUIRED');
    for (const [group, ids] of Object.entries({ usual: [-1], ordered: [0, 1, 2, 3] })) {
      const { first } = await this.producer.call('QueryAssignment', { ...names(group, 'fifo'), endpoints });
      this.note(
        `assignments of the group ${group}`,
        first.assignments?.map(({ messageQueue }) => messageQueue.id ?? 0),
        ids,
      );
    }
    await this.ask(
      'assignments of a system group',
      this.producer.call('QueryAssignment', { ...names('CID_RMQ_SYS_X', 'fifo'), endpoints }),
      'ILLEGAL_CONSUMER_GROUP',
    );
    for (const method of ['PullMessage', 'UpdateOffset', 'GetOffset', 'QueryOffset'])
      await this.ask(method, this.producer.call(method, {}), 'gRPC status 12');
  }

  private async settings(): Promise<void> {
    const { producer } = this;
    await this.ask('heartbeat before the settings', producer.call('Heartbeat', {}), 'UNRECOGNIZED_CLIENT_TYPE', 'OK');
    await this.ask('empty settings', this.newClient().telemetry({ settings: {} }), 'gRPC status 3');
    await this.ask('settings of an unknown group', this.newClient().telemetry(subscribing('unknown', 'plain')), 'gRPC status 3');
    await this.ask(
      'settings from an unknown language',
      this.newClient().telemetry(publishing('plain'), { 'x-mq-language': 'KOTLIN' }),
      'gRPC status 13',
      'OK',
    );
    const go = this.newClient();
    await this.ask('settings from Go', go.telemetry(publishing('plain'), { 'x-mq-language': 'GO' }));
    await this.ask('termination', go.call('NotifyClientTermination', {}, { 'x-mq-language': 'GO' }));
    this.note('settings of a producer', (await producer.telemetry(publishing('tx'))).first.settings, {
      clientType: 'PRODUCER',
      backoffPolicy: { maxAttempts: 3, exponentialBackoff: { initial: { nanos: 1e7 }, max: { seconds: 1 }, multiplier: 2 } },
      publishing: { topics: [{ name: 'tx' }], maxBodySize: 4 * 2 ** 20, validateMessageType: true },
      metric: {},
    });
    await this.ask('heartbeat', producer.call('Heartbeat', {}));
    const asked = subscribing('usual', 'plain');
    const pauses = [1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200];
    const { settings } = (await this.newClient().telemetry(asked)).first;
    const { liteSubscriptionQuota, maxLiteTopicSize, ...subscription } = settings?.subscription as Record<string, unknown>;
    this.note('limits of lite topics in the settings', [liteSubscriptionQuota, maxLiteTopicSize], [2000, 64], [undefined, undefined]);
    this.note(
      'settings of a consumer',
      { ...settings, subscription },
      {
        clientType: 'SIMPLE_CONSUMER',
        backoffPolicy: { maxAttempts: 17, customizedBackoff: { next: pauses.map((pause) => ({ seconds: pause })) } },
        subscription: { ...asked.settings.subscription, fifo: false, receiveBatchSize: 32, longPollingTimeout: { seconds: 20 } },
        metric: {},
      },
    );
  }

  private async sends(): Promise<void> {
    const { producer } = this;
    const several = (...topics: string[]) => producer.call('SendMessage', { messages: topics.map((topic) => message(topic)) });
    const withFields = (topic: string, system: object) => producer.send(topic, 'body', system);
    const withProperties = (properties: object) => producer.send('plain', 'body', {}, properties);
    const full = {
      messageId: 'FULL',
      tag: 'a',
      keys: ['k1', 'k 2'],
      bornHost: 'host',
      traceContext: 'trace',
      bodyDigest: { type: 'CRC32', checksum: 'wrong' },
    };
    await this.ask('all fields', producer.send('plain', 'full', full, { p: 'v', empty: '' }));
    await this.ask('zlib as GZIP', producer.send('plain', deflateSync('packed'), { messageId: 'PACKED', bodyEncoding: 'GZIP' }));
    this.note('entries for several messages in one send', (await several('plain', 'plain')).first.entries?.length, 1, 2);
    await this.ask('no message', several(), 'MESSAGE_CORRUPTED');
    await this.ask('two topics', several('plain', 'jobs'), 'MESSAGE_CORRUPTED');
    await this.ask('send to an unknown topic', producer.send('none'), 'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE', 'TOPIC_NOT_FOUND');
    await this.ask('empty body', producer.send('plain', ''), 'MESSAGE_BODY_EMPTY');
    await this.ask('body of 4 MiB + 1', producer.send('plain', Buffer.alloc(4 * 2 ** 20 + 1)), 'MESSAGE_BODY_TOO_LARGE');
    await this.ask('no id', withFields('plain', { messageId: '' }), 'ILLEGAL_MESSAGE_ID');
    for (const tag of ['a|b', ' ', 'a\u0085'])
      await this.ask(`tag ${JSON.stringify(tag)}`, withFields('plain', { tag }), 'ILLEGAL_MESSAGE_TAG');
    for (const key of [' ', 'a\u0002'])
      await this.ask(`key ${JSON.stringify(key)}`, withFields('plain', { keys: [key] }), 'ILLEGAL_MESSAGE_KEY');
    await this.ask('reserved property', withProperties({ TAGS: 'a' }), 'ILLEGAL_MESSAGE_PROPERTY_KEY');
    await this.ask('line break in a value', withProperties({ p: 'a\nb' }), 'ILLEGAL_MESSAGE_PROPERTY_KEY');
    await this.ask('properties of 16 KiB + 1', withProperties({ p: 'v'.repeat(16_384) }), 'MESSAGE_PROPERTIES_TOO_LARGE');
    await this.ask('129 properties', withProperties({ ...Array<string>(129).fill('v') }), 'MESSAGE_PROPERTIES_TOO_LARGE');
    await this.ask('message group of 64 bytes', withFields('fifo', { messageGroup: 'g'.repeat(64) }), 'ILLEGAL_MESSAGE_GROUP');
    await this.ask(
      'FIFO message to a topic without a type',
      withFields('untyped', { messageGroup: 'g' }),
      'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE',
      'OK',
    );
    await this.ask('no message group for a FIFO topic', withFields('fifo', { messageType: 'FIFO' }), 'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE');
    await this.ask('lite topic with a dot', withFields('plain', { liteTopic: 'a.b' }), 'ILLEGAL_LITE_TOPIC');
    await this.ask(
      'control character in a message id',
      withFields('untyped', { messageId: 'a\u0002TAGS\u0001b' }),
      'OK',
      'ILLEGAL_MESSAGE_ID',
    );
    for (const field of ['bornHost', 'traceContext'])
      await this.ask('control character in host or trace context', withFields('untyped', { [field]: 'a\u0002b' }), 'OK', 'BAD_REQUEST');
  }

  private async delaysAndTransactions(): Promise<void> {
    const { producer } = this;
    const delayed = (count: number) => producer.send('delay', 'body', { deliveryTimestamp: inSeconds(count) });
    const recall = (recallHandle = '', name = 'delay') => producer.call('RecallMessage', { topic: { name }, recallHandle });
    await this.ask('delay of more than 24 hours', delayed(90_000), 'ILLEGAL_DELIVERY_TIME', 'OK');
    await this.ask('delay of a year', delayed(365 * 86_400), 'ILLEGAL_DELIVERY_TIME');
    await this.ask('delivery in the past', delayed(-60));
    await this.ask('recall', recall((await this.ask('delay of an hour', delayed(3600))).first.entries?.[0]?.recallHandle));
    await this.ask('unreadable recall handle', recall('x'), ISE, 'BAD_REQUEST');
    await this.ask('recall from a normal topic', recall('x', 'jobs'), 'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE');
    const half = (more = {}) => producer.send('tx', 'body', { messageType: 'TRANSACTION', ...more });
    const commit = (transactionId = '') => producer.call('EndTransaction', { topic: { name: 'tx' }, transactionId, resolution: 'COMMIT' });
    const id = (await this.ask('half message', half())).first.entries?.[0]?.transactionId;
    await this.ask('commit', commit(id));
    await this.ask('repeated commit', commit(id), ISE, 'OK');
    await this.ask('commit without an id', commit(), 'INVALID_TRANSACTION_ID');
    await this.ask('first check after two hours', half({ orphanedTransactionRecoveryDuration: seconds(7200) }), 'BAD_REQUEST');
  }

  private async receives(): Promise<Delivered[]> {
    const brief = receiving('usual', 'jobs', { longPollingTimeout: seconds(0.01) });
    await this.ask('receive before the settings', this.newClient().call('ReceiveMessage', brief), ISE, 'MESSAGE_NOT_FOUND');
    const client = await this.consumer('usual', 'plain');
    await this.ask('invisible for 9 s', client.receive('usual', 'plain', { invisibleDuration: seconds(9) }), 'ILLEGAL_INVISIBLE_TIME');
    await this.ask(
      'receive with a deadline below 5 s',
      client.call('ReceiveMessage', brief, { 'grpc-timeout': '4S' }),
      'ILLEGAL_POLLING_TIME',
      'MESSAGE_NOT_FOUND',
    );
    await this.ask(
      'receive without a deadline',
      client.call('ReceiveMessage', brief, { 'grpc-timeout': undefined }),
      ISE,
      'MESSAGE_NOT_FOUND',
    );
    await this.ask(
      'unreadable SQL',
      client.receive('usual', 'plain', { filterExpression: { type: 'SQL', expression: 'a = = 1' } }),
      ISE,
      'ILLEGAL_FILTER_EXPRESSION',
    );
    const messages = await client.take(4, 'usual', 'plain');
    const fieldsOf = (id: string) =>
      messages.map((one): Record<string, unknown> => ({ ...one.systemProperties, ...one })).find(({ messageId }) => messageId === id) ?? {};
    const { tag, keys, bornHost, traceContext, messageType, deliveryAttempt, bodyDigest, userProperties } = fieldsOf('FULL');
    this.note(
      'fields of a delivery',
      [tag, keys, bornHost, traceContext, messageType, deliveryAttempt],
      ['a', ['k1', 'k', '2'], 'host', 'trace', 'NORMAL', 1],
    );
    this.note('digest of a delivery', bodyDigest, { type: 'MD5', checksum: 'E9DC924F238FA6CC29465942875FE8F0' });
    this.note('properties of a delivery', userProperties, { p: 'v', TRACE_CONTEXT: 'trace' });
    this.note('encoding of a packed body', fieldsOf('PACKED').bodyEncoding, 'GZIP', 'IDENTITY');
    return messages;
  }

  private async acknowledgements(messages: readonly Delivered[]): Promise<void> {
    const client = await this.consumer('usual', 'plain');
    const [first = '', second = '', third = ''] = messages.map(handleOf);
    await this.ask('acknowledgement', client.ack('usual', 'plain', first));
    await this.ask('repeated acknowledgement', client.ack('usual', 'plain', first));
    await this.ask('good and unreadable handle', client.ack('usual', 'plain', second, 'x'), 'MULTIPLE_RESULTS');
    await this.ask('unreadable receipt handle', client.ack('usual', 'plain', 'x'), ISE, 'INVALID_RECEIPT_HANDLE');
    const { receiptHandle } = (await this.ask('change to 60 s', client.change('usual', 'plain', third, 60))).first;
    await this.ask('change to 13 h', client.change('usual', 'plain', third, 46_800), 'ILLEGAL_INVISIBLE_TIME');
    await this.ask('dead letter', client.call('ForwardMessageToDeadLetterQueue', { ...names('usual', 'plain'), receiptHandle }));
    await this.ask('change after the acknowledgement', client.change('usual', 'plain', first, 60), 'OK', 'INVALID_RECEIPT_HANDLE');
  }

  private async order(): Promise<void> {
    const client = await this.consumer('ordered', 'fifo');
    for (const messageGroup of 'abcda')
      await this.ask(`message group ${messageGroup}`, this.producer.send('fifo', 'body', { messageGroup, queueId: 1 }));
    await (await this.consumer('usual', 'fifo')).take(5, 'usual', 'fifo');
    for (const question of ['queues of message groups', 'repeated attempt id']) {
      const { messages } = await client.receive('ordered', 'fifo', { attemptId: 'A' });
      const places = messages.map(({ systemProperties: { messageGroup, queueId = 0 } }) => `${messageGroup}@${queueId}`);
      this.note(question, places.sort().join(' '), 'a@0 a@0 b@0 c@2 d@1');
    }
  }

  private async attempts(): Promise<void> {
    const client = await this.consumer('once', 'jobs');
    const reader = await this.consumer('usual', 'plain');
    await this.ask('job', this.producer.send('jobs', 'job'));
    const [job] = await client.take(1, 'once', 'jobs');
    const { receiptHandle = '' } = (await client.change('once', 'jobs', handleOf(job), 0.001)).first;
    const brief = { longPollingTimeout: seconds(0.05) };
    const codes = new Set<string>();
    const poll = async () => {
      codes.add((await client.receive('once', 'jobs', brief)).code);
      return (await reader.receive('usual', '%DLQ%once', brief)).messages;
    };
    const [letter] = await eventually('a dead letter', poll, ({ length }) => length > 0);
    this.note('attempts used up', [...codes, letter?.body.toString()], ['MESSAGE_NOT_FOUND', 'job']);
    await this.ask('expired handle', client.ack('once', 'jobs', receiptHandle), 'INVALID_RECEIPT_HANDLE');
  }
}
