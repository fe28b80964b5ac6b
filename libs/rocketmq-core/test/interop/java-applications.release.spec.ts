import { apacheVersions, compiledClasses } from '../kit/java-artifacts.js';
import { javaRun } from '../kit/java-cluster.js';
import { type Cluster, servers } from './clusters.js';
import { createTopic, OurClient } from './our-clients.js';

const clients = apacheVersions.oldClients;
const exchangeTopic = (version: string): string => `exchange-${version.replaceAll('.', '-')}`;
const starter = 'spring-boot-starter';
const starterVersion = apacheVersions.spring;

describe.each(servers)('$title with Java applications', (server) => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await server.start({ conf: { transactionTimeOut: 1000, transactionCheckInterval: 1000 } });
    // Java clients look for a topic that is missing at their start only after half a minute.
    const topics = [...clients.map(exchangeTopic), 'shop-orders', 'shop-payments', 'shop-questions', 'scraped'];
    await Promise.all(topics.map((topic) => createTopic(cluster.nameServers, topic)));
  }, 240_000);

  afterAll(() => cluster.stop(), 240_000);

  it.each(clients)(
    'takes and delivers messages of the client %s',
    async (version) => {
      const { code, lines } = await javaRun({
        kind: 'client',
        version,
        mainClass: 'Exchange',
        classes: [compiledClasses('exchange', 'client', version)],
        args: [exchangeTopic(version)],
        nameServers: cluster.nameServers,
      });
      expect(lines).toEqual(expect.arrayContaining(['sent 100', 'received 100 as sent']));
      expect(code).toBe(0);
    },
    240_000,
  );

  // Maven Central does not have the exporter itself. test/broker/exporter-figures.spec.ts has the forms in which it parses the figures.
  it('answers the calls of rocketmq-exporter', async () => {
    const client = await OurClient.start({ namesrvAddr: cluster.nameServers });
    try {
      const producer = client.instance.producer({ group: 'scraped', sendMsgTimeoutMs: 60_000 });
      await producer.start();
      await producer.send({ topic: 'scraped', body: 'x' }, { shardingKey: 'one attempt' });
      const { received } = await client.consumer({ group: 'scraped', topic: 'scraped', refuse: (message) => message.reconsumeTimes === 0 });
      await client.until('the retry', () => received.length >= 2);
      const { code, lines } = await javaRun({
        kind: 'tools',
        version: '4.9.8',
        mainClass: 'Scrape',
        classes: [compiledClasses('scrape', 'tools', '4.9.8')],
        args: ['scraped'],
        nameServers: cluster.nameServers,
      });
      const rates = [
        'BROKER_PUT_NUMS',
        'BROKER_GET_NUMS',
        'TOPIC_PUT_NUMS',
        'TOPIC_PUT_SIZE',
        'GROUP_GET_NUMS',
        'GROUP_GET_SIZE',
        'SNDBCK_PUT_NUMS',
      ];
      const found = ['listed', 'producers', 'figures', 'member', ...rates].map((name) => `${name} true`);
      expect(lines).toEqual(expect.arrayContaining([...found, 'stored 1', 'oldest FOUND']));
      expect(code).toBe(0);
    } finally {
      await client.stop();
    }
  }, 240_000);

  it('serves a Spring Boot application with the starter of rocketmq-spring', async () => {
    const { code, lines } = await javaRun({
      kind: starter,
      version: starterVersion,
      mainClass: 'shop.Shop',
      classes: [compiledClasses('shop', starter, starterVersion)],
      args: [
        `--rocketmq.name-server=${cluster.nameServers}`,
        '--rocketmq.producer.group=shop',
        '--spring.main.banner-mode=off',
        `--shop.commits-all=${server.isOurs}`,
      ],
      nameServers: cluster.nameServers,
    });
    const expected = [
      'sent SEND_OK',
      'order {"tea":2} at attempt 1',
      'order two teas at attempt 2',
      ...['transaction COMMIT_MESSAGE', 'transaction ROLLBACK_MESSAGE', 'transaction UNKNOW'],
      ...['paid after COMMIT', 'paid after UNKNOWN'],
      'answer price of tea: 3',
    ];
    expect(lines.filter((line) => expected.includes(line) || line.startsWith('paid')).sort()).toEqual(expected.sort());
    expect(code).toBe(0);
  }, 240_000);
});
