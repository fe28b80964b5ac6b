// Name server, controller and replica of one machine. Argument: JSON with the folder of the compiled core, the settings of both servers, the id of the
// boot, and the ports of the relays that lead to the ports of other machines. Prints `ready` and its log.
// SIGUSR2 stalls the disk of the broker, and the next one releases it.
import { endWithParent, loader, tell } from './deadly.mjs';

const { folder, nameServer, broker, bootId, relays } = JSON.parse(process.argv[2]);
endWithParent();
const load = loader(folder);
const { Replica } = await load('broker/index.js');
const { NameServer } = await load('namesrv/index.js');
const { systemNetwork } = await load('remoting/index.js');
const { NodeFileSystem } = await load('runtime/index.js');

/** The syncs that wait while the disk is stalled. */
let stalled;
process.on('SIGUSR2', () => {
  stalled?.forEach((release) => release());
  stalled = stalled === undefined ? [] : undefined;
});

class StallingFiles extends NodeFileSystem {
  openSync(...args) {
    const file = super.openSync(...args);
    const datasync = file.datasync.bind(file);
    file.datasync = () => datasync().then(() => stalled && new Promise((release) => stalled.push(release)));
    return file;
  }
}

const network = { ...systemNetwork, dial: ({ host, port }, options) => systemNetwork.dial({ host, port: relays[port] ?? port }, options) };
const logger = { log: (level, message, fields) => level !== 'debug' && tell(`${level} ${message} ${JSON.stringify(fields ?? {})}`) };
await new NameServer({ config: nameServer, logger, network }).start();
const replica = new Replica({ config: broker, logger, network, bootId, files: new StallingFiles() });
replica.onFailure((reason) => {
  tell(`failed: ${reason}`);
  process.exit(1);
});
await replica.start();
process.on('SIGTERM', () => void replica.stop(5000).then(() => process.exit(0)));
tell('ready');
