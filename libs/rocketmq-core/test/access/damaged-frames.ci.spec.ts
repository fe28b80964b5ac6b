import { UserFile } from '../../src/auth/index.js';
import { Broker } from '../../src/broker/index.js';
import {
  allCommands,
  type Command,
  encodeFrame,
  encodeRequest,
  GetMaxOffset,
  ResponseCode,
  SendMessageV2,
  VERSION,
} from '../../src/protocol/index.js';
import { NodeFileSystem, silentLogger } from '../../src/runtime/index.js';
import { ScriptedPeer, SeededRandom } from '../../testing/index.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { seed, sizes } from '../kit/sizes.js';
import { bodyNaming, headerNaming, signedBy, SigningClient, userOf } from './access-fixture.js';

const GROWTH_MAX = 128 * 1024 * 1024;

function frameOf(command: Command, username: string, body = bodyNaming('gardens', command.name)): Buffer {
  const ext = encodeRequest(command, headerNaming('gardens', command.request));
  signedBy(username)(ext, [body]);
  const place = { opaque: 1, flag: 0, remark: undefined } as const;
  return Buffer.concat(encodeFrame({ code: command.code, language: 'JAVA', version: VERSION, ext, body, serialization: 'JSON', ...place }));
}

function damaged(bytes: Buffer, random: SeededRandom): Buffer {
  for (let left = random.below(3); left >= 0; left -= 1) bytes.writeUInt8(random.below(256), random.below(bytes.length));
  return bytes;
}

describe('random and damaged frames at a broker with access control', () => {
  const store = temporaryFolder('damaged-frames');
  const errors: unknown[] = [];
  const broker = new Broker({
    config: {
      listenPort: 0,
      authenticationEnabled: true,
      authorizationEnabled: true,
      storePathRootDir: store.folder,
      mappedFileSizeCommitLog: 1024 * 1024,
    },
    logger: { log: (level, message, fields) => void (level === 'error' && errors.push([message, fields])) },
  });
  let honest: SigningClient;
  beforeAll(async () => {
    const users = [userOf('shop', ['Topic:orders*']), userOf('neighbour', ['Topic:gardens', 'Group:gardens'])];
    await new UserFile(store.folder, new NodeFileSystem(), silentLogger).save(users);
    await broker.start();
    honest = new SigningClient(broker.address, signedBy('shop'));
  });
  afterAll(async () => {
    await honest.close();
    await broker.stop(0);
    store.remove();
  });

  it.each([
    ['before', 'stranger', ResponseCode.NO_PERMISSION],
    ['after', 'neighbour', ResponseCode.SUCCESS],
  ])('do not disturb an honest client %s a login', async (when, username, loginCode) => {
    const random = new SeededRandom(seed);
    const send = {
      producerGroup: 'P',
      topic: `orders-${when}`,
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 1,
      queueId: 0,
      sysFlag: 0,
      bornTimestamp: 1,
      flag: 0,
    };
    const before = process.memoryUsage().arrayBuffers;
    for (const [queueOffset, command] of Array.from({ length: sizes.damagedFrameRounds }, () => allCommands)
      .flat()
      .entries()) {
      const peer = await ScriptedPeer.connect(Number(broker.address.split(':')[1]));
      await peer.send(frameOf(GetMaxOffset, username));
      expect((await peer.receive()).code).toBe(loginCode);
      // Only a body that is damaged before it is signed reaches its parser.
      const signedDamage = frameOf(command, username, damaged(bodyNaming('gardens', command.name), random));
      await peer.send(signedDamage, damaged(frameOf(command, username), random), random.bytes(1 + random.below(2000)));
      expect(await honest.call(SendMessageV2, send, Buffer.from('paid'))).toMatchObject({
        code: ResponseCode.SUCCESS,
        header: { queueOffset },
      });
      peer.close();
    }
    expect(errors).toEqual([]);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(GROWTH_MAX);
  });
});
