// A name server and a broker in one process, which stop gracefully at SIGTERM. Argument: JSON with the folder of the compiled core and the
// settings of both. Prints `ready`.
import { endWithParent, loader, tell } from './deadly.mjs';

const { folder, namesrv, settings } = JSON.parse(process.argv[2]);
endWithParent();
const load = loader(folder);
const { Broker } = await load('broker/index.js');
const { NameServer } = await load('namesrv/index.js');

const nameServer = new NameServer({ config: namesrv });
await nameServer.start();
const broker = new Broker({ config: { ...settings, namesrvAddr: nameServer.address } });
await broker.start();
process.once('SIGTERM', async () => {
  await broker.stop(5000);
  await nameServer.stop(5000);
  process.exit(0);
});
tell('ready');
