import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { registerAs } from '@nestjs/config';
import { parse } from 'dotenv';
import { z } from 'zod';
import { databaseSettings } from './database/database.settings.js';

/** `.env.example` explains each setting. */
export const settingsSchema = z.object({
  HTTP_PORT: z.coerce.number().int().min(0).max(65535).default(3000),
  HTTP_HOST: z.string().default('127.0.0.1'),
  NAMESRV_ADDR: z.string().default('127.0.0.1:9876'),
  ROCKETMQ_ACCESS_KEY: z.string().optional(),
  ROCKETMQ_SECRET_KEY: z.string().optional(),
  ROCKETMQ_TLS_CA: z.string().optional(),
  PAYMENT_TIMEOUT_S: z.coerce.number().int().min(1).max(86_400).default(1800),
  ...databaseSettings,
});

export type Settings = Readonly<z.infer<typeof settingsSchema>>;

/**
 * An empty variable counts as not set, because docker compose passes on `${NAME}` as an empty string when NAME does not exist.
 * @throws Error with one line for each invalid setting
 */
export function validateEnv<T>(schema: z.ZodType<T>, env: NodeJS.ProcessEnv): T {
  const parsed = schema.safeParse(Object.fromEntries(Object.entries(env).filter(([, value]) => value !== '')));
  if (parsed.success) return parsed.data;
  throw new Error(`invalid settings\n${z.prettifyError(parsed.error)}`);
}

export function readSettings(env: NodeJS.ProcessEnv): Settings {
  // A deployment must not fall back on the servers for development.
  const missing = ['NAMESRV_ADDR', 'DATABASE_URL'].filter((name) => !env[name]);
  if (env.NODE_ENV === 'production' && missing.length > 0) throw new Error(`invalid settings\nset ${missing.join(' and ')} in production`);
  return validateEnv(settingsSchema, env);
}

/** Inject the values with `@Inject(settings.KEY)`. */
export const settings = registerAs('settings', () => readSettings(process.env));

/** Windows PowerShell writes files in UTF-16, in which dotenv would find no variables. The decoder follows the byte order mark. */
export function parseEnvFile(content: Buffer): Record<string, string> {
  const text = legacyHookDecode(content);
  // The decoder replaces invalid bytes, which would silently change a password.
  const line = text.split('\n').findIndex((one) => Object.values(parse(one)).join().includes('\uFFFD')) + 1;
  if (line > 0) throw new Error(`line ${line} of the .env file contains invalid UTF-8: save the file as UTF-8`);
  return parse(text);
}
