// A connection that an application creates itself knows nothing of Nest's container, so the testing module reaches it through `globalThis`.
import type { ClientInstance } from 'rocketmq-core/client';

type LookUp = (topic: string) => Promise<unknown>;

interface TestBroker {
  readonly connectionOptions: { readonly watchApplication?: unknown };
  admits(address: string, client: ClientInstance): boolean;
  receives(lookUp: LookUp): Promise<boolean>;
}

interface RunningTests {
  readonly brokers: Set<TestBroker>;
  /** The open applications that `RocketMQTestingModule.override` has moved to a test broker. */
  readonly applications: Set<object>;
}

const KEY = Symbol.for('nest-rocketmq.running-tests');

export const runningTests = (): RunningTests =>
  ((globalThis as { [KEY]?: RunningTests })[KEY] ??= Object.seal({ brokers: new Set<never>(), applications: new Set<object>() }));

/** Decides whether a connection may use a name server. It allows everything unless a test is running. */
export class TestGuard {
  /** A connection of RocketMQModule has been moved to a test broker, or belongs to another application. */
  isOfModule = false;
  /** Outlasts its application, because a connection that starts in the background keeps trying. */
  private isInTest = false;

  constructor(private readonly connection: { unwrap(): ClientInstance }) {}

  async receives(lookUp: LookUp, address: string): Promise<boolean> {
    const { brokers, applications } = runningTests();
    if ([...brokers].some((broker) => broker.admits(address, this.connection.unwrap())) || this.isOfModule) return true;
    this.isInTest ||= applications.size > 0;
    if (!this.isInTest) return true;
    for (const broker of brokers) if (await broker.receives(lookUp)) return true;
    return false;
  }

  refusal(address: string): string {
    return (
      `a connection in this test leads to ${address}, which is not a test broker. Use the connection of RocketMQModule, register the client with ` +
      'ClientsModule, or pass testing.connectionOptions. To use that cluster on purpose, import RocketMQModule in a separate application'
    );
  }
}
