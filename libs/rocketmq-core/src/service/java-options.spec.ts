import { int, text } from '../base/index.js';
import { tlsSettings } from '../remoting/index.js';
import { collectSettings } from './settings-source.js';

const table = { ...tlsSettings, namesrvAddr: text('', 'Name servers.'), diskSpaceWarningLevelRatio: int(90, 'Limit.') };
const collect = (env: Record<string, string>, file = '') => collectSettings(table, { file, env, flags: new Map() });

describe("the options in Java's variables", () => {
  it('are settings, where the last of a name counts', () => {
    const JAVA_OPT = '-server -Xmx1g -Dtls.server.mode=disabled -Dtls.server.need.client.auth=REQUIRE -Dtls.server.keyPassword=A=b';
    const JAVA_OPT_EXT =
      '"-Dtls.server.mode=enforcing\n -Drocketmq.broker.diskSpaceWarningLevelRatio=0.98 -Drocketmq.namesrv.addr=a:1;b:2"';
    expect(collect({ JAVA_OPT, JAVA_OPT_EXT, NAMESRV_ADDR: 'c:3' })).toMatchObject({
      values: {
        'tls.server.mode': 'enforcing',
        'tls.server.need.client.auth': 'require',
        'tls.server.keyPassword': 'A=b',
        diskSpaceWarningLevelRatio: 98,
        namesrvAddr: 'a:1;b:2',
      },
      doubts: [],
      problems: [],
    });
  });

  it('give way to the file, with a warning when they differ', () => {
    const JAVA_OPT = '-Dtls.server.mode=disabled -Dtls.enable=true';
    expect(collect({ JAVA_OPT }, 'tls.server.mode=enforcing\ntls.enable=true')).toMatchObject({
      values: { 'tls.server.mode': 'enforcing' },
      doubts: ['-Dtls.server.mode in JAVA_OPT is ignored, because tls.server.mode is also set (line 1 of the file)'],
    });
  });

  it('are named without their values when they have no effect', () => {
    const JAVA_OPT =
      '-Duser.timezone=UTC -Dtls.sever.keyPassword=secret -Dconstructor=1 -Dtls.client.authServer=yes -Drocketmq.broker.diskSpaceWarningLevelRatio=x';
    expect(collect({ JAVA_OPT, JAVA_TOOL_OPTIONS: '-Dfile.encoding=UTF-8 -Dtls.enable=true' })).toMatchObject({
      values: { 'tls.enable': undefined },
      problems: [],
      doubts: [
        '-Dtls.client.authServer in JAVA_OPT is ignored: its value is not valid for tls.client.authServer',
        expect.stringContaining('-Drocketmq.broker.diskSpaceWarningLevelRatio in JAVA_OPT is ignored'),
        'options in JAVA_OPT have no effect: -Duser.timezone (set TZ), -Dtls.sever.keyPassword, -Dconstructor',
        'options in JAVA_TOOL_OPTIONS have no effect: -Dtls.enable. Set them in JAVA_OPT_EXT instead',
      ],
    });
  });

  it('of the other server cause no warning', () => {
    expect(collect({ JAVA_OPT: '-Drocketmq.broker.rebalance.lockMaxLiveTime=1' })).toMatchObject({ doubts: [], unknown: [] });
  });
});
