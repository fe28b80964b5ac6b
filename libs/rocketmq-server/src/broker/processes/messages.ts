// What the parent and a child send each other over Node's IPC channel. Settings travel this way too, so that no secret is on a command line.
import type { Metric } from 'rocketmq-core/broker';
import type { GrpcSettings } from 'rocketmq-core/internal/service';
import type { LogLevel } from 'rocketmq-core/internal/runtime';
import type { Health } from '../../monitoring/index.js';
import type { BrokerAppSettings } from '../broker-settings.js';

export type Command =
  /** The result is the address of the broker. */
  | { readonly kind: 'startBroker'; readonly settings: BrokerAppSettings }
  /** Opens the gateway in the process of a broker. The result is its endpoint, if the port has opened. */
  | { readonly kind: 'openGateway'; readonly config: Partial<GrpcSettings> }
  /** Opens a gateway in a process without a broker. The result is its endpoint. */
  | { readonly kind: 'startGateway'; readonly settings: BrokerAppSettings; readonly brokerAddress: string }
  /** Reports of the kind `metric` precede the result. */
  | { readonly kind: 'metrics' }
  | { readonly kind: 'stop'; readonly deadlineMs: number };

export interface Request {
  readonly id: number;
  readonly command: Command;
}

export interface Status {
  readonly health: Health & { readonly reason?: string };
  readonly readiness: Health & { readonly reason?: string };
}

export type Report =
  | { readonly kind: 'result'; readonly id: number; readonly value: string | undefined }
  | { readonly kind: 'error'; readonly id: number; readonly reason: string }
  | { readonly kind: 'metric'; readonly id: number; readonly metric: Metric }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly message: string; readonly fields: object | undefined }
  /** Log lines that the child has dropped, because the parent was not reading them. */
  | { readonly kind: 'lostLines'; readonly count: number }
  | { readonly kind: 'status'; readonly status: Status }
  /** The store can never work again. */
  | { readonly kind: 'failure'; readonly reason: string };
