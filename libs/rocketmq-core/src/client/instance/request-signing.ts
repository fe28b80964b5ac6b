import { ACCESS_KEY, SECURITY_TOKEN, SIGNATURE, Signer } from '../../protocol/index.js';
import type { ClientHook } from '../../remoting/index.js';
import type { Credentials } from '../config/credentials.js';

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
