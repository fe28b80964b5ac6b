import { NameServer } from '../../src/namesrv/index.js';
import { type JavaConf, startJavaBroker, withoutTimer } from './java-cluster.js';
import type { Credentials } from '../../src/client/index.js';

/** The users of both clusters. A broker of 4.9 accepts no key of 6 characters or less. */
export const users = {
  admin: { accessKey: 'admin-user', secretKey: 'secret-of-the-admin' },
  shop: { accessKey: 'shop-user', secretKey: 'secret-of-the-shop' },
  /** May consume and may not send. */
  reader: { accessKey: 'reader-user', secretKey: 'secret-of-the-reader' },
} as const satisfies Record<string, Credentials>;

const account = ({ accessKey, secretKey }: Credentials, rights: Readonly<Record<string, string | boolean>>) =>
  [`- accessKey: ${accessKey}`, `secretKey: ${secretKey}`, ...Object.entries(rights).map(([key, value]) => `${key}: ${value}`)].join(
    '\n  ',
  );

const plainAcl = [
  'accounts:',
  account(users.admin, { admin: true }),
  account(users.shop, { admin: false, defaultTopicPerm: 'PUB|SUB', defaultGroupPerm: 'PUB|SUB' }),
  account(users.reader, { admin: false, defaultTopicPerm: 'SUB', defaultGroupPerm: 'SUB' }),
  '',
].join('\n');

const providers = 'org.apache.rocketmq.auth';
/** Where a broker of 5.x keeps its users. It has no default. */
export const userProviders = {
  authenticationMetadataProvider: `${providers}.authentication.provider.LocalAuthenticationMetadataProvider`,
  authorizationMetadataProvider: `${providers}.authorization.provider.LocalAuthorizationMetadataProvider`,
};

/** How each release checks its users. 5.x takes them from the file of 4.9 when it starts for the first time. */
const settings: Readonly<Record<string, JavaConf>> = {
  '5.5.1': {
    authenticationEnabled: true,
    authorizationEnabled: true,
    ...userProviders,
    innerClientAuthenticationCredentials: JSON.stringify(users.admin),
    migrateAuthFromV1Enabled: true,
  },
  '4.9.7': { aclEnable: true },
};

export interface SecuredCluster {
  readonly nameServers: string;
  stop(): Promise<void>;
}

/** An Apache broker that knows the `users`. Its name server is ours: those of Apache accept every client as well, and take long to start. */
export async function startSecuredCluster(version: string, conf: JavaConf = {}): Promise<SecuredCluster> {
  const nameServer = new NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const nameServers = nameServer.address;
  const all = { mappedFileSizeCommitLog: 16 * 1024 * 1024, ...withoutTimer, ...settings[version], ...conf };
  const broker = await startJavaBroker({ version, nameServers, conf: all, plainAcl }).catch(async (error: unknown) => {
    await nameServer.stop(0);
    throw error;
  });
  return {
    nameServers,
    async stop() {
      await broker.kill();
      await nameServer.stop(0);
    },
  };
}
