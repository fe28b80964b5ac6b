import 'reflect-metadata';
import { AppModule } from './app.module.js';
import { startService } from './bootstrap.js';

const app = await startService(await AppModule.register());
console.log(`The service takes orders at ${await app.getUrl()}/orders`);
