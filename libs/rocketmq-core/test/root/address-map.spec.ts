import { join } from 'node:path';
import { TestAuthority } from '../../testing/certificates.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { Machines } from '../failover/machines.js';
import { SetWatch, until } from '../failover/set-watch.js';
import { compileCore } from '../kit/compiled-core.js';
import { bodiesWithId, ForwardedCluster, startRoundTrips } from './forwarded-cluster.js';
import { NamespaceWiring } from './namespace-wiring.js';

const cleanups: (() => unknown)[] = [];
afterAll(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

/** The certificate names the three machines, but not the one that forwards their ports. */
async function startSet(wiring: NamespaceWiring) {
  const home = temporaryFolder('address-map');
  const authority = new TestAuthority();
  cleanups.push(
    () => home.remove(),
    () => authority.remove(),
    () => wiring.close(),
  );
  const compiled = join(home.folder, 'core');
  await compileCore(compiled);
  const subnet = (await wiring.ownAddress()).replace(/\.1$/, '');
  const hosts = [2, 3, 4].map((number) => `${subnet}.${number}`);
  const { cert, key } = authority.issue(hosts.map((host) => `IP:${host}`).join());
  const tls = {
    'tls.server.mode': 'enforcing',
    'tls.server.certPath': cert,
    'tls.server.keyPath': key,
    'tls.client.trustCertPath': authority.cert,
  } as const;
  const machines = new Machines({ compiled, folders: hosts.map((host) => join(home.folder, host)), wiring, tls });
  cleanups.push(() => machines.stop());
  await machines.start();
  return { machines, tls: { ca: authority.cert } };
}

it('sends, consumes and finds messages through the forwarded ports of a replica set with TLS, also after a failover', async () => {
  const wiring = new NamespaceWiring();
  const { machines, tls } = await startSet(wiring);
  const { namesrvAddr, controllerAddr } = machines.addresses;
  const brokers = machines.all.map(({ address }) => address);
  const forwarded = await ForwardedCluster.start(wiring, [...brokers, ...namesrvAddr.split(';'), ...controllerAddr.split(';')]);
  const { addressMap } = forwarded;
  cleanups.push(() => forwarded.stop());
  const watch = await SetWatch.start(machines.addresses, { tls, addressMap });
  cleanups.push(() => watch.stop());
  const { masterAddress } = await watch.inSync(3);

  const client = await forwarded.client({ namesrvAddr, tls });
  const roundTrip = await startRoundTrips(client);
  const before = await roundTrip('before');
  expect(await bodiesWithId(client, before)).toEqual(['before']);

  const unmapped = await forwarded.client({ namesrvAddr, tls, addressMap: (to) => (brokers.includes(to) ? undefined : addressMap[to]) });
  const { cluster } = unmapped.admin();
  await cluster.brokers();
  await expect(cluster.settings(masterAddress, { timeoutMs: 100 })).rejects.toThrow(`advertises the address ${masterAddress}`);
  await expect(cluster.settings(addressMap[masterAddress] ?? '')).rejects.toThrow('the server certificate is for');

  await machines.all.find(({ address }) => address === masterAddress)?.end();
  const after = await roundTrip('after');
  const findBoth = async () => [...(await bodiesWithId(client, before)), ...(await bodiesWithId(client, after))];
  expect(await until('both messages are found', findBoth, ({ length }) => length === 2)).toEqual(['before', 'after']);
});
