// No frame, whether it is a request or a response, may end a server whose heap has 256 MiB, or occupy its only thread for long.
import * as protocol from '../../src/protocol/index.js';
import { encodeFrame, FrameFlag, type Command, type Frame } from '../../src/protocol/index.js';
import { ScriptedPeer, ScriptedServer, SeededRandom } from '../../testing/index.js';
import { goldenBytes } from '../golden-set.js';
import { SEARCH_TIMEOUT_MS, seed, sizes } from '../kit/sizes.js';
import { CappedServers, type ServerName } from './capped-servers.js';
import { BODY_SIZE_MAX, filled, Inflation } from './inflation.js';

/** Processor time, which includes that of the threads that collect the garbage. The largest valid registration takes about a tenth of it. */
const CPU_MS_MAX = 20_000;
const BROKER = { brokerName: 'other', brokerAddr: '127.0.0.1:1', clusterName: 'C', haServerAddr: '127.0.0.1:2', brokerId: '0' };
const SET = { brokerName: 'other', masterBrokerId: '1', masterEpoch: '1' };
const HEARTBEAT =
  '{"clientID":"c","consumerDataSet":[{"groupName":"G","subscriptionDataSet":[{"topic":"TBW102","subString":"a","tagsSet":["a"]}]}]}';
const SQL_CHECK = '{"subscriptionData":{"topic":"T","expressionType":"SQL92","subString":"a=1"}}';

type Fields = Readonly<Record<string, string>>;
type Body = (inflation: Inflation) => Buffer;

const inflated =
  (valid: string): Body =>
  (inflation) =>
    inflation.json(valid);
const golden = (name: string) => inflated(goldenBytes('5.5.0', `bodies/${name}.json`).toString());

const REQUESTS: readonly (readonly [ServerName, Command, Body, Fields?])[] = [
  ['broker', protocol.HeartBeat, inflated(HEARTBEAT)],
  ['broker', protocol.CheckClientConfig, inflated(SQL_CHECK)],
  ['broker', protocol.LockBatchMq, golden('lock-batch-request')],
  ['broker', protocol.UnlockBatchMq, golden('unlock-batch')],
  ['broker', protocol.QueryAssignment, golden('query-assignment-request')],
  ['broker', protocol.SetMessageRequestMode, golden('set-message-request-mode')],
  ['broker', protocol.BatchAckMessage, golden('batch-ack')],
  ['broker', protocol.UpdateAndCreateTopicList, golden('create-topic-list')],
  ['broker', protocol.UpdateAndCreateSubscriptiongroup, golden('subscription-group')],
  ['broker', protocol.UpdateAndCreateSubscriptiongroupList, golden('subscription-group-list')],
  ['broker', protocol.AuthCreateUser, golden('user-info'), { username: 'ada' }],
  ['broker', protocol.AuthCreateAcl, golden('acl-info'), { subject: 'User:ada' }],
  ['broker', protocol.UpdateBrokerConfig, (inflation) => inflation.settings()],
  ['broker', protocol.Bundle, inflated('[310,"a","b"]')],
  ['namesrv', protocol.RegisterBroker, golden('register-broker'), BROKER],
  ['namesrv', protocol.RegisterBroker, (inflation) => inflation.compressedRegistration(), { ...BROKER, compressed: 'true' }],
  ['namesrv', protocol.QueryDataVersion, golden('data-version'), BROKER],
  ['namesrv', protocol.RegisterTopicInNamesrv, golden('topic-route'), { topic: 'T' }],
  ['namesrv', protocol.UpdateNamesrvConfig, (inflation) => inflation.settings()],
  ['controller', protocol.ControllerAlterSyncStateSet, golden('sync-state-set'), SET],
  ['controller', protocol.ControllerGetSyncStateData, golden('broker-name-list')],
];

function frameOf(code: number, body: Buffer | undefined, fields: Fields = {}): Frame {
  const ext = new Map(Object.entries(fields));
  return { code, language: 'JAVA', version: 479, opaque: 1, flag: 0, remark: undefined, serialization: 'JSON', ext, body };
}

const responseTo = ({ opaque }: Pick<Frame, 'opaque'>, code: number, body: Buffer | undefined): Frame => ({
  ...frameOf(code, body),
  opaque,
  flag: FrameFlag.RESPONSE,
});

/** Skips the notices of the server. @returns undefined if the server closes the connection instead */
async function receive(peer: ScriptedPeer): Promise<Frame | undefined> {
  for (;;) {
    const frame = await peer.receive().catch(() => undefined);
    if (frame === undefined || (frame.flag & FrameFlag.ONEWAY) === 0) return frame;
  }
}

