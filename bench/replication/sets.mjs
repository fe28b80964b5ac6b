// The replica sets that the bench compares. Both contestants get the same files, with every setting whose defaults differ.
import { join } from 'node:path';
import { startServer, writeConf } from '../kit/contestants.mjs';

const slave = { brokerRole: 'SLAVE', brokerId: 1 };
const elected = { enableControllerMode: true, allAckInSyncStateSet: true, minInSyncReplicas: 2 };

/** The settings of each broker of a mode. Every set has two copies, so that the modes can be compared. */
export const modes = {
  single: [{}],
  async: [{ brokerRole: 'ASYNC_MASTER' }, slave],
  sync: [{ brokerRole: 'SYNC_MASTER', inSyncReplicas: 2, totalReplicas: 2 }, slave],
  controller: [elected, elected],
};

/** Name server, controller, and four for each of two brokers. */
export const portCount = 10;

/** Returns at once; the caller waits for the ports. The brokers start by `startBroker`, so that each finds the servers before it. */
export function startSet(name, mode, { folder, firstPort }, options) {
  const controllerAddr = `127.0.0.1:${firstPort + 1}`;
  const controller = {
    enableControllerInNamesrv: true,
    controllerDLegerGroup: 'bench',
    controllerDLegerPeers: `n0-${controllerAddr}`,
    controllerDLegerSelfId: 'n0',
    controllerStorePath: join(folder, 'controller'),
  };
  const places = modes[mode].map((settings, at) => {
    const place = { folder: join(folder, String(at)), ports: { namesrv: firstPort, broker: firstPort + 4 * (at + 1) } };
    const confFiles = writeConf({
      ...place,
      flush: options.flush,
      // An Apache slave reports first after one heartbeat interval.
      settings: { ...settings, brokerIP2: '127.0.0.1', controllerAddr, haSendHeartbeatInterval: 1000 },
      namesrvSettings: mode === 'controller' ? controller : {},
    });
    return { ...place, confFiles };
  });
  return {
    nameServer: startServer(name, 'namesrv', places[0], options),
    brokerPorts: places.map(({ ports }) => ports.broker),
    startBroker: (at) => startServer(name, 'broker', places[at], options),
  };
}
