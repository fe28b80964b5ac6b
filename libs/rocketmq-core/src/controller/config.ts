import { int, type SettingsOf, text, within } from '../base/index.js';

/** Settings of a controller, with Java's names (ControllerConfig). */
export const controllerSettings = {
  controllerDLegerGroup: text('DefaultControllerGroup', 'Name of the group of controllers, the same on all of them.'),
  controllerDLegerPeers: text('', 'All controllers of the group: n0-host:port;n1-host:port;n2-host:port.'),
  controllerDLegerSelfId: text('n0', 'Which of controllerDLegerPeers this one is. It listens on that port.'),
  controllerStorePath: text('', 'Folder of the state of the controller.'),
  controllerRequestThreadPoolQueueCapacity: int(50_000, 'Maximum number of requests to the controller that run or wait.', { min: 1 }),
  scanInactiveMasterInterval: int(250, 'Time between two searches for silent masters. Java: 5000.', {
    correct: within(10, 60_000),
    unit: 'ms',
  }),
};

export type ControllerConfig = SettingsOf<typeof controllerSettings>;
