import { createHmac } from 'node:crypto';

/** Fields of a signed request. As Java: SessionCredentials. */
export const ACCESS_KEY = 'AccessKey';
export const SIGNATURE = 'Signature';
export const SECURITY_TOKEN = 'SecurityToken';

/**
 * The signature of a request: HMAC-SHA1 over the values of all fields but the signature, ordered by their names, and the body. As Java:
 * AclUtils.combineRequestContent and AclSigner, where the order is that of UTF-16 code units, as in `sort`.
 */
export function signatureOf(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): string {
  const names = signedNames([...ext.keys()]);
  const hmac = createHmac('sha1', secretKey).update(names.map((name) => ext.get(name)).join(''), 'utf8');
  for (const part of body) hmac.update(part);
  return hmac.digest('base64');
}

/** The fields that the signature covers, in its order. */
export const signedNames = (names: readonly string[]): string[] => names.filter((name) => name !== SIGNATURE).sort();
