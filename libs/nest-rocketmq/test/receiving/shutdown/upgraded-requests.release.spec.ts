// Without the option `defaults`, a group of release 0.11.0 shares queues. Its offsets stay behind a slow request, so today's code gets the later ones again.
import 'reflect-metadata';
import { Controller } from '@nestjs/common';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Arrivals } from '../../kit/listening.js';
import { onRequest, PatternApps, seen } from '../../kit/pattern-apps.js';
import { compileNest } from '../../kit/compiled-nest.js';

const apps = new PatternApps();

it('repeats no request that a process without the option has answered', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'upgraded-requests-'));
  const [program = ''] = await compileNest(folder, ['test/receiving/shutdown/requests-child'], '0.11.0');
  await apps.testing.createTopic('upgraded');
  const child = fork(program, [apps.testing.namesrvAddr], { execArgv: [] });
  const exited = once(child, 'exit');
  try {
    expect(await Promise.race([once(child, 'message'), exited])).toContain('ready');
    const [calls, ends] = [new Arrivals<number>(), new Arrivals<string>()];
    child.on('message', (id: number) => calls.add(id));
    @Controller()
    class Users {
      @onRequest('upgraded')
      create(id: number) {
        calls.add(id);
        return id;
      }
    }
    const { client } = await apps.started({});
    const eightFrom = (first: number) => Array.from({ length: 8 }, (_, at) => first + at);
    const askEight = (first: number) =>
      Promise.all(eightFrom(first).map(async (id) => (await seen(client.send('upgraded', id))).values[0]));
    const slow = askEight(0);
    await calls.atLeast(8);
    expect(await askEight(8)).toEqual(eightFrom(8));
    await apps.started(
      { controllers: [Users] },
      { defaultGroup: 'upgraded', observers: [{ ended: ({ end, requestEnd }) => ends.add(requestEnd ?? end) }] },
    );
    expect(new Set(await ends.atLeast(4))).toEqual(new Set(['request unwanted']));
    child.send('finish');
    expect(await slow).toEqual(eightFrom(0));
    expect(calls.items.filter((id) => id >= 8)).toHaveLength(8);
  } finally {
    child.kill('SIGKILL');
    await exited;
    await rm(folder, { recursive: true });
  }
});
