import { Logger } from '@nestjs/common';
import type { Timer } from 'rocketmq-core/client';
import { Loop } from 'rocketmq-core/internal/runtime';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { coreLogger } from '../../telemetry/core-logger.js';
import { DEFAULT_CONNECTION } from '../../rocketmq.tokens.js';
import type { ListenerExplorer } from './listener.explorer.js';

interface Transport {
  readonly isConnected: boolean;
  readonly isListening: boolean;
  readonly patternHandlerNames: readonly string[];
}

const CONTEXT = 'RocketMQLifecycle';
/** Time after the start of the application in which its microservices usually have started, too. */
const MICROSERVICE_START_MS = 10_000;
/** Nest does not announce a lazily loaded module, and calls none of its lifecycle hooks. */
const SEARCH_MS = 10_000;

/** Finds the declared listeners of a connection that nothing starts, and warns about each once. */
export class UnstartedListeners {
  private readonly logger = new Logger(CONTEXT);
  private readonly search: Loop;
  private readonly ofLazyModules: string[] = [];
  private known = new Set<string>();
  private unconnected: string[] = [];
  private classCount = 0;
  private lateCheck: Timer | undefined;
  private withoutMicroservice: string | undefined;

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly explorer: ListenerExplorer,
    private readonly transport: Transport,
    private readonly onMissingMicroservice: () => void,
  ) {
    const { clock } = connection;
    const run = () => this.searchLazyModules();
    this.search = new Loop({ name: 'listener discovery', clock, logger: coreLogger(CONTEXT), periodMs: SEARCH_MS, run });
  }

  /** Call it when the application has started. */
  start(): void {
    this.classCount = this.explorer.classCount;
    this.known = new Set(this.explorer.declaredListeners(this.connection.name));
    this.search.start();
    if (!this.transport.isListening) this.awaitMicroservice();
  }

  stop(): Promise<void> {
    this.lateCheck?.cancel();
    // A test often ends before the check is due.
    this.warnIfUnconnected();
    return this.search.stop();
  }

  /** The warnings that still hold. */
  current(): readonly string[] {
    this.search.kick();
    const { withoutMicroservice, ofLazyModules } = this;
    return withoutMicroservice === undefined || this.transport.isListening ? ofLazyModules : [withoutMicroservice, ...ofLazyModules];
  }

  private searchLazyModules(): void {
    const { classCount } = this.explorer;
    if (classCount === this.classCount) return;
    this.classCount = classCount;
    const names = this.explorer.declaredListeners(this.connection.name).filter((name) => !this.known.has(name));
    if (names.length === 0) return;
    for (const name of names) this.known.add(name);
    this.ofLazyModules.push(
      this.warn(names, "the listener's module was loaded lazily. Import the module eagerly, or call register() on the listener registry"),
    );
  }

  // An application may connect and start its microservices after `listen`.
  private awaitMicroservice(): void {
    const { connection, explorer, transport } = this;
    const waiting = [...explorer.controllerListeners(connection.name), ...transport.patternHandlerNames];
    if (waiting.length === 0 && !transport.isConnected) return;
    if (!transport.isConnected) this.unconnected = [...waiting];
    this.lateCheck = connection.clock.after(MICROSERVICE_START_MS, () => {
      if (transport.isListening) return;
      this.warnIfUnconnected();
      if (transport.isConnected && waiting.length > 0) this.withoutMicroservice = this.warn(waiting, 'call app.startAllMicroservices()');
      this.onMissingMicroservice();
    });
  }

  // This is only a warning, because a standalone transport or another application in the process may serve the controllers.
  private warnIfUnconnected(): void {
    const names = this.unconnected.splice(0);
    if (names.length === 0 || this.transport.isConnected) return;
    const { name } = this.connection;
    const token = name === DEFAULT_CONNECTION ? 'RocketMQServer' : `serverToken('${name}')`;
    this.warn(names, `call app.connectMicroservice({ strategy: app.get(${token}) }) and app.startAllMicroservices()`);
  }

  private warn(names: readonly string[], remedy: string): string {
    const warning = `${names.join(', ')} will not consume messages: ${remedy}`;
    this.logger.warn(warning);
    return warning;
  }
}
