import { isForegroundCommand, nodeProblem } from './launch-command.js';

describe('the launch of a command', () => {
  it('refuses only versions of Node that cannot run it', () => {
    const tooOld = ['16.20.2', '18.20.8', '20.19.0', '21.7.3', '22.14.0', '23.7.0'];
    expect([...tooOld, '22.15.0', '24.0.0', '26.0.0', '27.0.0'].filter((version) => nodeProblem(version)?.includes(version))).toEqual(
      tooOld,
    );
  });

  it('ties it to its shell only when npm waits for it', () => {
    const waiting = ['rocketmq', '"rocketmq"', 'rocketmq dev >log 2>&1', 'tsc && A=1 rocketmq-broker -c broker.conf'];
    const others = ['', 'jest', 'rocketmq dev &', 'rocketmq dev & sleep 2', 'pm2 start rocketmq', 'rocketmq-up.sh'];
    expect([...waiting, ...others].filter(isForegroundCommand)).toEqual(waiting);
  });
});
