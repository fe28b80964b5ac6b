import { bool, choice, int, OperationFailed, text } from '../base/index.js';
import {
  CertificateLoop,
  certPath,
  isLoopback,
  keyPath,
  materialOf,
  password,
  type TlsSettings,
  withConfigFile,
} from '../remoting/index.js';
import { type Logger, NodeFileSystem, SystemClock } from '../runtime/index.js';

const PORT_MAX = 65_535;

/** Settings of a server program beside those of its server: logs, and the address for health and metrics. */
export function managementSettings(port: number) {
  return {
    managementAddress: text(
      '127.0.0.1',
      'IP address on which /healthz, /readyz and /metrics are served. An address that other machines can reach requires authentication, or allowAnonymous=true.',
    ),
    managementPort: int(
      port,
      'Port on which /healthz, /readyz and /metrics are served. A value of 0 selects any free port, and -1 disables these endpoints.',
      { min: -1, max: PORT_MAX },
    ),
    managementAllowedHosts: text(
      '',
      'Comma-separated host names under which a management port on a loopback address serves /metrics, besides localhost and IP addresses.',
    ),
    managementHttps: bool(false, 'Whether the management port uses HTTPS.'),
    managementCertPath: certPath('Certificate for the management port, in PEM format. If empty, tls.server.certPath is used.'),
    managementKeyPath: keyPath('Private key for managementCertPath, in PEM format.'),
    managementKeyPassword: password('Password for the private key in managementKeyPath.'),
    logLevel: choice(['debug', 'info', 'warn', 'error'], 'info', 'Minimum log level.'),
    logFormat: choice(['json', 'pretty'], 'json', 'Log format: JSON or human-readable text.'),
  } as const;
}

export interface ManagementSettings {
  readonly managementAddress: string;
  readonly managementPort: number;
  readonly allowAnonymous: boolean;
  readonly authenticationEnabled?: boolean;
}

/** Whether the management address asks for a user. Clients on this machine need none. */
export const managementAsks = ({ managementAddress, authenticationEnabled = false }: ManagementSettings): boolean =>
  authenticationEnabled && !isLoopback(managementAddress);

/** @returns why the program must not listen at managementAddress, or undefined */
export function managementProblem({
  managementAddress,
  managementPort,
  allowAnonymous,
  authenticationEnabled = false,
}: ManagementSettings): string | undefined {
  if (managementPort < 0 || allowAnonymous || authenticationEnabled || isLoopback(managementAddress)) return undefined;
  return (
    `managementAddress=${managementAddress} exposes the names and statistics of this server to anyone who can reach the ` +
    'address, because authentication is disabled. Keep managementAddress=127.0.0.1, set authenticationEnabled=true, ' +
    'or allow anonymous access by adding the line: allowAnonymous=true'
  );
}

type CertificateSettings = TlsSettings &
  Record<'managementCertPath' | 'managementKeyPath' | 'managementKeyPassword', string> & { readonly managementHttps: boolean };

/**
 * @returns undefined when the management address speaks HTTP
 * @throws OperationFailed when there is no certificate, or one that cannot be used
 */
export function managementCertificate(settings: CertificateSettings, logger: Logger): CertificateLoop | undefined {
  if (!settings.managementHttps) return undefined;
  const files = new NodeFileSystem();
  const shared = withConfigFile(settings, files);
  const own = {
    'tls.server.certPath': settings.managementCertPath,
    'tls.server.keyPath': settings.managementKeyPath,
    'tls.server.keyPassword': settings.managementKeyPassword,
  };
  const material = materialOf(settings.managementCertPath === '' ? shared : { ...shared, ...own }, 'server');
  if (material.cert === undefined)
    throw new OperationFailed('refused', 'managementHttps=true requires a certificate: set managementCertPath and managementKeyPath');
  return new CertificateLoop({ material, files, clock: new SystemClock(), logger });
}
