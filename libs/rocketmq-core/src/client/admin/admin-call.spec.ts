import { FakeClock, SeededRandom } from '../../../testing/index.js';
import { OperationFailed } from '../../base/index.js';
import { ABSENT_BROKERS, AbsentBrokers, encodeClusterInfo, MASTER_ID, PutKvConfig } from '../../protocol/index.js';
import { type CallOptions, NameServers } from '../../remoting/index.js';
import { silentLogger } from '../../runtime/index.js';
import { AdminCall } from './admin-call.js';
import { changeNameServers } from './name-server-change.js';

type State = 'silent' | 'knows nothing' | 'has a record' | 'has the master';

const broker = { cluster: 'c', brokerName: 'b', address: 'b:1' };
const set = { cluster: 'c', brokerName: 'b', brokerAddrs: new Map([[MASTER_ID, broker.address]]), enableActingMaster: false };

/** @param first the name server that the client chooses at its start */
function adminOf(states: Record<string, State>, first: string) {
  const clock = new FakeClock();
  const waitsMs: number[] = [];
  const invoke = (address: string, _command: unknown, _header: unknown, { timeoutMs }: CallOptions) => {
    const state = states[address];
    if (state === 'silent') {
      waitsMs.push(timeoutMs);
      return Promise.reject(new OperationFailed('timeout', 'no response', { retriable: true }));
    }
    const brokerAddrTable = new Map(state === 'has the master' ? [['b', set]] : []);
    const absent = AbsentBrokers.encode({ brokers: state === 'has a record' ? [broker] : [] }).toString();
    const body = encodeClusterInfo({ brokerAddrTable, clusterAddrTable: new Map() });
    return Promise.resolve({ code: 0, header: {}, body, ext: new Map([[ABSENT_BROKERS, absent]]) } as never);
  };
  const addresses = Object.keys(states);
  const random = Object.assign(new SeededRandom(1), { below: () => addresses.indexOf(first) });
  const nameServers = new NameServers({ source: { kind: 'fixed', addresses }, client: { invoke }, clock, logger: silentLogger, random });
  return {
    call: new AdminCall({ calls: { ask: invoke, pull: () => Promise.reject(new Error('unexpected pull')) }, nameServers, clock }),
    waitsMs,
  };
}

describe.each(['one:1', 'two:1'])('an admin client that begins with the name server %s', (first) => {
  it('waits for a silent name server once, and uses it again as soon as it responds', async () => {
    const states: Record<string, State> = { 'one:1': 'knows nothing', 'two:1': 'silent' };
    const { call, waitsMs } = adminOf(states, first);
    for (let turn = 0; turn < 3; turn += 1) await call.scope({}, {});
    const change = changeNameServers(call, PutKvConfig, { namespace: 'n', key: 'k', value: 'v' }, {});
    await expect(change).rejects.toThrow('all name servers except two:1');
    expect(waitsMs.filter((ms) => ms > 200)).toHaveLength(1);
    states['two:1'] = 'has a record';
    expect((await call.scope({}, {})).stopped).toEqual([broker]);
  });

  it('takes a broker for running if one name server has its registration and a restarted one only its record', async () => {
    const { call } = adminOf({ 'one:1': 'has a record', 'two:1': 'has the master' }, first);
    expect(await call.scope({}, {})).toMatchObject({ masters: [broker], absent: [] });
  });
});
