// Forwards ports, as an SSH tunnel does. Argument: JSON that maps each target to the address at which to listen for it. Prints `ready`.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { endWithParent, tell } from './deadly.mjs';

const endpointOf = (address) => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) });

endWithParent();
for (const [target, entrance] of Object.entries(JSON.parse(process.argv[2]))) {
  const server = createServer((near) => pipeline(near, connect(endpointOf(target)), near, () => undefined));
  await once(server.listen(endpointOf(entrance)), 'listening');
}
tell('ready');
