// Starts the service with its page and the console. A copy of the service starts with src/main.ts instead.
// `npm start` raises V8's `--wasm-tiering-budget`, because optimizing the WebAssembly that PGlite runs only once delays its first start.
import 'reflect-metadata';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { readDemoSettings, type DemoSettings } from './demo-settings.js';
import { demoAddresses } from './demo.module.js';
import { isListenError, ServiceLogger } from './service-logger.js';
import { ShopModule } from './shop.module.js';
import { startService } from './start-service.js';

/** What the service prints when it has started: its addresses, and a first request to try. */
function startMessage(settings: DemoSettings, url: string, embedded: EmbeddedRocketMQ | undefined): string {
  const database = settings.DATABASE_URL === undefined ? `PGlite in ${settings.DATA_DIR}/orders` : 'PostgreSQL';
  const cluster = embedded
    ? [
        `name server  ${embedded.namesrvAddr}`,
        `broker       ${embedded.brokerAddr}, store in ${settings.DATA_DIR}/rocketmq`,
        `gRPC         ${embedded.grpcEndpoint ?? 'closed (GRPC_PORT opens it)'}`,
      ]
    : [`name server  ${settings.NAMESRV_ADDR ?? ''} (external cluster)`];
  const curl = `curl -s ${url}/orders -H 'Content-Type: application/json' -H 'Idempotency-Key: first' -d '{"customer":"ada","sku":"book","quantity":1}'`;
  return [
    '',
    ...cluster,
    `orders       ${url}/orders, ${database}`,
    `points       ${url}/points?customer=ada`,
    `notices      in the log, keys in ${settings.REDIS_URL === undefined ? 'memory' : 'Redis'}`,
    ...demoAddresses(process.env, url),
    '',
    'Place an order:',
    // cmd.exe knows only double quotes.
    process.platform === 'win32' ? curl.replaceAll('"', '\\"').replaceAll("'", '"') : curl,
    '',
  ].join('\n');
}

async function main(): Promise<void> {
  // The guard of the page and the console rejects all requests outside of development.
  process.env.NODE_ENV ??= 'development';
  const app = await startService(await ShopModule.register(), { logger: new ServiceLogger({ logLevels: ['log', 'warn', 'error'] }) });
  const settings = readDemoSettings(process.env);
  const embedded = settings.NAMESRV_ADDR === undefined ? app.get(EmbeddedRocketMQ, { strict: false }) : undefined;
  console.log(startMessage(settings, await app.getUrl(), embedded));
}

// A closed terminal makes every write fail, which must not end the process before its shutdown.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

await main().catch((error: unknown) => {
  // Nest has already logged the address.
  if (isListenError(error))
    console.error('Stop the program that is using this port, or set HTTP_PORT, NAMESRV_PORT, BROKER_PORT or GRPC_PORT.');
  else console.error(error instanceof Error ? error.message : String(error));
  process.exit(1);
});
