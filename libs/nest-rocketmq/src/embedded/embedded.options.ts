import { Logger } from '@nestjs/common';
import type { BrokerConfig, BrokerOptions } from 'rocketmq-core/broker';
import { brokerSettings } from 'rocketmq-core/internal/broker';
import { OperationFailed } from 'rocketmq-core/client';
import { parseSwitch } from 'rocketmq-core/internal/client';
import type { NamesrvConfig } from 'rocketmq-core/namesrv';
import { namesrvSettings } from 'rocketmq-core/internal/namesrv';
import { grpcSettings, reviewConfig, type GrpcSettings } from 'rocketmq-core/internal/service';
import { join, resolve } from 'node:path';

/** The options of the embedded servers, for development, tests and small installations on one machine. */
export interface EmbeddedRocketMQOptions {
  /** Folder for the message store and the settings of the name server. Default `./data`. */
  readonly dataDir?: string;
  /** Port of the name server; 0 selects a free one, preferably that of the previous start. Default 9876. */
  readonly namesrvPort?: number;
  /** Port of the broker; 0 selects a free one. The broker also uses the port 2 below. Default 10911. */
  readonly brokerPort?: number;
  /** Opens port 8081 for the official 5.x SDKs; `{ grpcServerPort: 0 }` selects a free one. Needs the package `rocketmq-grpc`. Default false. */
  readonly grpc?: boolean | Partial<GrpcSettings>;
  /** 3 to 5 starts a replica set with fail-over instead of one broker, on ports 10 apart. Default 1. */
  readonly replicas?: number;
  /**
   * Refuses what a hosted cluster behind Apache's proxy refuses: messages that do not fit the type of their topic, missing topics and groups, requests
   * and replies, shared messages, and administration. EmbeddedRocketMQModule creates the topics and groups that the application declares. Not with
   * `replicas`. Default false.
   */
  readonly hosted?: boolean;
  /** Further settings of the name server, with the keys of namesrv.conf. Default: none. */
  readonly namesrv?: Partial<NamesrvConfig>;
  /** Further settings of the broker, with the keys of broker.conf. Default: none. */
  readonly broker?: Partial<BrokerConfig>;
  /** The clock of both servers, for tests. Default: the system clock. */
  readonly clock?: BrokerOptions['clock'];
  /** Replaces request handlers of the broker, for tests. */
  readonly intercept?: BrokerOptions['intercept'];
  /** Sees the requests to both servers, for tests. @internal */
  readonly requestHook?: BrokerOptions['requestHook'];
  /**
   * Called once when a disk error has stopped the store. The broker then answers every send with an error until it is restarted. End the process
   * here, so that its supervisor restarts it. Default: the process continues, and reports the error in its log and health.
   */
  readonly onFailure?: (reason: string) => void;
  /** How long a shutdown waits for running requests of both servers, in milliseconds. Default 5000. */
  readonly stopTimeoutMs?: number;
}

/** Treats keys that the servers do not have as the server programs do. @throws OperationFailed `refused` */
function reviewKeys({ namesrv = {}, broker = {}, grpc }: EmbeddedRocketMQOptions): void {
  const reviews = [reviewConfig(namesrvSettings, namesrv), reviewConfig(brokerSettings, broker)];
  const gateway = parseSwitch(grpc);
  if (gateway && gateway !== true) reviews.push(reviewConfig(grpcSettings, gateway));
  for (const { refusals, warnings } of reviews) {
    if (refusals.length > 0) throw new OperationFailed('refused', refusals.join('; '));
    for (const { message, keys } of warnings) new Logger('EmbeddedRocketMQ').warn(`${message}: ${keys.join(', ')}`);
  }
}

/** A configuration file may give the name as a number. */
export const dataFolder = ({ dataDir }: EmbeddedRocketMQOptions): string => resolve(String(dataDir ?? 'data'));

/** The configuration of name server and broker. The address of the name server is added when it is known. */
export function embeddedSettings(options: EmbeddedRocketMQOptions): {
  readonly namesrv: Partial<NamesrvConfig>;
  readonly broker: Partial<BrokerConfig>;
} {
  const folder = dataFolder(options);
  const settings = {
    namesrv: { listenPort: options.namesrvPort ?? 9876, kvConfigPath: join(folder, 'namesrv', 'kvConfig.json'), ...options.namesrv },
    broker: { listenPort: options.brokerPort ?? 10_911, storePathRootDir: join(folder, 'store'), ...options.broker },
  };
  reviewKeys({ ...options, ...settings });
  return settings;
}
