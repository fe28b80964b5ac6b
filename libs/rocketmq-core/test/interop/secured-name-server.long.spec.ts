import { NameServer } from '../../src/namesrv/index.js';
import { type JavaServer, startJavaBroker, withoutTimer } from '../kit/java-cluster.js';
import { passwordOf, signedBy, SigningClient } from '../access/access-fixture.js';
import { GetRouteinfoByTopic } from '../../src/protocol/index.js';

// An Apache broker signs its registration when it has innerClientAuthenticationCredentials.
describe('our name server with access control', () => {
  const keys = (secretKey: string) => JSON.stringify({ accessKey: 'cluster', secretKey });
  const refusals: unknown[] = [];
  const nameServer = new NameServer({
    config: {
      listenPort: 0,
      authenticationEnabled: true,
      authorizationEnabled: true,
      innerClientAuthenticationCredentials: keys(passwordOf('cluster')),
      // The test helper asks for the cluster without a signature.
      authenticationWhitelist: '106',
      authorizationWhitelist: '106',
    },
    logger: { log: (_, message, fields) => void (message === 'a request was refused' && refusals.push(fields)) },
  });
  let broker: JavaServer;
  beforeAll(async () => {
    await nameServer.start();
    broker = await startJavaBroker({
      version: '5.5.1',
      nameServers: nameServer.address,
      conf: {
        ...withoutTimer,
        mappedFileSizeCommitLog: 16 * 1024 * 1024,
        authenticationMetadataProvider: 'org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider',
        innerClientAuthenticationCredentials: keys(passwordOf('cluster')),
      },
    });
  }, 240_000);
  afterAll(async () => {
    await broker.kill();
    await nameServer.stop(1000);
  }, 240_000);

  it('knows an Apache broker by its signature, and refuses none of its requests', async () => {
    const client = new SigningClient(nameServer.address, signedBy('cluster'));
    expect(await client.call(GetRouteinfoByTopic, { topic: 'TBW102' })).toMatchObject({ code: 0 });
    await client.close();
    expect(refusals).toEqual([]);
  });
});
