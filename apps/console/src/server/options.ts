import { type ClientOptions, type Clock, InvalidInput, type Logger } from 'rocketmq-core/client';
import { switchOption } from 'rocketmq-core/internal/client';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { z } from 'zod';
import type { MountedOutbox } from './mounted-outbox.js';
import { webFolder } from './web-folder.cjs';

const SILENT: Logger = { log: () => undefined };

export interface ConsoleOptions {
  /** How to reach the cluster. With `credentials`, the viewers of a guarded console act as that user and do not log in. */
  readonly connection: ClientOptions;
  /** Refuses every change; default false. */
  readonly readOnly?: boolean;
  /** The names under which browsers open the console, as `host` or `host:port`. `localhost` and IP addresses are always allowed. */
  readonly allowedHosts?: readonly string[];
  /** The folder of the built page; default: the page of this package. */
  readonly webRoot?: string;
  /** Receives logins, changes and unexpected errors. */
  readonly logger?: Logger;
  /** For caches, histories and sessions. Requests to the cluster use the clock of `connection`. */
  readonly clock?: Clock;
}

export interface HandlerOptions extends ConsoleOptions {
  /** Whether the caller decides who reaches the console. Default false: only users of the cluster have access. */
  readonly guarded?: boolean;
  /** Set by RocketMQConsoleModule. @internal */
  readonly outboxes?: () => readonly MountedOutbox[];
}

export type ConsoleSettings = Required<HandlerOptions>;

const hosts = z
  .array(
    z
      .string()
      .toLowerCase()
      .regex(/^[\w.-]+(?::\d{1,5})?$/),
  )
  .default([]);

/** @throws InvalidInput */
export function resolveOptions(options: HandlerOptions): ConsoleSettings {
  const allowedHosts = hosts.safeParse(options.allowedHosts).data;
  if (allowedHosts === undefined) {
    throw new InvalidInput(
      'allowedHosts',
      `allowedHosts is ${JSON.stringify(options.allowedHosts)}: expected a list of host names or host:port pairs`,
    );
  }
  return {
    // The lists of a cluster have full names, which a namespace would prefix a second time.
    connection: { logger: SILENT, ...options.connection, namespace: '' },
    guarded: switchOption('guarded', options.guarded, false),
    readOnly: switchOption('readOnly', options.readOnly, false),
    allowedHosts,
    outboxes: options.outboxes ?? (() => []),
    webRoot: options.webRoot ?? webFolder(),
    logger: options.logger ?? SILENT,
    clock: options.clock ?? new SystemClock(),
  };
}
