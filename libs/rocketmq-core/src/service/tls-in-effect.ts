import { type TlsSettings, withConfigFile } from '../remoting/index.js';
import { NodeFileSystem } from '../runtime/index.js';

/**
 * The TLS settings of a server together with those of its `tls.config.file`.
 * @throws OperationFailed `refused` when the file does not exist or has a wrong value, `io` when it cannot be read
 */
export const tlsInEffect = (settings: TlsSettings): TlsSettings => withConfigFile(settings, new NodeFileSystem());
