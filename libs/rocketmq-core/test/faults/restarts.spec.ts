import { Cluster } from '../client/cluster.js';
import { SharingScene } from '../client/message-sharing.suite.js';
import { ifLong } from '../kit/sizes.js';
import { testFolder } from '../kit/test-folder.js';
import { MortalProcess } from './mortal-process.js';

const folder = testFolder('restarts');
let cluster: Cluster;
let sceneCount = 0;

beforeAll(async () => void (cluster = await Cluster.start()));
afterAll(() => cluster.stop());

it.each([
  { signal: 'SIGTERM', handler: 'none', loadBalancing: 'queue', end: 'SIGTERM', isSuspect: false },
  ...ifLong(
    { signal: 'SIGINT', handler: 'none', loadBalancing: 'message', end: 'SIGINT', isSuspect: false },
    { signal: 'SIGINT', handler: 'none', loadBalancing: 'queue', end: 'SIGINT', isSuspect: false },
    { signal: 'SIGTERM', handler: 'immediate', loadBalancing: 'queue', end: '7', isSuspect: false },
    { signal: 'SIGTERM', handler: 'delayed', loadBalancing: 'queue', end: '8', isSuspect: false },
  ),
  { signal: 'SIGKILL', handler: 'none', loadBalancing: 'queue', end: 'SIGKILL', isSuspect: true },
] as const)(
  'repeated $signal during a call (handler: $handler) ends the process with $end, and makes the message a suspect: $isSuspect',
  async ({ signal, end, isSuspect, ...plan }) => {
    const { namesrvAddr } = cluster;
    const scene = await new SharingScene({ namesrvAddr }, `restarts${sceneCount++}`).start(1);
    await scene.send(['long']).finally(() => scene.stop());
    const argument = { folder: folder.compiled, namesrvAddr, name: scene.name, ...plan };
    const lines: string[] = [];
    for (let count = 0; count < 4; count += 1) {
      const child = new MortalProcess('restarted-child.mjs', argument, (line) => lines.push(line));
      await child.ready();
      child.signal(signal);
      expect([await child.died, child.complaints]).toEqual([end, '']);
    }
    expect(lines.some((line) => line.includes('handled in isolation'))).toBe(isSuspect);
  },
  120_000,
);
