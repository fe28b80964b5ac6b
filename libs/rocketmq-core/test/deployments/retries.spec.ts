import { bySql, type PushConsumerOptions, type ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from '../client/cluster.js';
import { SharingScene, textOf } from '../client/message-sharing.suite.js';

let cluster: Cluster;
let scene: SharingScene;
let sceneCount = 0;

beforeAll(async () => void (cluster = await Cluster.start(['broker-a'], { enablePropertyFilter: true })));
afterAll(() => cluster.stop());
beforeEach(async () => void (scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, `changed${sceneCount++}`).start(1)));
afterEach(() => scene.stop());

const taking = (selector: string | ReturnType<typeof bySql>) => ({ subscriptions: new Map([[scene.name, selector]]) });

const ordered: Partial<PushConsumerOptions>[] = [
  { loadBalancing: 'queue', orderly: true },
  { loadBalancing: 'queue', orderly: true, orderBy: 'key' },
  { loadBalancing: 'message', orderly: true },
];

describe.each(ordered)('an ordered retry with %j', (mode) => {
  it.each(['new', bySql("TAGS = 'new'")])('is still delivered after all members have changed to %j', async (selector) => {
    await scene.send(['failed'], { tags: 'old' });
    const calls = new Inbox<string>();
    const note = (message: ReceivedMessage) => calls.add(textOf(message));
    const fail = (message: ReceivedMessage) => {
      note(message);
      return { retry: true, delayMs: 30_000 };
    };
    const old = await scene.member({ ...mode, ...taking('old'), onMessage: fail });
    await calls.until(1);
    await old.shutdown();
    for (const tags of ['old', 'new']) await scene.send([tags], { tags });
    await scene.member({ ...mode, ...taking(selector), onMessage: note });
    expect(await calls.until(3)).toEqual(['failed', 'failed', 'new']);
  });
});

it.each<Partial<PushConsumerOptions>>([{ loadBalancing: 'queue' }, { loadBalancing: 'message' }])(
  'resent dead letters reach the member with their tag, or any member if none has it: %j',
  async (mode) => {
    for (const tags of ['old', 'new', 'removed']) await scene.send([tags], { tags });
    const rejecting = await scene.member({ ...mode, onMessage: () => ({ deadLetter: true }) });
    await scene.deadLetters(3);
    await rejecting.shutdown();
    const calls = new Inbox<string>();
    const start = (tag: string) =>
      scene.member({ ...mode, ...taking(tag), onMessage: (message) => calls.add(`${textOf(message)} at ${tag}`) });
    const members = [await start('old'), await start('new')];
    await eventually(() => members.every(({ conflictingMember }) => conflictingMember !== undefined));
    await scene.redrive();
    expect((await calls.until(3)).toSorted()).toEqual(['new at new', 'old at old', expect.stringMatching(/^removed/)]);
  },
);
