import { freeListenPort } from 'rocketmq-core/internal/testing';
import { buildServers, startBrokerProgram } from '../kit/programs.js';
import { playScenes } from './scenes.js';
import { brokerSettings, gatewaySettings, type StartServers } from './stage.js';

const startServers: StartServers = async (namesrvAddr, storePathRootDir) => {
  buildServers();
  const ports = { listenPort: await freeListenPort(), grpcServerPort: await freeListenPort() };
  const start = () => startBrokerProgram({ ...brokerSettings, ...gatewaySettings, ...ports, namesrvAddr, storePathRootDir });
  let broker = await start();
  return {
    brokerAddress: broker.address,
    grpcEndpoint: broker.grpcEndpoint,
    async restartBroker() {
      broker.program.child.kill('SIGTERM');
      await broker.program.exited;
      broker = await start();
    },
    stop: () => broker.program.kill(),
  };
};

describe('published clients at our broker', () => playScenes(startServers));
