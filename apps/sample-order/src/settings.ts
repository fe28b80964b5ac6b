import { registerAs } from '@nestjs/config';
import { z } from 'zod';

const port = z.coerce.number().int().min(0).max(65535);

const schema = z.object({
  HTTP_PORT: port.default(3000),
  HTTP_HOST: z.string().default('127.0.0.1'),
  /** Name servers of a RocketMQ cluster. Without them a name server and a broker run inside this process. */
  NAMESRV_ADDR: z.string().optional(),
  /** The keys of this service, for a cluster with access control. */
  ROCKETMQ_ACCESS_KEY: z.string().optional(),
  ROCKETMQ_SECRET_KEY: z.string().optional(),
  /** The authority that signed the certificates of the cluster, as PEM text or a path. Switches TLS on. */
  ROCKETMQ_TLS_CA: z.string().optional(),
  NAMESRV_PORT: port.default(9876),
  BROKER_PORT: port.default(10911),
  /** For the 5.x SDKs. Default: 8081, if it is free. */
  GRPC_PORT: port.optional(),
  DATA_DIR: z.string().default('./data'),
  /** How long an order may stay unpaid before it is cancelled, in seconds. */
  PAYMENT_TIMEOUT_S: z.coerce.number().int().min(1).max(86_400).default(1800),
  /** `postgres://…`. Without it an embedded PostgreSQL (PGlite) stores the orders in DATA_DIR. */
  DATABASE_URL: z.url({ protocol: /^postgres(ql)?$/ }).optional(),
  /** `redis://…`. Without it this process remembers in its memory which orders have earned their points. */
  REDIS_URL: z.url({ protocol: /^rediss?$/ }).optional(),
});

export type Settings = Readonly<z.infer<typeof schema>>;

/**
 * An empty variable is not set: docker compose passes on `${NAME}` as an empty text when NAME does not exist.
 * @throws Error with one line for each invalid setting
 */
export function readSettings(env: NodeJS.ProcessEnv): Settings {
  const parsed = schema.safeParse(Object.fromEntries(Object.entries(env).filter(([, value]) => value !== '')));
  if (parsed.success) return parsed.data;
  throw new Error(`invalid settings\n${z.prettifyError(parsed.error)}`);
}

/** Inject the values with `@Inject(settings.KEY)`. */
export const settings = registerAs('settings', () => readSettings(process.env));

/** The client options for a cluster with access control or TLS. */
export function clusterAccess(values: Settings) {
  const { ROCKETMQ_ACCESS_KEY: accessKey = '', ROCKETMQ_SECRET_KEY: secretKey = '', ROCKETMQ_TLS_CA: ca } = values;
  return {
    credentials: accessKey === '' && secretKey === '' ? undefined : { accessKey, secretKey },
    tls: ca === undefined ? false : { ca },
  };
}
