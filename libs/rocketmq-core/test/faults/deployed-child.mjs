// One process of a service. Argument: JSON with the folder of the compiled core, the name server, the plan of the member, and the port to which it
// reports each call. The call waits for the answer, so the reports of all processes arrive in their true order. On SIGTERM it leaves its group and ends.
import { endWithParent, loader, tell } from './deadly.mjs';

const { folder, namesrvAddr, plan, port } = JSON.parse(process.argv[2]);
endWithParent();
const load = loader(folder);
const { ClientInstance } = await load('client/index.js');
const { startMember } = await load('../test/deployments/member.js');
const client = new ClientInstance({ namesrvAddr });
await client.start();
await startMember(client, plan, ({ id, end }) => fetch(`http://127.0.0.1:${port}/${id}/${end}`));
process.on('SIGTERM', () => void client.shutdown().then(() => process.exit(0)));
tell('ready');
