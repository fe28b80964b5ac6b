import { NestFactory } from '@nestjs/core';
import { AppModule } from './app.module.js';
import { settings, type Settings } from './settings.js';

// A closed terminal makes every write fail, which must not end the process before its shutdown.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

const app = await NestFactory.create(AppModule);
// On SIGTERM, Ctrl-C or the closing of the terminal, running listeners finish and the service leaves its consumer groups.
app.enableShutdownHooks();
const { HTTP_PORT, HTTP_HOST } = app.get<Settings>(settings.KEY);
await app.listen(HTTP_PORT, HTTP_HOST);
console.log(`The service is accepting orders at ${await app.getUrl()}/orders`);