export function inflatedFrames(): void {
  const inflation = new Inflation(new SeededRandom(seed));
  let servers: CappedServers;
  let nameServer: ScriptedServer;
  /** What the scripted name server answers to the next registrations of the broker. */
  const registrationAnswers: Buffer[] = [];

  async function acceptBrokers(): Promise<never> {
    for (;;) void answerRegistrations(await nameServer.accept());
  }

  async function answerRegistrations(peer: ScriptedPeer): Promise<void> {
    for (let frame = await receive(peer); frame !== undefined; frame = await receive(peer)) {
      const isRegistration = frame.code === protocol.RegisterBroker.code;
      // Before it registers, the broker asks whether its name is taken.
      const body = isRegistration ? registrationAnswers.shift() : Buffer.from('{}');
      await peer.send(...encodeFrame(responseTo(frame, 0, body)));
    }
  }

  async function connected<T>(server: ServerName, work: (peer: ScriptedPeer) => Promise<T>): Promise<T> {
    const peer = await ScriptedPeer.connect(servers.ports[server]);
    return work(peer).finally(() => peer.close());
  }

  const ask = (server: ServerName, ...frames: Frame[]) =>
    connected(server, async (peer) => {
      for (const frame of frames) await peer.send(...encodeFrame(frame));
      return receive(peer);
    });

  async function expectToSurvive(work: () => Promise<unknown>): Promise<void> {
    const beforeMs = await servers.cpuMs();
    await work();
    expect((await servers.cpuMs()) - beforeMs).toBeLessThan(CPU_MS_MAX);
  }

  function search(title: string, work: () => Promise<unknown>): void {
    const run = async () => {
      for (let round = 0; round < sizes.inflatedFrames; round += 1) await expectToSurvive(work);
    };
    it(title, run, SEARCH_TIMEOUT_MS);
  }

  beforeAll(async () => {
    nameServer = await ScriptedServer.listen();
    void acceptBrokers();
    servers = await CappedServers.start(nameServer.port);
  });
  afterAll(async () => {
    await servers.stop();
    await nameServer.close();
  });

  it('accept a registration that fills the largest frame with topics', async () => {
    const topic = (name: string) =>
      `"${name}":{"attributes":{},"order":false,"perm":6,"readQueueNums":8,"topicFilterType":"SINGLE_TAG","topicName":"${name}","topicSysFlag":0,"writeQueueNums":8},`;
    const body = Buffer.from(`{"topicConfigSerializeWrapper":{"topicConfigTable":{${filled(topic, BODY_SIZE_MAX - 512)}}}}`);
    // The name server forgets a broker when its connection closes.
    const register = async (broker: ScriptedPeer) => {
      await broker.send(...encodeFrame(frameOf(protocol.RegisterBroker.code, body, BROKER)));
      expect(await receive(broker)).toMatchObject({ code: 0 });
      expect(await ask('namesrv', frameOf(protocol.GetRouteinfoByTopic.code, undefined, { topic: '100000' }))).toMatchObject({ code: 0 });
    };
    await expectToSurvive(() => connected('namesrv', register));
  });

  it('refuse a heartbeat with a flat list of empty objects, and name the reason', async () => {
    const body = Buffer.from(`{"x":[${filled(() => '{},', 4_000_000)}]}`);
    const response = await ask('broker', frameOf(protocol.HeartBeat.code, body));
    expect(response?.remark).toContain('too many values');
  });

  it.each(['broker', 'namesrv', 'controller'] as const)(
    'ignore the results of a bundle that the %s has not sent, and close the connection if they are too large',
    async (server) => {
      const askAfterBrackets = (depth: number) => {
        const results = responseTo({ opaque: 0 }, protocol.Bundle.code, Buffer.from('['.repeat(depth) + ']'.repeat(depth)));
        return ask(server, results, frameOf(-1, undefined));
      };
      await expectToSurvive(async () => expect(await askAfterBrackets(500_000)).toBeDefined());
      await expectToSurvive(async () => expect(await askAfterBrackets(8_000_000)).toBeUndefined());
    },
  );

  for (const [server, command, body, fields] of REQUESTS)
    search(`survive ${command.name} ${fields?.compressed === undefined ? '' : 'with compression '}at the ${server}`, () =>
      ask(server, frameOf(command.code, body(inflation), fields)),
    );

  for (const [name, code, body] of [
    ['status', 0, golden('consumer-status-shared')],
    ['results', protocol.Bundle.code, inflated('[[1,0,"a"]]')],
  ] as const)
    search(`survive the ${name} with which a consumer responds to the broker`, () =>
      connected('broker', async (consumer) => {
        await consumer.send(...encodeFrame(frameOf(protocol.HeartBeat.code, Buffer.from(HEARTBEAT))));
        await receive(consumer);
        const asked = ask('broker', frameOf(protocol.InvokeBrokerToGetConsumerStatus.code, undefined, { topic: 'TBW102', group: 'G' }));
        const request = (await receive(consumer)) as Frame;
        await consumer.send(...encodeFrame(responseTo(request, code, body(inflation))), ...encodeFrame(responseTo(request, 1, undefined)));
        await asked;
      }),
    );

  search('survive the response of a name server to a registration', async () => {
    registrationAnswers.push(golden('kv-table')(inflation));
    const topic = {
      defaultTopic: 'TBW102',
      readQueueNums: '1',
      writeQueueNums: '1',
      perm: '6',
      topicFilterType: 'SINGLE_TAG',
      order: 'false',
    };
    // The broker registers after each change of a topic, and responds when it has read the result.
    for (let at = 0; registrationAnswers.length > 0; at += 1) {
      const change = frameOf(protocol.UpdateAndCreateTopic.code, undefined, { ...topic, topic: 'T', readQueueNums: String(1 + (at % 2)) });
      expect(await ask('broker', change)).toMatchObject({ code: 0 });
    }
  });
}
