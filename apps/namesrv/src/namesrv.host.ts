import type { ControllerStatus, NameServer, NameServerFigures } from 'rocketmq-core/namesrv';

/** The state of the name server for the management endpoints. */
export class NamesrvHost {
  private phase: 'starting' | 'ready' | 'stopping' = 'starting';

  constructor(private readonly server: NameServer) {}

  get state(): 'starting' | 'ready' | 'stopping' {
    return this.phase;
  }

  get address(): string {
    return this.server.address;
  }

  mayRead(login: Parameters<NameServer['mayRead']>[0]): boolean {
    return this.server.mayRead(login);
  }

  figures(): NameServerFigures {
    return this.server.figures();
  }

  controllerStatus(): ControllerStatus | undefined {
    return this.server.controllerStatus();
  }

  async start(): Promise<void> {
    await this.server.start();
    this.phase = 'ready';
  }

  stop(deadlineMs: number): Promise<void> {
    this.phase = 'stopping';
    return this.server.stop(deadlineMs);
  }
}
