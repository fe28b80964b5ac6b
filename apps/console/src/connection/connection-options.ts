import { Option } from 'commander';
import { type ClientOptions, type Credentials, InvalidInput, type TlsOptions } from 'rocketmq-core/client';

type Environment = NonNullable<ClientOptions['env']>;

/** The parsed values of `connectionOptions`. */
export interface ConnectionFlags {
  readonly namesrvAddr?: string;
  readonly addressMap?: string;
  readonly accessKey?: string;
  readonly tls?: boolean;
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsServerName?: string;
}

const LOCAL_NAME_SERVER = '127.0.0.1:9876';

/** The options that say how to reach a cluster. The secret key has none, because other users of a host can read command lines. */
export const connectionOptions = (): Option[] => [
  new Option(
    '-n, --namesrvAddr <addresses>',
    `the name server addresses, separated by semicolons (default: NAMESRV_ADDR, or ${LOCAL_NAME_SERVER} if that is not set)`,
  ),
  new Option(
    '--addressMap <pairs>',
    'the addresses to dial in place of advertised ones, as host:port=host:port, separated by commas (default: ROCKETMQ_ADDRESS_MAP)',
  ).argParser((pairs, earlier: string | undefined) => (earlier === undefined ? pairs : `${earlier},${pairs}`)),
  new Option('--accessKey <user>', 'the username (default: ROCKETMQ_ACCESS_KEY); the password is read from ROCKETMQ_SECRET_KEY'),
  new Option('--tls', 'connect over TLS; implied by the other TLS options'),
  new Option('--tlsCa <file>', 'the CA certificates to trust, in PEM format (default: ROCKETMQ_TLS_CA)'),
  new Option('--tlsCert <file>', 'the client certificate, in PEM format (default: ROCKETMQ_TLS_CERT)'),
  new Option('--tlsKey <file>', 'the private key for the client certificate, in PEM format (default: ROCKETMQ_TLS_KEY)'),
  new Option('--tlsServerName <name>', 'the host name to verify server certificates against (default: the host in the server address)'),
];

/** A flag overrides its variable. An empty variable counts as unset. @throws InvalidInput */
export function clientOptionsOf(flags: ConnectionFlags, env: Environment): ClientOptions & { readonly credentials?: Credentials } {
  return {
    env,
    namesrvAddr: flags.namesrvAddr ?? (env.NAMESRV_ADDR || LOCAL_NAME_SERVER),
    addressMap: addressMapOf(flags.addressMap ?? env.ROCKETMQ_ADDRESS_MAP),
    credentials: credentialsOf(flags.accessKey ?? env.ROCKETMQ_ACCESS_KEY, env),
    tls: tlsOf(flags, env),
  };
}

/** Accepts semicolons too, because they separate the addresses of name servers. The client checks the addresses. */
function addressMapOf(text = ''): Record<string, string> | undefined {
  const pairs = text.split(/[,;]/).filter((pair) => pair.trim() !== '');
  const entries = pairs.map((pair) => {
    const [from, to, ...rest] = pair.split('=').map((address) => address.trim());
    if (from && to && rest.length === 0) return [from, to] as const;
    throw new InvalidInput('addressMap', `the addressMap entry ${JSON.stringify(pair)} is not valid: expected host:port=host:port`);
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function credentialsOf(accessKey: string | undefined, env: Environment): Credentials | undefined {
  const secretKey = env.ROCKETMQ_SECRET_KEY;
  if (!accessKey && !secretKey) return undefined;
  if (!accessKey)
    throw new InvalidInput(
      'accessKey',
      'ROCKETMQ_SECRET_KEY is set, but the username is missing: set ROCKETMQ_ACCESS_KEY or use --accessKey',
    );
  if (!secretKey) throw new InvalidInput('secretKey', `the password for ${accessKey} is missing: set ROCKETMQ_SECRET_KEY`);
  return { accessKey, secretKey, securityToken: env.ROCKETMQ_SECURITY_TOKEN || undefined };
}

function tlsOf(flags: ConnectionFlags, env: Environment): TlsOptions | boolean {
  const options = {
    ca: flags.tlsCa ?? (env.ROCKETMQ_TLS_CA || undefined),
    cert: flags.tlsCert ?? (env.ROCKETMQ_TLS_CERT || undefined),
    key: flags.tlsKey ?? (env.ROCKETMQ_TLS_KEY || undefined),
    servername: flags.tlsServerName,
  };
  return Object.values(options).some((value) => value !== undefined) ? options : flags.tls === true;
}
