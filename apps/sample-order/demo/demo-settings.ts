import { registerAs } from '@nestjs/config';
import { z } from 'zod';
import { settingsSchema, validateEnv } from '../src/settings.js';

const port = z.coerce.number().int().min(0).max(65535);

const schema = settingsSchema.extend({
  /** Without it a name server and a broker run inside this process. */
  NAMESRV_ADDR: z.string().optional(),
  NAMESRV_PORT: port.default(9876),
  BROKER_PORT: port.default(10911),
  /** For the 5.x SDKs. Default: 8081, if it is free. */
  GRPC_PORT: port.optional(),
  /** `redis://…`. Without it this process remembers in its memory which customers it has notified. */
  REDIS_URL: z.url({ protocol: /^rediss?$/ }).optional(),
});

export type DemoSettings = Readonly<z.infer<typeof schema>>;

export const readDemoSettings = (env: NodeJS.ProcessEnv): DemoSettings => validateEnv(schema, env);

/** Has the same token as the settings of the service, whose modules therefore get these values. */
export const demoSettings = registerAs('settings', () => readDemoSettings(process.env));
