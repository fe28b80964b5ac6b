// A consumer without a graceful shutdown, whose call never ends. Argument: JSON with the folder of the compiled core, the name server, the name of
// topic and group, the load balancing, and the handler for SIGTERM. It is ready when the call has begun.
import { endWithParent, loader, tell } from './deadly.mjs';

const { folder, namesrvAddr, name, loadBalancing, handler } = JSON.parse(process.argv[2]);
endWithParent();
const handlers = {
  // Like signal-exit, it acts only as the sole listener.
  immediate: () => process.listenerCount('SIGTERM') === 0 && process.exit(7),
  delayed: () => setTimeout(() => process.exit(8), 20),
};
if (handler in handlers) process.once('SIGTERM', handlers[handler]);
const { ClientInstance } = await loader(folder)('client/index.js');
const client = new ClientInstance({ namesrvAddr, logger: { log: (_, text) => tell(text) } });
await client.start();
const onMessage = () => new Promise(() => tell('ready'));
await client.pushConsumer({ group: name, subscriptions: new Map([[name, '*']]), loadBalancing, invisibleTimeMs: 3000, onMessage }).start();
