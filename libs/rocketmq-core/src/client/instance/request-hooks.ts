import { ACCESS_KEY, SECURITY_TOKEN, SIGNATURE, Signer } from '../../protocol/index.js';
import type { ClientHook } from '../../remoting/index.js';
import type { ClientSettings } from '../config/client-options.js';
import type { Credentials } from '../config/credentials.js';

/** What a client adds to each request. The signature comes last, because it covers the other fields. */
export function requestHooks({ namespaceV2, credentials }: Pick<ClientSettings, 'namespaceV2' | 'credentials'>): ClientHook[] {
  const hooks = namespaceV2 === undefined ? [] : [instanceNaming(namespaceV2)];
  return credentials === undefined ? hooks : [...hooks, requestSigning(credentials)];
}

/** As Java: NamespaceRpcHook. */
function instanceNaming(namespace: string): ClientHook {
  return { before: ({ ext }) => void ext.set('nsd', 'true').set('ns', namespace) };
}

/** Signs each request. Answers to requests of a server carry no signature. As Java: AclClientRPCHook. */
export function requestSigning(current: () => Credentials): ClientHook {
  const signer = new Signer();
  return {
    before({ ext, body }) {
      const { accessKey, secretKey, securityToken } = current();
      ext.set(ACCESS_KEY, accessKey);
      if (securityToken !== undefined) ext.set(SECURITY_TOKEN, securityToken);
      ext.set(SIGNATURE, signer.sign(ext, body, secretKey));
    },
    addedFields(command, header, body) {
      if (!signer.isSmall(body)) return undefined;
      const keys = current();
      const signature = signer.signHeader(command, header, body, keys);
      if (signature === undefined) return undefined;
      const fields: [string, string][] = [
        [ACCESS_KEY, keys.accessKey],
        [SIGNATURE, signature],
      ];
      if (keys.securityToken !== undefined) fields.push([SECURITY_TOKEN, keys.securityToken]);
      return fields;
    },
  };
}
