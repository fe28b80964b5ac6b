import { defaultsOf, isOperationFailed } from '../base/index.js';
import { TlsServer, tlsSettings, type TlsSettings, withConfigFile } from '../remoting/index.js';
import { NodeFileSystem, silentLogger, SystemClock } from '../runtime/index.js';

/**
 * The TLS settings of a server together with those of its `tls.config.file`.
 * @throws OperationFailed `refused` when the file does not exist or has a wrong value, `io` when it cannot be read
 */
export const tlsInEffect = (settings: TlsSettings): TlsSettings => withConfigFile(settings, new NodeFileSystem());

const demandsTls = (settings: TlsSettings): boolean =>
  settings['tls.server.mode'] === 'enforcing' ||
  settings['tls.server.need.client.auth'] === 'require' ||
  (settings.useTLS ?? settings['tls.enable']) === true;

/** @returns why the files of the TLS settings cannot be used; undefined when they can, or when the settings may demand TLS */
export function optionalTlsProblem(given: Partial<TlsSettings>): string | undefined {
  let settings = { ...defaultsOf(tlsSettings), ...given };
  const files = new NodeFileSystem();
  // A file that exists but cannot be understood may be the one that demands TLS.
  let isFileUnread = files.existsSync(settings['tls.config.file']);
  try {
    settings = tlsInEffect(settings);
    isFileUnread = false;
    // The constructor reads and checks the files, and starts nothing.
    new TlsServer({ settings, files, clock: new SystemClock(), logger: silentLogger });
    return undefined;
  } catch (error) {
    if (!isOperationFailed(error)) throw error;
    return isFileUnread || demandsTls(settings) ? undefined : error.message;
  }
}
