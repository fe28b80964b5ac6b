import { Logger } from '@nestjs/common';
import type { Clock, Timer } from 'rocketmq-core/client';
import { detached } from 'rocketmq-core/internal/runtime';
import { pastLogBuffer } from '../telemetry/log-entry.js';

const INIT_WAIT_MS = 10_000;

/** Reports work that waits for Nest's start hooks, which `NestFactory.create` and `startAllMicroservices` do not run. */
export class MissingInit {
  private readonly consequences = new Set<string>();
  private timer: Timer | undefined;
  private isStopped = false;

  /** @param hasBegun whether Nest has begun to run the hooks. Those of other modules, such as a migration, may then take any time */
  constructor(
    private readonly clock: Clock,
    private readonly hasBegun: () => boolean,
  ) {}

  /** @param consequence what happens for as long as the application is not initialized */
  expect(consequence: string): void {
    if (this.isStopped || this.hasBegun() || this.consequences.has(consequence)) return;
    this.consequences.add(consequence);
    this.timer ??= detached(() => this.clock.after(INIT_WAIT_MS, () => this.report()));
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private report(): void {
    this.timer = undefined;
    if (this.hasBegun()) return;
    const text = `${[...this.consequences].join(', and ')}, because Nest has not initialized the application: call app.init() or app.listen()`;
    pastLogBuffer(() => new Logger('RocketMQLifecycle').error(text));
  }
}
