import { isLoopback } from 'rocketmq-core/internal/remoting';
import { applicationFeatures } from 'rocketmq-core/internal/service';
import { bool, int, text, type SettingsOf } from 'rocketmq-core/internal/base';
import { brokerAppSettings, brokerProblem, withFallbacks } from '../broker/index.js';

const PORT_MAX = 65_535;

/** The settings that only `rocketmq serve` has. */
const ownSettings = {
  namesrvPort: int(9876, 'Port of the name server, which listens on bindAddress.', { min: 1, max: PORT_MAX }),
  joinOtherNameServers: bool(
    false,
    'Whether the broker may join the cluster of a namesrvAddr that does not include the name server of this process. Otherwise such a list is refused.',
  ),
  consoleAddress: text(
    '127.0.0.1',
    'IP address on which the console is served over plain HTTP. An address that other machines can reach requires authenticationEnabled=true or allowAnonymous=true.',
  ),
  consolePort: int(8082, 'Port of the console. A value of 0 selects any free port, and -1 disables the console.', {
    min: -1,
    max: PORT_MAX,
  }),
  consoleAllowedHosts: text(
    '',
    'Comma-separated host names under which browsers open the console. IP addresses and localhost always work.',
  ),
} as const;

export const serveSettings = {
  ...ownSettings,
  ...withFallbacks(brokerAppSettings, { ...applicationFeatures, enableInnerNamesrv: true }),
  namesrvAddr: {
    ...brokerAppSettings.namesrvAddr,
    doc: 'Addresses of the name servers, including the one in this process, separated by semicolons. The broker always registers with that one.',
  },
};
export type ServeSettings = SettingsOf<typeof serveSettings>;

/** @returns why the settings contradict each other, or undefined */
export function serveProblem(settings: ServeSettings): string | undefined {
  const { authenticationEnabled, allowAnonymous, consoleAddress, consolePort } = settings;
  if (!settings.enableInnerNamesrv)
    return 'this command always runs a name server: remove enableInnerNamesrv=false, or run rocketmq-broker instead';
  if (authenticationEnabled && settings.innerClientAuthenticationCredentials === '')
    return 'with authenticationEnabled=true, the broker logs in to its name server: add the line innerClientAuthenticationCredentials={"accessKey":"cluster","secretKey":"<a long random secret>"}';
  if (consolePort >= 0 && !authenticationEnabled && !allowAnonymous && !isLoopback(consoleAddress))
    return `consoleAddress=${consoleAddress} gives full access to anyone who can reach the address, because authentication is disabled. Keep consoleAddress=127.0.0.1, set authenticationEnabled=true, or allow anonymous access by adding the line: allowAnonymous=true`;
  // The broker always has a name server, whose address is filled in later.
  return brokerProblem({ ...settings, namesrvAddr: settings.namesrvAddr || `127.0.0.1:${settings.namesrvPort}` });
}
