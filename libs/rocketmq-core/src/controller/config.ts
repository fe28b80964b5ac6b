import { int, type SettingsOf, text, clampedTo } from '../base/index.js';

/** Settings of a controller, with Java's names (ControllerConfig). */
export const controllerSettings = {
  controllerDLegerGroup: text('DefaultControllerGroup', 'Name of the controller group. It must be the same on all controllers.'),
  controllerDLegerPeers: text('', 'All controllers in the group, in the form n0-host:port;n1-host:port;n2-host:port.'),
  controllerDLegerSelfId: text('n0', 'ID of this controller in controllerDLegerPeers. The controller listens on the port listed there.'),
  controllerStorePath: text('', 'Directory in which the controller stores its state.'),
  controllerRequestThreadPoolQueueCapacity: int(50_000, 'Maximum number of running or queued requests to the controller.', { min: 1 }),
  scanInactiveMasterInterval: int(250, 'Interval between scans for inactive masters. The default in Apache RocketMQ is 5000.', {
    correct: clampedTo(10, 60_000),
    unit: 'ms',
  }),
};

export type ControllerConfig = SettingsOf<typeof controllerSettings>;
