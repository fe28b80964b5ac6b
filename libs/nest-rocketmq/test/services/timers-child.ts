// Fires timers until it is killed. It sends `null` to its parent when it has started, and the text of each warning or error.
import 'reflect-metadata';
import { startApplication, type Servers } from './timers/application.js';

async function main(): Promise<void> {
  const app = await startApplication(JSON.parse(process.argv[2] ?? '') as Servers, (text) => process.send?.(text));
  process.on('disconnect', () => void app.close());
  process.send?.(null);
}

void main();
