import { startJavaBroker, startJavaNameServer, withoutTimer } from '../kit/java-cluster.js';
import { JavaProcess } from '../kit/java-process.js';
import { bodiesWithId, ForwardedCluster, startRoundTrips, TOPIC } from './forwarded-cluster.js';
import { NamespaceWiring } from './namespace-wiring.js';

const wiring = new NamespaceWiring();
let forwarded: ForwardedCluster | undefined;
afterAll(async () => {
  await forwarded?.stop();
  await JavaProcess.killAll();
  await wiring.close();
});

it('sends, consumes and finds messages through the forwarded ports of Apache 5.5.1', async () => {
  const place = { version: '5.5.1', machine: await wiring.attach() };
  const nameServer = await startJavaNameServer(place);
  const broker = await startJavaBroker({ ...place, nameServers: nameServer.address, conf: withoutTimer });
  forwarded = await ForwardedCluster.start(wiring, [nameServer.address, broker.address]);
  const namesrvAddr = forwarded.addressMap[nameServer.address];

  const client = await forwarded.client({ namesrvAddr });
  const roundTrip = await startRoundTrips(client);
  expect(await bodiesWithId(client, await roundTrip('mapped'))).toEqual(['mapped']);

  const producer = (await forwarded.client({ namesrvAddr, addressMap: undefined })).producer({ group: 'shop' });
  await producer.start();
  await expect(producer.send({ topic: TOPIC, body: 'unmapped' })).rejects.toThrow(`advertises the address ${broker.address}`);
});
