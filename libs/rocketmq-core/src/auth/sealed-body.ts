import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import type { Random } from '../runtime/index.js';

/** The first byte of a sealed body. No JSON text starts with it. */
const FORMAT = 1;
const CIPHER = 'aes-256-gcm';
const KEY_SIZE = 32;
const NONCE_SIZE = 12;
const SALT_SIZE = 32;
const TAG_SIZE = 16;

/** The salt gives each body its own key, so no key is used twice with a nonce. */
function keyAndNonce(secret: string, salt: Buffer): readonly [key: Buffer, nonce: Buffer] {
  const bytes = Buffer.from(hkdfSync('sha256', secret, salt, 'rocketmq sealed body', KEY_SIZE + NONCE_SIZE));
  return [bytes.subarray(0, KEY_SIZE), bytes.subarray(KEY_SIZE)];
}

/** Encrypts a body for a peer that knows the secret. docs/formats/replication.md @returns format, salt, tag and ciphertext */
export function seal(body: Buffer, secret: string, random: Random): Buffer {
  const salt = random.bytes(SALT_SIZE);
  const cipher = createCipheriv(CIPHER, ...keyAndNonce(secret, salt));
  const text = Buffer.concat([cipher.update(body), cipher.final()]);
  return Buffer.concat([Buffer.of(FORMAT), salt, cipher.getAuthTag(), text]);
}

export const isSealed = (body: Buffer): boolean => body[0] === FORMAT;

/** @throws Error when the body was sealed with another secret, or has changed since */
export function unseal(body: Buffer, secret: string): Buffer {
  const sealed = body.subarray(1);
  const decipher = createDecipheriv(CIPHER, ...keyAndNonce(secret, sealed.subarray(0, SALT_SIZE)), { authTagLength: TAG_SIZE });
  decipher.setAuthTag(sealed.subarray(SALT_SIZE, SALT_SIZE + TAG_SIZE));
  return Buffer.concat([decipher.update(sealed.subarray(SALT_SIZE + TAG_SIZE)), decipher.final()]);
}
