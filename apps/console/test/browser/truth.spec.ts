// The console says what is the case, and changes only what it has announced.
import { jest } from '@jest/globals';
import type { Browser, BrowserContext, Locator } from 'playwright-core';
import { Broker } from 'rocketmq-core/broker';
import { NameServer } from 'rocketmq-core/namesrv';
import { freeListenPort, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { ourConf } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { type RunningConsole, startConsole } from '../../src/index.js';
import { conf, credentials } from './broker-settings.js';
import { numbered, Traffic } from './traffic.js';
import { expectSoon, Viewer, webRoot } from './viewer.js';

jest.setTimeout(240_000);

const LAPTOP = { width: 1280, height: 860 };
const PHONE = { width: 390, height: 760 };
const nameServer = new NameServer({ config: { listenPort: 0 }, files: new MemoryFileSystem() });
let browser: Browser;
let context: BrowserContext;
let broker: Broker;
let traffic: Traffic;
let running: RunningConsole;
let viewer: Viewer;

async function logIn(tab = viewer, Username = credentials.accessKey, Password = credentials.secretKey) {
  await tab.page.getByRole('heading', { name: 'Log in' }).waitFor();
  await tab.fill({ Username, Password });
  await tab.click('Log in');
  await tab.sees(`Log out ${Username}`);
}

/** Submits the open dialog, and waits for the reason why it stays open. */
async function isRefused(fields: Record<string, string>, reason: string | RegExp) {
  await viewer.fill(fields, viewer.dialog);
  await viewer.dialog.locator('[type=submit]').click();
  await viewer.dialog.filter({ hasText: reason }).waitFor();
}

async function cancel(label = 'Cancel') {
  await viewer.click(label, viewer.dialog);
  await viewer.dialog.waitFor({ state: 'hidden' });
}

async function inChineseOnPhone(steps: () => Promise<void>) {
  await viewer.click('中文');
  await viewer.page.setViewportSize(PHONE);
  await steps();
  await viewer.page.setViewportSize(LAPTOP);
  await viewer.click('English');
}

const figure = (name: string) => viewer.page.locator('.figures > div', { hasText: name }).locator('dd').innerText();
const fits = (box: Locator) => box.evaluate((own: Record<'scrollWidth' | 'clientWidth', number>) => own.scrollWidth <= own.clientWidth);
const pendingOf = async (group: string) => (await traffic.client.deadLetters().list([group]))[0]?.pending;

/** The group makes a dead letter of each message in the topic of its name. */
async function failingGroup(group: string, count: number) {
  await traffic.createTopic(group);
  await traffic.send(group, numbered(group, count));
  const consumer = await traffic.consume(group, { [group]: '*' }, () => ({ deadLetter: true, reason: 'card declined' }));
  await traffic.hasDeadLetters(group, count);
  return consumer;
}

beforeAll(async () => {
  [browser] = await Promise.all([launchBrowser(), nameServer.start()]);
  const namesrvAddr = nameServer.address;
  const own = ourConf('/store', { namesrvAddr, listenPort: await freeListenPort() });
  broker = new Broker({ config: { ...own, ...conf, transactionCheckMax: 1000 }, files: new MemoryFileSystem() });
  await broker.start();
  traffic = await new Traffic({ namesrvAddr, credentials }).start();
  await traffic.createTopic('orders');
  running = await startConsole({ connection: { namesrvAddr, mqClientApiTimeoutMs: 30_000 }, port: 0, webRoot });
  context = await Viewer.newContext(browser, { viewport: LAPTOP });
  viewer = await Viewer.inTabOf(context, running.url);
  await viewer.open('overview');
  await logIn();
});
afterEach(() => expect(viewer.errors.splice(0)).toEqual([]));
afterAll(async () => {
  await Promise.all([browser.close(), running.close(), traffic.client.shutdown()]);
  await broker.stop(1000);
  await nameServer.stop(0);
});

describe('the console', () => {
  it('reports a broker that is closed for writes on the overview, the topic and a send, also in Chinese', async () => {
    await expectSoon(() => figure('Messages in today'), '0\nsince the last start');
    await traffic.admin.cluster.wipeWritePermission('broker-a');
    await viewer.seesColumn('Brokers', 'State', ['Refusing']);
    await viewer.sees('rocketmq addWritePerm -b broker-a');
    await inChineseOnPhone(async () => {
      await viewer.sees('请运行“rocketmq addWritePerm -b broker-a”');
      await viewer.screenshot('truth/closed-broker');
    });
    await viewer.open('topics?topic=orders');
    await viewer.sees('broker-a is refusing messages');
    await viewer.click('Send message');
    await isRefused({ Body: 'lost' }, /The broker is refusing messages.*addWritePerm/);
    await viewer.screenshot('truth/refused-send');
    await traffic.admin.cluster.addWritePermission('broker-a');
    await viewer.submit();
  });

  it('names a closed broker or topic as the reason why a resend has failed, also in Chinese', async () => {
    const consumer = await failingGroup('closed', 1);
    await viewer.open('dead-letters?group=closed');
    await traffic.admin.cluster.wipeWritePermission('broker-a');
    await viewer.click('Resend');
    await viewer.sees(/The broker is refusing messages: .*addWritePerm/);
    await viewer.page.reload();
    await inChineseOnPhone(async () => {
      await viewer.page.locator('.jobs').getByText('请运行“rocketmq addWritePerm -b broker-a”').waitFor();
      await viewer.screenshot('truth/refused-resend');
    });
    await traffic.admin.cluster.addWritePermission('broker-a');
    await viewer.click('Resend');
    await traffic.hasDeadLetters('closed', 2);
    await consumer.shutdown();
    await traffic.admin.topics.createOrUpdate({ topic: 'closed', readQueueNums: 1, writeQueueNums: 1, perm: 4 });
    await viewer.page.reload();
    await viewer.click('Resend all');
    await viewer.choose('All groups that consume the original topic');
    await viewer.submit();
    await viewer.page.locator('.jobs', { hasText: /The cluster rejected the request.*topic/ }).waitFor();
  });

  it('says why it has skipped a dead letter that was dismissed elsewhere, and exports its state', async () => {
    await viewer.page.route(
      '**/api/resend',
      (route) =>
        traffic.client
          .deadLetters()
          .dismiss('closed')
          .then(() => route.continue()),
      { times: 1 },
    );
    await viewer.click('Resend');
    await viewer.sees('1 of 1 skipped: their state has changed');
    await viewer.choose('All');
    expect(String(await viewer.download('Export CSV'))).toMatch(/,"state"\r\n.*,"dismissed"\r\n.*,"resent"\r\n$/);
  });

  it('says what is wrong with a user, a permission or a setting, and keeps the last administrator', async () => {
    await viewer.open('users');
    await viewer.click('Create user');
    await isRefused({ Username: 'operator', Password: 'secret' }, /already in use.*the user operator already exists/);
    await isRefused({ Username: 'ann ' }, 'the username begins or ends with a space');
    await isRefused({ Username: 'ann', Password: 'secret ' }, 'the password begins or ends with a space');
    await viewer.submit({ Password: 'secret' });
    await viewer.click('Set permission', viewer.rows('Users', 'ann'));
    await viewer.choose('Pub');
    await isRefused({ Resource: 'orders' }, /not validthe resource orders is invalid/);
    await isRefused({ Resource: 'Group:billing' }, /not validthe policy for Group:billing has no effect/);
    await viewer.submit({ Resource: 'Topic:orders' });
    await viewer.click('Set permission', viewer.rows('Users', 'ann'));
    await viewer.choose('Sub');
    await viewer.submit({ Resource: 'Topic:orders' });
    expect((await traffic.admin.acls.get('ann', broker.address))?.policies).toMatchObject([{ entries: [{ actions: ['Sub'] }] }]);
    await viewer.click('Edit', viewer.rows('Users', 'operator'));
    await viewer.choose('Disabled');
    await isRefused({}, /The cluster rejected the request.*operator is the last administrator/);
    await cancel();
    await inChineseOnPhone(async () => {
      await viewer.click('删除', viewer.rows('用户', 'operator'));
      await isRefused({ 输入名称以确认: 'operator' }, 'operator 是最后一个管理员');
      await viewer.screenshot('truth/last-administrator');
      await cancel('取消');
    });
    await traffic.admin.users.update({ username: 'ann', userType: 'Super' });
    await viewer.click('Delete', viewer.rows('Users', 'operator'));
    await isRefused(
      { 'Type the name to confirm': 'operator' },
      /The cluster rejected the request.*operator signs the requests of the servers/,
    );
    await viewer.screenshot('truth/servers-user');
    await cancel();
    await viewer.open('settings?search=brokerPermission');
    await viewer.click('Edit');
    await isRefused({ Value: 'readonly' }, /not validsetting brokerPermission: expected/);
    await cancel();
  });

  it('creates a group, and refuses a number that is out of range instead of changing it', async () => {
    await viewer.open('topics');
    await viewer.click('Create topic');
    await isRefused({ Name: 'wide', 'Write queues': '5000' }, 'Enter a whole number from 1 to 1,024');
    await isRefused({ Name: '%DLQ%foo', 'Write queues': '1' }, 'reserved for the topics of consumer groups');
    await cancel();
    await viewer.open('groups');
    await viewer.click('Create group');
    await isRefused({ Name: 'shipping', 'Max retries': '2.5' }, 'Enter a whole number from 0 to 1,000');
    await viewer.screenshot('truth/create-group');
    await viewer.submit({ 'Max retries': '3' });
    await viewer.page.getByRole('heading', { name: 'shipping' }).waitFor();
    await viewer.open('groups');
    await viewer.click('Create group');
    await isRefused({ Name: 'shipping' }, 'already in use');
    await cancel();
    expect(await traffic.admin.groups.config('shipping', broker.address)).toMatchObject({ retryMaxTimes: 3, consumeEnable: true });
    expect(await traffic.admin.topics.route('wide')).toBeUndefined();
  });

  it('dismisses only the dead letters that its confirmation has counted, and fits all states on a laptop', async () => {
    const consumer = await failingGroup('billing', 3);
    await viewer.open('dead-letters?group=billing');
    await viewer.click('Dismiss all');
    await viewer.sees('Dead letters to dismiss: 3');
    await viewer.screenshot('truth/dismiss-all');
    await traffic.send('billing', ['late-1', 'late-2']);
    await traffic.hasDeadLetters('billing', 5);
    await viewer.submit();
    await viewer.seesColumn('Dead letters', 'Keys', ['late-2', 'late-1']);
    await consumer.shutdown();

    await viewer.click('Resend', viewer.rows('Dead letters', 'late-1'));
    await viewer.seesColumn('Dead letters', 'Keys', ['late-2']);
    await viewer.choose('All');
    const actions = viewer.rows('Dead letters', 'Resend again').locator('td').last();
    expect([await fits(actions), await fits(viewer.page.getByRole('group', { name: 'Dead letters' }))]).toEqual([true, true]);
    await viewer.screenshot('truth/all-letters');

    const letters = traffic.client.deadLetters();
    const counted = await letters.countPending('billing', {});
    await letters.restore('billing');
    await expect(letters.dismissCounted('billing', {}, counted)).rejects.toThrow('restored since they were counted');
    expect(await pendingOf('billing')).toBe(4);
  });

  it('refuses to resend the dead letters that a deleted group has left behind', async () => {
    await (await failingGroup('refunds', 1)).shutdown();
    await traffic.admin.groups.delete('refunds', { cleanOffset: true });
    await viewer.open('dead-letters?group=refunds');
    await viewer.click('Resend');
    await viewer.sees('The cluster rejected the request: group refunds has been deleted');
    expect([await pendingOf('refunds'), await traffic.admin.groups.config('refunds', broker.address)]).toEqual([1, undefined]);
  });

  it('sends a message again with the keys that it has', async () => {
    await traffic.createTopic('copies');
    const keys = ['订单,1', '订单\u30002'];
    await traffic.send('copies', ['original'], { keys });
    await viewer.open('messages?topic=copies&message=copies.0.0.broker-a');
    await viewer.click('Send again');
    await viewer.click('Send');
    await expectSoon(async () => (await traffic.admin.messages.browse('copies')).items.map((message) => message.keys), [keys, keys]);
  });

  it('trims the tag of a message, and refuses two properties with one name', async () => {
    await traffic.createTopic('tagged');
    await viewer.open('topics?topic=tagged');
    await viewer.click('Send message');
    const names = viewer.dialog.getByPlaceholder('Name');
    for (const row of [0, 1]) {
      await viewer.click('Add property');
      await names.nth(row).fill('region');
      await viewer.dialog.getByPlaceholder('Value').nth(row).fill(String(row));
    }
    await isRefused({ Body: 'once', Tag: ' paid ' }, 'Another property has this name');
    await names.last().fill('zone');
    await viewer.submit();
    const sent = async () =>
      (await traffic.admin.messages.browse('tagged')).items.map(({ tags, properties }) => [tags, properties.get('region')]);
    await expectSoon(sent, [['paid', '0']]);
  });

  it('finds delayed messages and open transactions, and shows their topics and due times, also on a phone', async () => {
    await traffic.createTopic('reminders');
    await traffic.send('reminders', ['by-timer'], { delayMs: 1_800_000 });
    await traffic.send('reminders', ['by-level'], { delayTimeLevel: 16 });
    const listener = { executeLocalTransaction: () => 'unknown' as const, checkLocalTransaction: () => 'unknown' as const };
    const producer = traffic.client.transactionProducer({ group: 'ledger', listeners: { listener }, sendMsgTimeoutMs: 30_000 });
    await producer.start();
    await producer.sendInTransaction({ topic: 'reminders', keys: 'undecided', body: 'half' }, undefined);
    await producer.shutdown();
    const fact = (name: string) =>
      viewer.dialog
        .locator('.facts > div', { hasText: new RegExp(`^${name}`) })
        .locator('dd')
        .innerText();
    const timeOf = async (name: string) => Date.parse((await fact(name)).split(' · ')[0]!.replace(' ', 'T').replace(' ', ''));
    const { items: delayed } = await traffic.admin.delayed.list({ topic: 'reminders' });
    for (const key of ['by-timer', 'by-level']) {
      await viewer.open(`messages?topic=reminders&key=${key}`);
      await viewer.rows('Messages that are still waiting for their delay or transaction', key).locator('.row-link').click();
      await viewer.dialog.getByText(key, { exact: true }).waitFor();
      expect([await fact('Topic'), Math.round(((await timeOf('Due')) - (await timeOf('Stored'))) / 300_000)]).toEqual(['reminders', 6]);
      expect(await timeOf('Due')).toBe(delayed.find(({ message }) => message.keys.includes(key))?.dueAt);
      await viewer.screenshot('truth/delayed');
      expect(await viewer.dialog.getByText('No group consumes').count()).toBe(0);
    }
    await viewer.open('messages?find=undecided');
    await viewer.seesColumn('Messages', 'Topic', ['Transactionreminders']);
    await viewer.open('waiting');
    await inChineseOnPhone(async () => {
      await viewer.rows('延时消息', /by-timer.*reminders.*投递时间/).waitFor();
      await viewer.rows('未决事务', /undecided.*reminders.*未决/).waitFor();
      expect(await fits(viewer.page.getByRole('group', { name: '延时消息' }))).toBe(true);
      await viewer.screenshot('truth/waiting');
    });
  });

  it('explains a blocked key in Chinese, and does not credit the listener with the default limit', async () => {
    await traffic.createTopic('parcels');
    await traffic.send('parcels', ['parcel']);
    let failures = 0;
    const consumer = traffic.client.pushConsumer({
      group: 'tracking',
      subscriptions: new Map([['parcels', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      orderly: true,
      onMessage: () => ({ retry: true, reason: 'unknown status', delayMs: ++failures < 4 ? 10 : 30_000 }),
    });
    await consumer.start();
    await viewer.open('groups?group=tracking');
    await expectSoon(() => figure('Max retries'), '16\ndefault of the client');
    await inChineseOnPhone(async () => {
      await viewer.sees('排在它后面的消息都在等待。请排除失败的原因');
      await viewer.screenshot('truth/blocked-key');
    });
    await consumer.shutdown();
  });

  it('asks for the direction of a reset that would both repeat and skip, and mentions the retries that a skip leaves', async () => {
    const { topics, offsets, groups, messages } = traffic.admin;
    await topics.createOrUpdate({ topic: 'charges', readQueueNums: 2, writeQueueNums: 2 });
    await expectSoon(async () => (await topics.route('charges')) !== undefined, true);
    const sendTwo = () => traffic.send('charges', ['a', 'b']);
    await sendTwo();
    const consumer = await traffic.consume('charging', { charges: '*' }, () => ({ retry: true, delayMs: 3_600_000 }));
    await traffic.hasLag('charging', 'charges', 0);
    await consumer.shutdown();
    const to = (await messages.browse('charges')).items[0]!.storeTimestamp + 1;
    await expectSoon(() => Promise.resolve(Date.now() > to), true);
    await sendTwo();
    const positions = async () => (await groups.progress('charging', 'charges')).map((row) => row.offsets.consumerOffset).sort();
    for (const queueId of [0, 1]) await offsets.commit('charging', { topic: 'charges', brokerName: 'broker-a', queueId }, 2 * queueId);

    await viewer.open('groups?group=charging');
    await viewer.click('Reset offsets');
    await viewer.choose('The latest offset');
    await viewer.sees('Waiting retries, which will still be delivered: 2');
    await viewer.choose('A point in time');
    await viewer.fill({ Time: new Date(to).toISOString() });
    await viewer.sees('would move some queues back and others forward');
    await isRefused({}, 'Choose one of these options');
    await viewer.screenshot('truth/reset-direction');
    expect(await positions()).toEqual([0, 2]);
    await viewer.choose(/^Backward only/);
    await viewer.sees('Messages to skip without consuming: 0');
    await viewer.submit();
    await expectSoon(positions, [0, 1]);
  });

  it('counts the retries and dead letters of a group before it deletes them, and refuses without Force', async () => {
    await (await failingGroup('doomed', 2)).shutdown();
    await traffic.send('doomed', numbered('retry', 3));
    let failures = 0;
    const consumer = await traffic.consume('doomed', { doomed: '*' }, () => ((failures += 1), { retry: true, delayMs: 600_000 }));
    await expectSoon(() => Promise.resolve(failures), 3);
    await consumer.shutdown();
    await viewer.open('groups?group=doomed');
    await viewer.click('Delete');
    for (const line of ['Waiting retries: 3', 'Pending dead letters: 2', 'A member that keeps running creates the group again'])
      await viewer.sees(line);
    await isRefused({ 'Type the name to confirm': 'doomed' }, /The cluster rejected the request.*group doomed was not deleted/);
    expect(await viewer.dialog.innerText()).not.toContain('--force');
    await viewer.screenshot('truth/delete-group');
    await viewer.choose('Force the deletion, even if it destroys pending messages');
    await viewer.submit();
    expect((await traffic.admin.delayed.retries()).items.filter(({ topic }) => topic === '%RETRY%doomed')).toEqual([]);
  });

  it('counts the delayed messages of a topic before it deletes them, and does not promise them afterwards', async () => {
    await traffic.createTopic('fleeting');
    await traffic.send('fleeting', numbered('fleeting', 3), { delayMs: 600_000 });
    await viewer.open('topics?topic=fleeting');
    await inChineseOnPhone(async () => {
      await viewer.click('删除');
      await viewer.sees('延时消息：3');
      await viewer.screenshot('truth/delete-topic-zh');
      await cancel('取消');
    });
    await viewer.click('Delete');
    await viewer.choose('Force the deletion, even if it destroys pending messages');
    await viewer.submit({ 'Type the name to confirm': 'fleeting' });
    await traffic.createTopic('fleeting');
    await viewer.rows('Topics', 'fleeting').waitFor();
    await viewer.open('messages?find=fleeting-0');
    await viewer.sees('Discarded with its topic');
    expect((await traffic.admin.delayed.list({ topic: 'fleeting' })).items).toEqual([]);
  });

  it('follows the login of another tab, shows no unreadable count as 0, and says why an export fails', async () => {
    await traffic.admin.users.create({ username: 'narrow', password: 'secret' });
    await traffic.admin.acls.put('narrow', [{ resource: 'Cluster:*', actions: ['Get'], decision: 'Allow' }]);
    await viewer.open('topics?topic=orders');
    const other = await Viewer.inTabOf(context, running.url);
    await other.open('users');
    await other.click('Log out operator');
    await logIn(other, 'narrow', 'secret');
    await other.page.close();
    await viewer.sees('Log out narrow');
    await expectSoon(() => Promise.all(['Messages', 'Queues'].map(figure)), ['–', '–']);
    await viewer.open('groups?group=billing');
    await expectSoon(() => figure('Members'), '–');
    await viewer.open('dead-letters');
    await viewer.rows('Groups', 'billing').waitFor();
    await viewer.screenshot('truth/narrow-user');
    expect(await viewer.page.getByRole('cell', { name: '0', exact: true }).count()).toBe(0);

    await viewer.open('messages?topic=orders');
    await viewer.click('Export CSV');
    await viewer.page
      .getByRole('alert')
      .filter({ hasText: /does not have permission.*narrow has no permission/ })
      .waitFor();
    await viewer.screenshot('truth/failed-export');
    const alerts = viewer.page.getByRole('alert').filter({ hasText: 'Topic:orders' });
    expect(await alerts.count()).toBeGreaterThan(0);
    await viewer.open('messages?topic=copies');
    await expectSoon(() => alerts.count(), 0);
    // The session ends only now, so that no other request of the page notices it first.
    await viewer.page.route('**/api/messages.csv*', async (route) => {
      await context.request.delete(`${running.url}api/session`, { headers: { 'X-RocketMQ-Console': '1' } });
      await route.continue();
    });
    await viewer.click('Export CSV');
    await viewer.page.getByRole('heading', { name: 'Log in' }).waitFor();
  });
});
