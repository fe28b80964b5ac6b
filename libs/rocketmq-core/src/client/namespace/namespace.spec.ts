import { allCommands, string } from '../../protocol/index.js';
import { resolveClientOptions } from '../config/client-options.js';
import { Namespace } from './namespace.js';
import { renamedHeader } from './wire-names.js';

describe('a namespace', () => {
  const dev = new Namespace('dev');

  // The right column is what Java's NamespaceUtil.wrapNamespace returns.
  it.each([
    ['orders', 'dev%orders'],
    ['%RETRY%G', '%RETRY%dev%G'],
    ['%DLQ%G', '%DLQ%dev%G'],
    ['other%orders', 'dev%other%orders'],
  ])('makes %s of the application %s of the cluster, and back', (short, full) => {
    expect([dev.add(short), dev.add(full), dev.remove(full), dev.remove(short)]).toEqual([full, full, short, short]);
    expect([dev.has(full), dev.has(short)]).toEqual([true, false]);
  });

  it.each(['', 'TBW102', 'RMQ_SYS_TRACE_TOPIC', 'rmq_sys_wheel_timer', 'CID_RMQ_SYS_x', 'TOOLS_CONSUMER'])(
    'leaves %j alone, which every namespace shares',
    (name) => expect(dev.add(name)).toBe(name),
  );

  it('is removed from both names in a POP retry topic', () => {
    const names = ['%RETRY%dev%G_dev%orders', '%RETRY%dev%G+dev%orders', 'dev%a_dev%b'];
    expect(names.map((name) => dev.removeAll(name))).toEqual(['%RETRY%G_orders', '%RETRY%G+orders', 'a_dev%b']);
  });

  it('shares only the topics for replies that belong to a cluster', () => {
    const prod = new Namespace('prod');
    prod.noteCluster('East');
    expect(['East_REPLY_TOPIC', 'PAYMENT_REPLY_TOPIC'].map((name) => prod.add(name))).toEqual([
      'East_REPLY_TOPIC',
      'prod%PAYMENT_REPLY_TOPIC',
    ]);
  });

  it.each([
    ['topic[dev%orders] not exist', 'topic[orders] not exist'],
    ['User:shop has no permission to access Topic:%DLQ%dev%G from 10.0.0.1', undefined],
    ['No default permission for group:dev%G', undefined],
  ])('leaves the texts of brokers, except for resources: %s', (text, short) => expect(dev.removeIn(text)).toBe(short ?? text));

  it.each(['a%b', 'ä', 'a b', 'x'.repeat(65)])('is not %j', (name) => {
    expect(() => resolveClientOptions({ namesrvAddr: '127.0.0.1:9876', namespace: name })).toThrow(
      expect.objectContaining({ field: 'namespace' }),
    );
  });

  it('reaches every field of a request that names a topic or a group', () => {
    const left = new Set<string>();
    for (const command of allCommands) {
      const texts = Object.keys(command.request).filter((field) => command.request[field]?.kind.write === string.write);
      const renamed = renamedHeader(command, Object.fromEntries(texts.map((field) => [field, 'x'])), () => 'y');
      for (const [field, value] of Object.entries(renamed)) if (/topic|group/i.test(field) && value === 'x') left.add(field);
    }
    // The name of a light topic is only known within its topic, and `topicFilterType` is no name.
    expect([...left].sort()).toEqual(['liteTopic', 'topicFilterType']);
  });
});

describe('the address of a cloud instance', () => {
  const settings = (options: object) => resolveClientOptions({ env: {}, ...options });
  const instance = 'MQ_INST_123_Abc.mq.example:80';

  it.each([`http://${instance}`, `http://${instance}/`, instance])('%s gives the name server and the namespace', (namesrvAddr) => {
    for (const options of [{ namesrvAddr }, { env: { NAMESRV_ADDR: namesrvAddr } }]) {
      const { nameServers, namespace } = settings(options);
      expect([nameServers, namespace?.name]).toEqual([{ kind: 'fixed', addresses: [instance] }, 'MQ_INST_123_Abc']);
    }
  });

  it('gives way to a namespace that is set', () => {
    expect(settings({ namesrvAddr: instance, namespace: 'dev' }).namespace?.name).toBe('dev');
    expect(settings({ namesrvAddr: instance, namespace: '' }).namespace).toBeUndefined();
    expect(settings({ namesrvAddr: 'http://127.0.0.1:9876' })).toMatchObject({ nameServers: { addresses: ['127.0.0.1:9876'] } });
  });
});
