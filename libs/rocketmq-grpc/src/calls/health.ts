import { KIB } from 'rocketmq-core/internal/base';
import type { Call } from '../server/call.js';
import type { Codec } from '../wire/codec.js';
import { Code } from '../wire/enums.js';
import { GrpcRefusal, GrpcStatus, statusOf } from '../wire/status.js';

const CHECK = '/grpc.health.v1.Health/Check';
const WATCH = '/grpc.health.v1.Health/Watch';
const REQUEST_LIMIT = { sizeMax: KIB, code: Code.PAYLOAD_TOO_LARGE };
const ServingStatus = { SERVING: 1, NOT_SERVING: 2, SERVICE_UNKNOWN: 3 } as const;

export const isHealthPath = (path: string): boolean => path === CHECK || path === WATCH;

/** The service grpc.health.v1. It needs no login, because the probes of Kubernetes and of balancers cannot sign. */
export class Health {
  private status: number = ServingStatus.SERVING;
  private readonly watches = new Set<Call>();

  /** @param service the name that is known beside the empty one, which stands for the whole server */
  constructor(
    private readonly service: string,
    private readonly codec: Codec,
  ) {}

  async serve(call: Call): Promise<void> {
    try {
      const { service } = this.codec.decode('HealthCheckRequest', await call.readOne(REQUEST_LIMIT));
      const isKnown = service === '' || service === this.service;
      if (call.header(':path') === WATCH) await this.watch(call, isKnown ? this.status : ServingStatus.SERVICE_UNKNOWN);
      else if (isKnown) call.end(this.response(this.status));
      else call.end(undefined, GrpcStatus.NOT_FOUND, 'unknown service');
    } catch (error) {
      call.end(undefined, error instanceof GrpcRefusal ? error.grpcStatus : GrpcStatus.RESOURCE_EXHAUSTED, statusOf(error).message);
    }
  }

  stop(): void {
    this.status = ServingStatus.NOT_SERVING;
    for (const call of this.watches) call.end(this.response(this.status), GrpcStatus.UNAVAILABLE, 'the gateway is stopping');
  }

  private async watch(call: Call, status: number): Promise<void> {
    call.removeDeadline();
    call.write(this.response(status));
    this.watches.add(call);
    await call.closed;
    this.watches.delete(call);
  }

  private response(status: number): Buffer {
    return this.codec.encode('HealthCheckResponse', [{ status }]);
  }
}
