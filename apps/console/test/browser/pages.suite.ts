import type { Browser } from 'playwright-core';
import type { Cluster, ClusterKind } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { isLong } from '../../../../libs/rocketmq-core/test/kit/sizes.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { type RunningConsole, startConsole } from '../../src/index.js';
import { apacheConf, conf, credentials } from './broker-settings.js';
import { numbered, Traffic } from './traffic.js';
import { expectSoon, Viewer, webRoot } from './viewer.js';

const confirmation = 'Type the name to confirm';

/** As typed into a time field of the viewer, whose zone is UTC+8. */
const localTime = (ms: number) => new Date(ms + 8 * 3_600_000).toISOString().slice(0, 16);
const twoMinutesMs = 120_000;

/** Uses every page of the console on one cluster. */
export function pagesSuite(server: ClusterKind): void {
  let browser: Browser;
  let cluster: Cluster;
  let traffic: Traffic;
  let running: RunningConsole;
  let viewer: Viewer;

  const screenshot = (name: string) => viewer.screenshot(`${server.isOurs ? 'bundled' : 'apache'}/${name}`);
  const startTraffic = (instanceName: string) =>
    new Traffic({ namesrvAddr: cluster.nameServers, credentials, instanceName, enableMsgTrace: true }).start();

  async function logIn(username = credentials.accessKey, password = credentials.secretKey) {
    await viewer.page.getByRole('heading', { name: 'Log in' }).waitFor();
    await viewer.fill({ Username: username, Password: password });
    await viewer.click('Log in');
  }

  async function search(fields: Record<string, string>) {
    await viewer.click('Clear', viewer.page.getByRole('search'));
    await viewer.fill(fields);
    await viewer.click('Search');
  }

  beforeAll(async () => {
    [browser, cluster] = await Promise.all([launchBrowser(), server.start({ conf: server.isOurs ? conf : apacheConf })]);
    traffic = await startTraffic('shop');
    running = await startConsole({ connection: { namesrvAddr: cluster.nameServers, mqClientApiTimeoutMs: 30_000 }, port: 0, webRoot });
    for (const topic of ['orders', 'comments', 'stock', 'payments', 'reminders']) await traffic.createTopic(topic);
    viewer = await Viewer.start(browser, running.url);
    await viewer.open('overview');
    await logIn();
    await viewer.sees('Log out operator');
  });
  afterEach(() => expect(viewer.errors.splice(0)).toEqual([]));
  // Separate hooks, so that a failed start still stops the servers.
  afterAll(() => browser.close());
  afterAll(() => running.close());
  afterAll(() => traffic.client.shutdown());
  afterAll(() => cluster.stop());

  it('creates a topic, sends to it, changes and deletes it', async () => {
    const config = () => traffic.admin.topics.config('invoices', cluster.brokerAddress);
    await viewer.open('topics');
    await viewer.rows('Topics', /^ordersNormal0010/).waitFor();
    await screenshot('topics');
    await viewer.click('Create topic');
    await viewer.fill({ Name: '<b>invoices</b>' });
    await viewer.click('Create');
    await viewer.sees('The input is not valid');
    await viewer.submit({ Name: 'invoices', 'Write queues': '1' });

    await viewer.click('Send message');
    await viewer.click('Add property');
    await viewer.submit({ Body: '发票', Tag: 'issued', Keys: 'a b', Name: 'tenant', Value: 'acme' });
    await viewer.seesColumn('Queues', 'Messages', ['1']);
    const sent = (await traffic.admin.messages.browse('invoices')).items[0]!;
    expect([sent.body.toString(), sent.tags, sent.keys, sent.properties.get('tenant')]).toEqual(['发票', 'issued', ['a', 'b'], 'acme']);

    await viewer.click('Edit');
    await viewer.choose('Read only');
    await viewer.fill({ 'Write queues': '2', 'Read queues': '1' });
    await viewer.sees('Consumers will read only 1 of the 2 queues');
    await viewer.submit({ 'Write queues': '2', 'Read queues': '3' });
    await viewer.seesColumn('Brokers', 'Permission', ['Read only']);
    expect(await config()).toMatchObject({ writeQueueNums: 2, readQueueNums: 3, perm: 4 });

    await viewer.click('Delete');
    await viewer.sees('all its stored messages (1) will be deleted');
    await viewer.fill({ [confirmation]: 'invoice' });
    await viewer.click('Delete', viewer.dialog);
    await viewer.sees('The name does not match');
    await screenshot('delete-topic');
    expect(await config()).toBeDefined();
    await viewer.submit({ [confirmation]: 'invoices' });
    expect(await config()).toBeUndefined();
  });

  it('shows the settings of a broker without their secrets, and changes one', async () => {
    await viewer.open('settings?search=auth');
    await viewer.rows('Configuration', /^authenticationEnabledtrue/).waitFor();
    expect(await viewer.page.content()).not.toContain(credentials.secretKey);
    await screenshot('settings');
    await viewer.fill({ Search: 'shortPollingTimeMills' });
    await viewer.click('Edit', viewer.rows('Configuration', 'shortPollingTimeMills'));
    await viewer.submit({ Value: '1234' });
    await viewer.seesColumn('Configuration', 'Value', ['1234']);
    await viewer.choose('Runtime status');
    await viewer.fill({ Search: 'bootTime' });
    await viewer.seesColumn('Runtime status', 'Name', ['bootTimestamp']);
  });

  it('leads from the overview to the reason of a failure in two clicks, and to its resend in a third', async () => {
    const resent: string[] = [];
    await traffic.createTopic('parcels');
    await traffic.consume('courier', { parcels: '*' }, ({ keys: [key = ''], properties }) => {
      if (properties.has('redrivenFrom')) return void resent.push(key);
      return key === 'late'
        ? { retry: true, delayLevel: 18, reason: 'depot closed' }
        : { deadLetter: true, reason: `no address for ${key}` };
    });
    await expectSoon(async () => (await traffic.admin.topics.route('%RETRY%courier')) !== undefined, true);
    await traffic.send('parcels', ['late', ...numbered('parcel', 4)]);
    await viewer.open('overview');
    await viewer.seesColumn('Failing groups', 'Retrying', ['1']);

    await viewer.click('4', viewer.rows('Failing groups'));
    await viewer.sees('4 × no address for *');
    await viewer.rows('Dead letters').getByText('no address for parcel-2').click();
    await viewer.dialog.getByRole('alert').getByText('no address for parcel-2').waitFor();
    await screenshot('dead-letter');
    await viewer.click('Resend', viewer.dialog);
    await viewer.dialog.getByText('Resent', { exact: true }).waitFor();

    await viewer.click('Close');
    for (const key of ['parcel-0', 'parcel-1']) await viewer.rows('Dead letters', key).getByRole('checkbox').check();
    await viewer.click('Dismiss', viewer.page.getByRole('group', { name: '2 selected' }));
    await viewer.seesColumn('Dead letters', 'Keys', ['parcel-3']);
    await viewer.click('Resend all');
    await viewer.submit();
    await viewer.sees('There are no dead letters in this state');
    await expectSoon(() => Promise.resolve(resent), ['parcel-2', 'parcel-3']);

    await viewer.open('groups?group=courier');
    await viewer.rows('Retrying messages', /parcelslatedepot closedNo. 2\d{4}-/).waitFor();
    await screenshot('retries');
    await viewer.fill({ 'Find by ID or key': 'parcel-0' });
    await viewer.page.keyboard.press('Enter');
    await viewer.seesColumn('Messages', 'Topic', ['Dead lettercourier', 'parcels']);
  });

  // The project `interop` shows on each change that the admin client behind these pages works with Apache.
  if (server.isOurs || isLong) {
    it('finds messages, and shows their producers, consumers and trace', async () => {
      const keys = numbered('order', 60);
      const ids = await traffic.send('orders', keys, { tags: 'placed' });
      await traffic.send('orders', ['refund'], { tags: 'refunded' });
      await traffic.consume('shipping', { orders: '*' });
      await viewer.open('topics?topic=orders');
      await viewer.rows('Producers', 'checkout').first().waitFor();
      await screenshot('topic');
      await viewer.click('Browse');
      await viewer.seesColumn('Messages', 'Keys', ['refund', ...keys.toReversed().slice(0, 49)]);
      await screenshot('messages');
      await viewer.click('Load older');
      await viewer.sees('61 shown');

      const [past, future] = [localTime(Date.now() - 10 * twoMinutesMs), localTime(Date.now() + twoMinutesMs)];
      const searches: [Record<string, string>, string][] = [
        [{ Key: 'order-7' }, 'order-7'],
        [{ Tag: 'refunded', From: past, Until: future }, 'refund'],
        [{ 'Body contains': 'order-42' }, 'order-42'],
        [{ 'Message ID': ids[3]! }, 'order-3'],
      ];
      await search({ From: future });
      await viewer.sees('Nothing matches');
      for (const [fields, key] of searches) {
        await search(fields);
        await viewer.seesColumn('Messages', 'Keys', [key]);
      }

      await traffic.hasLag('shipping', 'orders', 0);
      await expectSoon(async () => (await traffic.admin.traces.ofMessage(ids[3]!)).length >= 3, true);
      await viewer.rows('Messages').getByRole('link').click();
      await viewer.page.reload();
      await viewer.sees('orders / broker-a / 0, offset 3');
      expect(await viewer.dialog.getByLabel('Body').textContent()).toBe('{\n  "id": "order-3"\n}');
      await viewer.rows('Consumption', /shipping.*Consumed/).waitFor();
      await viewer.rows('Trace', /Sent.*checkout/).waitFor();
      await viewer.rows('Trace', /Consumed.*shipping/).waitFor();
      await screenshot('message');
      await viewer.click('Send again');
      await viewer.click('Send');
      await expectSoon(async () => (await traffic.admin.messages.browse('orders', { key: 'order-3', tag: 'placed' })).items.length, 2);
    });

    it('keeps markup, formulas and binary bodies inert', async () => {
      const markup = '<img/src=x><script>document.title=1</script><a/href=javascript:1>x</a>';
      const binary = Buffer.alloc(200_000, 'b6a9b5a5', 'hex');
      await traffic.send('comments', [markup], { body: markup, tags: markup, properties: { [markup]: markup } });
      await traffic.send('comments', ['formula'], { body: '=1+1' });
      await traffic.send('comments', ['binary'], { body: binary });
      await viewer.open('messages?topic=comments');
      await viewer.seesColumn('Messages', 'Keys', ['binary', 'formula', markup]);
      expect(String(await viewer.download('Export CSV'))).toContain("'=1+1");

      await viewer.rows('Messages', markup).getByRole('link').click();
      // The body, the key, the tag, and the name and the value of the header.
      await expectSoon(() => viewer.dialog.getByText(markup, { exact: true }).count(), 5);
      expect(await viewer.page.locator('body script, [src=x], [href^=javascript]').count()).toBe(0);
      await viewer.choose('Bytes');
      await viewer.sees('3c 69 6d 67');
      await viewer.click('Close');

      await viewer.rows('Messages', 'binary').getByRole('link').click();
      await viewer.sees('Only the first 64 KiB are shown');
      await viewer.choose('GBK');
      await viewer.sees('订单订单');
      expect((await viewer.download('Download')).equals(binary)).toBe(true);

      await viewer.open(`topics?topic=${encodeURIComponent(markup)}`);
      await expectSoon(() => viewer.page.getByRole('heading', { level: 1 }).textContent(), markup);
    });

    it('shows the lag of a group, resets it after a preview, pauses and deletes the group', async () => {
      await traffic.send('stock', numbered('old', 3));
      const consumer = await traffic.consume('warehouse', { stock: '*' });
      await traffic.hasLag('warehouse', 'stock', 0);
      await consumer.shutdown();
      await traffic.send('stock', numbered('new', 5));
      await viewer.open('groups');
      await viewer.rows('Groups', /warehouse500Offline/).waitFor();
      await screenshot('groups');
      await viewer.click('warehouse');

      await viewer.click('Reset offsets');
      await viewer.choose('The latest offset');
      await viewer.sees('Messages to skip without consuming: 5');
      await viewer.choose('A point in time');
      await viewer.fill({ Time: localTime(Date.now() - 10 * twoMinutesMs) });
      await viewer.sees('Messages to consume again: 3');
      await screenshot('reset');
      await traffic.hasLag('warehouse', 'stock', 5);
      await viewer.submit();
      await traffic.hasLag('warehouse', 'stock', 8);

      const config = async () => (await traffic.admin.groups.configs(cluster.brokerAddress)).get('warehouse');
      await viewer.click('Edit');
      await viewer.choose('Deliver messages to this group');
      await viewer.submit({ 'Max retries': '3' });
      await viewer.sees('Delivery to this group is paused');
      expect(await config()).toMatchObject({ consumeEnable: false, retryMaxTimes: 3 });

      await viewer.click('Delete');
      await viewer.sees('Messages in stock that warehouse has not consumed: 8').then(() => viewer.choose(/^Force the deletion/));
      await viewer.submit({ [confirmation]: 'warehouse' });
      expect(await config()).toBeUndefined();
    });

    it('shows a group that shares messages, with its retries', async () => {
      const topic = 'jobs';
      await traffic.createTopic(topic);
      await traffic.send(topic, numbered('job', 3));
      const consumer = traffic.client.simpleConsumer({
        group: 'render',
        subscriptions: new Map([[topic, '*']]),
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        invisibleTimeMs: 600_000,
      });
      await consumer.start();
      const [failed] = await consumer.receive({ maxMessages: 1 });
      await consumer.changeInvisibleTime(failed!, 0);
      await traffic.hasLag('render', '%RETRY%render_jobs', 1);
      await viewer.open('groups?group=render');
      await viewer.seesColumn('Queues', 'Topic', ['%RETRY%render_jobs', topic]);
      await viewer.seesColumn('Queues', 'Lag', ['1', '2']);
      await viewer.seesColumn('Queues', 'Member', ['All members', 'All members']);
      await screenshot('group-sharing');
      await consumer.shutdown();
    });

    it('marks members that contradict each other', async () => {
      const other = await startTraffic('other');
      try {
        await traffic.consume('audit', { stock: 'added' });
        await other.consume('audit', { stock: 'removed' });
        await viewer.open('groups?group=audit');
        await viewer.sees('Group members have inconsistent subscriptions to stock');
        await viewer.rows('Subscriptions', /added.*shop.*Inconsistent/).waitFor();
        await viewer.rows('Subscriptions', /removed.*other.*Inconsistent/).waitFor();
        expect(await viewer.rows('Members').count()).toBe(2);
        await screenshot('group');
      } finally {
        await other.client.shutdown();
      }
    });

    it('explains dead letters, resends some of them, and stops a slow resend', async () => {
      const resent: string[] = [];
      let isRepaired = false;
      await traffic.send('payments', [...numbered('declined', 120), ...numbered('timeout', 2)]);
      await traffic.consume('billing', { payments: '*' }, ({ keys }) => {
        if (!isRepaired) return { deadLetter: true, reason: `card ${keys[0]!.split('-')[0]}` };
        resent.push(keys[0]!);
        return undefined;
      });
      await traffic.hasDeadLetters('billing', 122);
      isRepaired = true;
      await viewer.open('dead-letters');
      await viewer.rows('Groups', /^billing122122/).waitFor();
      await viewer.click('billing');
      await viewer.sees('× card declined');
      await search({ Reason: 'timeout' });
      await viewer.seesColumn('Dead letters', 'Reason', ['card timeout', 'card timeout']);

      await viewer.click('Resend matching');
      for (const start of [/^All groups that/, /^Allow messages that/, /^Dry run/]) await viewer.choose(start);
      await viewer.submit();
      await viewer.sees(/Done.*2 would be resent/);
      await viewer.click('Resend matching');
      await viewer.submit();
      await viewer.sees(/Done[^D]*2 resent/);
      await viewer.seesColumn('Dead letters', 'Reason', []);
      await viewer.choose('All');
      await viewer.click('Resend again', viewer.rows('Dead letters', 'timeout-1'));
      await viewer.submit();
      await viewer.sees(/Done[^D]*1 resent/);
      await expectSoon(() => Promise.resolve(resent.toSorted()), ['timeout-0', 'timeout-1', 'timeout-1']);

      await viewer.click('Clear');
      await viewer.click('Resend all');
      await viewer.submit({ 'Messages per second': '1' });
      await viewer.sees(/^[1-9]\d? of 120 read/);
      await screenshot('dead-letters');
      await viewer.click('Stop');
      await viewer.sees('Stopped');
      const [count] = await traffic.client.deadLetters().list(['billing']);
      expect(count!.pending).toBeGreaterThan(0);
      expect(count!.pending).toBeLessThan(120);
    });

    it('lists delayed messages and open transactions, and resumes the checks of a transaction', async () => {
      let decision: 'unknown' | 'commit' = 'unknown';
      const listener = { executeLocalTransaction: () => decision, checkLocalTransaction: () => decision };
      const producer = traffic.client.transactionProducer({
        group: 'ledger',
        listeners: { listener },
        topics: ['reminders'],
        sendMsgTimeoutMs: 30_000,
      });
      await producer.start();
      await producer.sendInTransaction({ topic: 'reminders', keys: 'undecided', body: 'half' }, undefined);
      await expectSoon(async () => (await traffic.admin.transactions.givenUp()).items.length, 1);
      // Apache counts checks during the immunity time as well.
      if (!server.isOurs) await traffic.admin.cluster.updateBrokerConfig(cluster.brokerAddress, { transactionCheckMax: '100000' });
      const properties = { CHECK_IMMUNITY_TIME_IN_SECONDS: '3600' };
      await producer.sendInTransaction({ topic: 'reminders', keys: 'unchecked', body: 'half', properties }, undefined);
      await traffic.send('reminders', ['in-two-hours'], { delayTimeLevel: 18 });
      await viewer.open('messages?topic=reminders');
      await viewer.click('Send message');
      await viewer.submit({ Body: 'wake up', Keys: 'in-one-hour', Delay: '60m' });

      await viewer.open('waiting');
      await viewer.rows('Delayed messages', 'in-two-hours').waitFor();
      await viewer.rows('Delayed messages', /in-one-hour.*(5\d|60) min/).waitFor();
      await viewer
        .rows('Open transactions', /unchecked.*ledger.*Open/)
        .first()
        .waitFor();
      await screenshot('waiting');
      await viewer.rows('Delayed messages', 'in-one-hour').getByRole('link').first().click();
      await viewer.dialog.getByText('wake up').waitFor();

      decision = 'commit';
      await viewer.click('Close');
      await viewer.click('Check again');
      await viewer.submit();
      await viewer.open('messages?topic=reminders');
      await viewer.choose('Live');
      await viewer.rows('Messages', 'undecided').first().waitFor();
    });

    it('shows a group that shares messages as failing while its retry pauses', async () => {
      await traffic.pauseSharedRetry('ocr', 'scans');
      await viewer.open('overview');
      await viewer.click(server.isOurs ? '1' : '?', viewer.rows('Failing groups', 'ocr'));
      await viewer.sees(server.isOurs ? 'No. 3' : 'messages may still be failing');
      await screenshot('shared-retries');
    });

    it('manages users and permissions, and shows each user only what the cluster allows', async () => {
      const row = viewer.rows('Users', 'reporter');
      await viewer.open('users');
      await viewer.click('Create user');
      await viewer.submit({ Username: 'reporter', Password: 'secret-of-the-reporter' });
      await viewer.click('Set permission', row);
      await viewer.choose('Sub');
      await viewer.submit({ Resource: 'Topic:orders' });
      await viewer.rows('Permissions', /reporterTopic:ordersSub.*Allow/).waitFor();
      await screenshot('users');

      await viewer.click('Log out operator');
      await logIn('reporter', 'wrong');
      await viewer.sees('The username or password is incorrect');
      await screenshot('login');
      await logIn('reporter', 'secret-of-the-reporter');
      await viewer.sees('This user does not have permission');
      expect(await viewer.rows('Users').count()).toBe(0);
      await viewer.open('overview');
      await viewer.sees('you need the Get permission on Cluster:');
      await viewer.seesColumn('Brokers', 'State', ['Up']);
      await screenshot('refusal');
      await Promise.all([viewer.page.waitForResponse(/api\/permissions$/), viewer.open('topics')]);
      await screenshot('forbidden-actions');
      await expectSoon(() => viewer.page.getByRole('button', { name: 'Create topic' }).count(), server.isOurs ? 0 : 1);
      await viewer.page.context().clearCookies();
      await viewer.open('groups');
      await logIn();
      await viewer.open('users');

      await viewer.click('Remove');
      await viewer.submit();
      await viewer.sees('No permissions are set');
      await viewer.click('Edit', row);
      await viewer.choose('Disabled');
      await viewer.submit();
      await row.getByText('Disabled').waitFor();
      await viewer.click('Delete', row);
      await viewer.submit({ [confirmation]: 'reporter' });
      await viewer.seesColumn('Users', 'Username', ['operator']);
    });
  }

  it('shows the broker in both languages, and notices when it goes away', async () => {
    await viewer.open('overview');
    await viewer
      .rows('Brokers', /broker-aUp\d+%Master/)
      .getByText(server.isOurs ? 'rocketmq-' : 'V5_5_1')
      .waitFor();
    await viewer.page.getByRole('img', { name: /Messages in per second: \d/ }).waitFor();
    await screenshot('overview');
    await viewer.click('中文');
    await viewer.seesColumn('Broker', '角色', ['主节点']);
    await viewer.click('English');

    await traffic.client.shutdown();
    await cluster.killBroker();
    await viewer.seesColumn('Brokers', 'State', ['Down']);
    await viewer.sees('Check that the broker is running');
    await screenshot('broker-down');
  });
}
