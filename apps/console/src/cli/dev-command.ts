import { isIP } from 'node:net';
import { Command, Option } from 'commander';
import { expected, integer, listOf, name, type ValueType } from './definition/values.js';

/** The parsed options of `devCommand`. */
export interface DevFlags {
  readonly namesrvPort: number;
  readonly brokerPort: number;
  readonly grpcPort?: number;
  readonly grpcNamespace?: string;
  readonly consolePort: number;
  readonly managementPort?: number;
  readonly hosted?: number;
  readonly dataDir?: string;
  readonly temporary?: true;
  readonly host: string;
  readonly advertisedHost?: string;
  readonly allowedHosts?: readonly string[];
  readonly allowAnonymous?: true;
  readonly json?: true;
  readonly verbose?: true;
}

const port: ValueType<number> = { ...integer(0, 65_535), placeholder: 'port' };

/** A name whose last part is a number is a mistyped address. */
const hostName = (word: string): string => (/^([\w-]+\.)*(?!\d+$)[\w-]+$/.test(word) ? word : expected('a host name without a port'));

const host: ValueType<string> = { placeholder: 'host', parse: (word) => (isIP(word) === 0 ? hostName(word) : word) };

const option = <T>(long: string, type: ValueType<T>, help: string): Option =>
  new Option(`--${long} <${type.placeholder}>`, help).argParser(type.parse);

/** The options of `rocketmq dev`, for its parser, the help and the completion scripts. */
export const devCommand = (): Command =>
  new Command('dev')
    .description('Run a local RocketMQ cluster with a name server, a broker and the console')
    .optionsGroup('Ports (use 0 to pick a free port):')
    .addOption(option('namesrvPort', port, 'the name server port').default(9876))
    .addOption(
      option('brokerPort', port, 'the broker port; the broker also listens on the VIP port, which is this port minus 2').default(10_911),
    )
    .addOption(
      option(
        'grpcPort',
        { ...integer(-1, 65_535), placeholder: 'port' },
        'the gRPC port for the 5.x SDKs; -1 disables it (default: 8081 on loopback, if it is free)',
      ),
    )
    .addOption(option('consolePort', port, 'the console port').default(8082))
    .addOption(
      option('managementPort', port, 'the port for /healthz, /readyz and /metrics (default: 10915, or a free port if that one is in use)'),
    )
    .addOption(
      new Option(
        '--hosted [port]',
        "open a port that simulates a managed cloud service by rejecting the requests that Apache's proxy does not support",
      )
        .preset('8080')
        .argParser(port.parse),
    )
    .optionsGroup('Data:')
    .addOption(option('dataDir', { ...name, placeholder: 'folder' }, 'the data directory (default: ~/.rocketmq/dev)'))
    .addOption(option('grpcNamespace', name, 'the one namespace that the 5.x SDKs may use with plain names of topics and groups'))
    .addOption(new Option('--temporary', 'start with no data, and delete the data on exit').conflicts('dataDir'))
    .optionsGroup('Access from containers and other machines:')
    .addOption(option('host', host, 'the address to listen on').default('127.0.0.1'))
    .addOption(new Option('--allowAnonymous', 'allow listening on a non-loopback address; anyone who can reach it has full access'))
    .addOption(
      option(
        'advertisedHost',
        host,
        'the IP address or host name that clients use to connect to the broker (default: an address of this machine)',
      ),
    )
    .addOption(
      option('allowedHosts', listOf({ ...host, parse: hostName }), 'additional host names that browsers may use to access the console'),
    )
    .optionsGroup('Output:')
    .addOption(new Option('--json', 'print the addresses as one line of JSON'))
    .addOption(new Option('--verbose', 'print all log messages, not just warnings and errors'));
