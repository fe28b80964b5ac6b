type Task = () => Promise<void>;

/**
 * Holds back consumers until the application is ready. In the start order that Nest documents for hybrid applications, `listen` of a transport runs
 * before `onModuleInit` and `onApplicationBootstrap`.
 */
export class ReadyGate {
  private opened = false;
  private waiting: Task[] = [];

  /** @param onWait called when a task begins to wait */
  constructor(private readonly onWait: () => void) {}

  get isOpen(): boolean {
    return this.opened;
  }

  /** Runs the task when the gate opens. An error of the task rejects `open`. */
  whenOpen(task: Task): void {
    this.waiting.push(task);
    this.onWait();
  }

  /** Opens the gate and resolves when all waiting tasks have ended. */
  async open(): Promise<void> {
    this.opened = true;
    await Promise.all(this.waiting.splice(0).map((task) => task()));
  }

  /** For an application that is ready from the beginning. */
  static alreadyOpen(): ReadyGate {
    const gate = new ReadyGate(() => undefined);
    gate.opened = true;
    return gate;
  }
}
