import 'reflect-metadata';
import { delimiter, join } from 'node:path';
import { Injectable } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { RocketMQContext, RocketMQListener, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import { Ctx } from '@nestjs/microservices';
import { ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { apacheClassPath, compiledClasses } from '../../../rocketmq-core/test/kit/java-artifacts.js';
import { JavaDriver } from '../../../rocketmq-core/test/kit/java-driver.js';
import { TestAuthority } from '../../../rocketmq-core/testing/certificates.js';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { root, secured } from '../kit/bed.js';
import { buildServers, Program, quickJvm, startBrokerProgram } from '../kit/programs.js';
import { ifLong } from '../../../rocketmq-core/test/kit/sizes.js';

const app = { username: 'app', password: 'secret of app' };

@Injectable()
class Mixed {
  readonly received: string[] = [];

  @RocketMQListener({ topic: 'mixed', group: 'nest', selector: { tag: 'T' }, consumeFrom: 'first' })
  note(@Ctx() context: RocketMQContext): void {
    const message = context.getMessage();
    this.received.push(`${message.messageId} ${message.tags} ${message.keys.join()} ${message.properties.get('colour')}`);
  }
}

/** `endpoints` begins with that of the master, whose process the last test kills. */
const sdks = {
  // With the certificate that the gateway makes, and a list of endpoints.
  Java: (endpoints: string[], home: string) => {
    const classPath = [compiledClasses('grpc', 'client-java', '5.2.2'), apacheClassPath('client-java', '5.2.2')].join(delimiter);
    return new Program('java', [...quickJvm(home), '-cp', classPath, 'AtGateway', endpoints.join(';'), app.username, app.password]);
  },
  // It verifies the certificate, and takes one endpoint: that of a slave.
  Node: ([, slave = '']: string[], _: string, { cert }: TestAuthority) =>
    new Program(
      process.execPath,
      [join(import.meta.dirname, 'node-sdk.mjs'), slave.replace('127.0.0.1', 'localhost'), app.username, app.password],
      { NODE_EXTRA_CA_CERTS: cert },
    ),
};

beforeAll(buildServers);

describe.each(['Node', ...ifLong('Java')] as const)('Apache’s SDK for %s, with a user and TLS at a replica set', (language) => {
  const home = temporaryFolder('sdk');
  const authority = new TestAuthority();
  const controller = {
    enableControllerInNamesrv: true,
    controllerDLegerPeers: 'n0-127.0.0.1:0',
    controllerStorePath: join(home.folder, 'controller'),
  };
  const namesrv = new NameServer({ config: { listenPort: 0, ...controller } });
  const replicas: Awaited<ReturnType<typeof startBrokerProgram>>[] = [];
  let remoting: ClientInstance;
  let nest: TestingModule | undefined;
  let driver: JavaDriver | undefined;
  let sdk: Program;

  async function startReplica(index: number) {
    const { cert, key } = authority.issue('DNS:localhost');
    const replica = await startBrokerProgram({
      ...secured,
      ...(language === 'Node' && { 'tls.server.certPath': cert, 'tls.server.keyPath': key }),
      innerClientAuthenticationCredentials: JSON.stringify(root),
      listenPort: await freeListenPort(),
      storePathRootDir: join(home.folder, String(index)),
      namesrvAddr: namesrv.address,
      enableControllerMode: true,
      controllerAddr: namesrv.controllerAddress,
      // A busy machine must not cause a fail-over, but the first election waits this long too.
      controllerHeartBeatTimeoutMills: 15_000,
      slaveTimeout: 60_000,
      recallMessageEnable: true,
      transactionTimeOut: 1000,
      transactionCheckInterval: 1000,
    });
    replicas.push(replica);
    await eventually(() => (namesrv.controllerStatus()?.sets[0]?.inSync.length ?? 0) > index);
  }

  const noLag = (group: string) =>
    eventually(
      `no lag of ${group}`,
      () => remoting.admin().groups.lag(group),
      (lag) => lag === 0,
    );
  const deadLettersOf = async (group: string) => (await remoting.deadLetters().list([group]))[0];

  beforeAll(async () => {
    await namesrv.start();
    await startReplica(0);
    await Promise.all([1, 2].map(startReplica));
    remoting = new ClientInstance({ namesrvAddr: namesrv.address, credentials: root });
    const { groups, users, acls } = remoting.admin();
    const master = { address: replicas[0]?.address ?? '' };
    for (const groupName of ['simple', 'push', 'fifo']) {
      const create = () => groups.createOrUpdate({ groupName, retryMaxTimes: 1, consumeMessageOrderly: groupName === 'fifo' });
      await eventually('a master that takes changes', create, () => true);
    }
    await users.create(app, master);
    await acls.put(
      app.username,
      ['Topic:*', 'Group:*'].map((resource) => ({ resource, actions: ['Pub', 'Sub'], decision: 'Allow' })),
      master,
    );
    sdk = sdks[language](
      replicas.map(({ grpcEndpoint }) => grpcEndpoint),
      home.folder,
      authority,
    );
    await sdk.until(() => sdk.lines.includes('done'));
  }, 300_000);

  afterAll(async () => {
    await Promise.all([nest?.close(), driver?.stop(), remoting.shutdown(0)]);
    await Promise.all([sdk.kill(), ...replicas.map(({ program }) => program.kill()), namesrv.stop(0)]);
    authority.remove();
    home.remove();
  });

  it('sends every kind of message to a topic that it has not created', async () => {
    await sdk.until(() => sdk.after('kinds').length >= 5);
    expect(sdk.after('kinds').sort()).toEqual(['checked', 'committed', 'delayed', 'ordered', 'priority']);
  });

  it('filters, changes invisible times and acknowledges as a simple consumer', async () => {
    await noLag('simple');
    expect(sdk.after('simple').sort()).toEqual(['expired 1', 'expired 2', 'extended 1']);
  });

  it('gets failed messages again as a push consumer, until they are dead letters', async () => {
    await noLag('push');
    expect(sdk.after('push').sort()).toEqual(['fail-always 1', 'fail-always 2', 'fail-once 1', 'fail-once 2', 'first 1', 'last 1']);
    await eventually(async () => (await deadLettersOf('push'))?.messages === 1);
  });

  it('keeps the order over failures and a dead letter as a FIFO consumer', async () => {
    await noLag('fifo');
    expect(sdk.after('fifo')).toEqual(['first 1', 'fail-once 1', 'fail-once 2', 'fail-always 1', 'fail-always 2', 'last 1']);
    await eventually(async () => (await deadLettersOf('fifo'))?.messages === 1);
  });

  it('exchanges messages with a Nest listener and with Java’s remoting client', async () => {
    const java = (driver = await JavaDriver.start('5.5.1', namesrv.address, [
      `-DaccessKey=${app.username}`,
      `-DsecretKey=${app.password}`,
    ]));
    const imports = [RocketMQModule.forRoot({ namesrvAddr: namesrv.address, client: { credentials: root } })];
    nest = await (await Test.createTestingModule({ imports, providers: [Mixed] }).compile()).init();
    const { received } = nest.get(Mixed);
    const { messageId } = await nest
      .get(RocketMQTemplate)
      .send('mixed', {}, { tag: 'T', keys: ['nest'], properties: { colour: 'blue' }, timeoutMs: 60_000 });
    await java.producer({ name: 'p', timeoutMs: 60_000 });
    const { results } = await java.send({
      name: 'p',
      topic: 'mixed',
      prefix: 'java',
      tags: 'J',
      size: 10_000,
      properties: { colour: 'green' },
    });
    await java.consumer({ name: 'c', group: 'java', topic: 'mixed' });
    const [ofSdk, ofNest] = [`${sdk.after('id').join()} T sdk red`, `${messageId} T nest blue`];
    await sdk.until(() => sdk.after('mixed').length >= 3);
    expect(sdk.after('mixed').sort()).toEqual([ofSdk, ofNest, `${results[0]?.msgId} J java-0 green`].sort());
    await eventually(() => received.includes(ofSdk));
    await java.until('the message of the SDK', () => java.received('c').some(({ keys }) => keys === 'sdk'));
    expect(java.received('c').find(({ keys }) => keys === 'sdk')).toMatchObject({ msgId: sdk.after('id')[0], tags: 'T' });
  });

  it('goes on when the master is killed, and loses nothing', async () => {
    const bodies = Array.from({ length: 200 }, (_, at) => String(at));
    sdk.child.stdin.write(`${bodies.slice(0, 100).join('\n')}\n`);
    // A message that is on its way to the consumer during the kill would come again only after a minute.
    await sdk.until(() => new Set(sdk.after('stream')).size === 100);
    await replicas[0]?.program.kill();
    sdk.child.stdin.write(`${bodies.slice(100).join('\n')}\n`);
    await sdk.until(() => sdk.after('sent').length + sdk.after('failed').length === bodies.length);
    expect(sdk.after('failed')).toEqual([]);
    await sdk.until(() => new Set(sdk.after('stream')).size === bodies.length);
  });
});
