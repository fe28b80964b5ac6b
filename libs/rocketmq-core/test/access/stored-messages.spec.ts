import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UserFile } from '../../src/auth/index.js';
import { Broker } from '../../src/broker/index.js';
import {
  ConsumeMessageDirectly,
  ConsumerSendMsgBack,
  decodeRecord,
  EndTransaction,
  parseOffsetMessageId,
  PopMessage,
  printProperties,
  ResponseCode,
  SendMessageV2,
  SysFlag,
  ViewMessageById,
  withTransactionType,
} from '../../src/protocol/index.js';
import { NodeFileSystem, silentLogger } from '../../src/runtime/index.js';
import { signedBy, SigningClient, userOf } from './access-fixture.js';

// An id or offset names a message of any topic, so the names in these requests prove nothing.
describe('a message of another user', () => {
  const folder = mkdtempSync(join(tmpdir(), 'access-'));
  const broker = new Broker({
    config: {
      listenPort: 0,
      authenticationEnabled: true,
      authorizationEnabled: true,
      storePathRootDir: folder,
      mappedFileSizeCommitLog: 1024 * 1024,
    },
  });
  let owner: SigningClient;
  let thief: SigningClient;
  beforeAll(async () => {
    await new UserFile(folder, new NodeFileSystem(), silentLogger).save([
      userOf('owner', ['Topic:orders', 'Group:orders']),
      userOf('thief', ['Topic:mine', 'Group:mine']),
    ]);
    await broker.start();
    owner = new SigningClient(broker.address, signedBy('owner'));
    thief = new SigningClient(broker.address, signedBy('thief'));
  });
  afterAll(async () => {
    await Promise.all([owner.close(), thief.close()]);
    await broker.stop(0);
    rmSync(folder, { recursive: true });
  });

  async function stored(client: SigningClient, topic: string, more: { sysFlag?: number; properties?: string } = {}) {
    const header = {
      producerGroup: 'P',
      topic,
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 1,
      queueId: 0,
      sysFlag: 0,
      bornTimestamp: Date.now(),
      flag: 0,
      ...more,
    };
    const { code, header: answer, remark } = await client.call(SendMessageV2, header, Buffer.from('secret'));
    expect([code, remark]).toEqual([ResponseCode.SUCCESS, undefined]);
    const { msgId = '', queueOffset = 0 } = answer;
    return { msgId, queueOffset, offset: parseOffsetMessageId(msgId)?.physicalOffset ?? -1 };
  }

  const refused = {
    code: ResponseCode.NO_PERMISSION,
    remark: expect.stringMatching(/^User:thief has no permission for .* on Topic:orders/),
  };

  it('cannot be read by its offset', async () => {
    const { offset } = await stored(owner, 'orders');
    expect(await thief.call(ViewMessageById, { offset })).toMatchObject(refused);
    expect(await thief.call(ViewMessageById, { offset, topic: 'mine' })).toMatchObject(refused);
    expect(await owner.call(ViewMessageById, { offset })).toMatchObject({ code: ResponseCode.SUCCESS });
  });

  it('cannot be copied into the retry topic of another group', async () => {
    const { offset } = await stored(owner, 'orders');
    const header = { offset, group: 'mine', delayLevel: 0, originTopic: 'mine' };
    expect(await thief.call(ConsumerSendMsgBack, header)).toMatchObject(refused);
    expect(await owner.call(ConsumerSendMsgBack, { ...header, group: 'orders' })).toMatchObject({ code: ResponseCode.SUCCESS });
  });

  it('can be put away from a POP retry topic only by its owner', async () => {
    await stored(owner, 'orders');
    const names = { consumerGroup: 'orders', topic: 'orders', queueId: -1, maxMsgNums: 32, bornTime: 0, initMode: 0 };
    await owner.call(PopMessage, { ...names, invisibleTime: 1, pollTime: 0 });
    const { body = Buffer.alloc(0) } = await owner.call(PopMessage, { ...names, invisibleTime: 60_000, pollTime: 5000 });
    const { topic, physicalOffset: offset } = decodeRecord(body);
    expect(topic).toBe('%RETRY%orders_orders');
    expect((await thief.call(ConsumerSendMsgBack, { offset, group: 'mine', delayLevel: -1 })).code).toBe(ResponseCode.NO_PERMISSION);
    expect((await owner.call(ConsumerSendMsgBack, { offset, group: 'orders', delayLevel: -1 })).code).toBe(ResponseCode.SUCCESS);
  });

  it('cannot be delivered to a consumer of another group', async () => {
    const { msgId } = await stored(owner, 'orders');
    expect(await thief.call(ConsumeMessageDirectly, { consumerGroup: 'mine', clientId: 'c', msgId, topic: 'mine' })).toMatchObject(refused);
  });

  it('cannot be committed or rolled back', async () => {
    const transaction = {
      sysFlag: withTransactionType(0, 'prepared'),
      properties: printProperties(
        new Map([
          ['TRAN_MSG', 'true'],
          ['PGROUP', 'P'],
        ]),
      ),
    };
    const { offset, queueOffset, msgId } = await stored(owner, 'orders', transaction);
    const end = {
      producerGroup: 'P',
      tranStateTableOffset: queueOffset,
      commitLogOffset: offset,
      commitOrRollback: SysFlag.TRANSACTION_ROLLBACK,
      msgId,
    };
    expect(await thief.call(EndTransaction, end)).toMatchObject(refused);
    expect(await thief.call(EndTransaction, { ...end, topic: 'mine' })).toMatchObject(refused);
    expect(await owner.call(EndTransaction, end)).toMatchObject({ code: ResponseCode.SUCCESS });
  });

  it('cannot be written by naming its topic in a property', async () => {
    const properties = printProperties(
      new Map([
        ['TRAN_MSG', 'true'],
        ['PGROUP', 'P'],
        ['REAL_TOPIC', 'orders'],
        ['REAL_QID', '0'],
      ]),
    );
    const { offset, queueOffset, msgId } = await stored(thief, 'mine', { sysFlag: withTransactionType(0, 'prepared'), properties });
    const end = { producerGroup: 'P', tranStateTableOffset: queueOffset, commitLogOffset: offset, commitOrRollback: 8, msgId };
    expect(await thief.call(EndTransaction, end)).toMatchObject({ code: ResponseCode.SUCCESS });
    expect((await owner.call(ViewMessageById, { offset })).code).toBe(ResponseCode.NO_PERMISSION);
  });
});
