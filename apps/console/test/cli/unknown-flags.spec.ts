import { runServe } from 'rocketmq-server/internal/serve';
import type { ProcessDoor } from 'rocketmq-core/internal/service';
import { ScriptedProcess } from 'rocketmq-core/internal/testing';
import { runBroker } from '../../../broker/src/broker-app.js';
import { runNamesrv } from '../../../namesrv/src/namesrv-app.js';
import { runDevProgram } from '../../src/cli/dev-program.js';
import { runConsole } from '../../src/program.js';
import { startConsole } from '../../src/server/index.js';
import { runLine } from './terminal.js';

const programs: Readonly<Record<string, (door: ProcessDoor) => Promise<number>>> = {
  'rocketmq-broker': runBroker,
  'rocketmq-namesrv': runNamesrv,
  'rocketmq serve': (door) => runServe(door, startConsole, new URL('../../package.json', import.meta.url)),
  'rocketmq dev': runDevProgram,
  'rocketmq-console': (door) => runConsole({ ...door, args: door.argv, stopped: Promise.resolve() }),
};

describe.each(['--pasword=hunter2', '--pasword hunter2'])('the error about the unknown flag %s', (flag) => {
  it.each(Object.entries(programs))('omits the value in %s', async (_, run) => {
    const process = new ScriptedProcess();
    expect(await run(process.door(flag.split(' '), {}))).not.toBe(0);
    expect(process.stderr).toContain("unknown option '--pasword'");
    expect(process.stderr).not.toContain('hunter2');
  });

  it.each([`topicList ${flag}`, `${flag} topicList`, `group reset billing orders ${flag} now`])(
    'omits the value in rocketmq %s',
    async (line) => {
      const { code, stderr } = await runLine(line);
      expect([code, stderr]).toEqual([2, expect.stringContaining("unknown option '--pasword'")]);
      expect(stderr).not.toContain('hunter2');
    },
  );
});

it.each(['-Z hunter2 topicList', 'group reset billing orders -Z hunter2 now'])(
  'the error about an unknown short flag omits the value in rocketmq %s',
  async (line) => {
    const { code, stderr } = await runLine(line);
    expect([code, stderr]).toEqual([2, expect.stringContaining("unknown option '-Z'")]);
    expect(stderr).not.toContain('hunter2');
  },
);
