import type { Command } from '../protocol/index.js';
import { route, type Handler, type Request, type Route } from '../remoting/index.js';
import type { Clock, Logger } from '../runtime/index.js';
import type { ControllerConfig } from './config.js';
import type { Coordinator } from './coordinator.js';
import type { Member } from './group/members.js';
import type { PeerLinks } from './group/peer-links.js';
import type { RaftLoop } from './group/raft-loop.js';
import type { ReplicaSets } from './group/state-file.js';
import type { HeartbeatTable } from './sets/heartbeat-table.js';

/** The parts of a controller that its requests use. */
export interface ControllerParts {
  readonly config: ControllerConfig;
  /** With the ports in use. */
  readonly members: () => readonly Member[];
  readonly links: PeerLinks;
  readonly register: RaftLoop<ReplicaSets>;
  readonly coordinator: Coordinator;
  readonly heartbeats: HeartbeatTable;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Changes that wait for a commit must not keep out the messages that commit them, nor heartbeats. */
export const controllerLanes = (config: ControllerConfig) => ({
  default: config.controllerRequestThreadPoolQueueCapacity,
  heartbeat: 10_000,
  peer: 1000,
});

export function serve<C extends Command>(
  command: C,
  lane: keyof ReturnType<typeof controllerLanes>,
  answer: (request: Request<C>, parts: ControllerParts) => ReturnType<Handler<C>>,
): (parts: ControllerParts) => Route {
  return (parts) => route(command, (request: Request<C>) => answer(request, parts), lane);
}
