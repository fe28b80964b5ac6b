import type { GatewayHost } from 'rocketmq-core/internal/broker';
import { isRequestRejected } from 'rocketmq-core/internal/base';
import type { Need } from 'rocketmq-core/internal/auth';
import { LanguageCode, type LanguageName } from 'rocketmq-core/internal/protocol';
import type { ClientIdentity } from '../cluster/broker-link.js';
import type { Call } from '../server/call.js';
import { Code } from '../wire/enums.js';
import { NAME_LENGTH_MAX } from '../wire/names.js';
import { refuse } from '../wire/status.js';

/** Only the header with the time is signed. Its age cannot be checked, because several SDKs send local time as UTC. */
function userOf(call: Call, { access }: GatewayHost): string {
  const authorization = call.header('authorization');
  const user = /\bCredential=([^/,]+)/.exec(authorization)?.[1];
  const signature = /\bSignature=([\da-fA-F]{40})\b/.exec(authorization)?.[1] ?? '';
  const time = call.header('x-mq-date-time');
  if (user === undefined) refuse(Code.UNAUTHORIZED, 'the call is not signed: configure the client with an access key and a secret key');
  // A remoting signature is the same HMAC over a longer text, and must not be usable as a login.
  if (!/^\d[\dTZ:.+ -]{7,39}$/.test(time)) refuse(Code.UNAUTHORIZED, 'the header x-mq-date-time is not a valid timestamp');
  return access.hasSignedText(user, time, Buffer.from(signature, 'hex'))
    ? user
    : refuse(Code.UNAUTHORIZED, 'the access key or the secret key is incorrect');
}

/** A call can outlive a password, and the gateway signs its requests with the current one. So this is checked before a message is delivered. */
export function isStillLoggedIn(call: Call, host: GatewayHost): boolean {
  try {
    if (host.config.authenticationEnabled) userOf(call, host);
    return true;
  } catch {
    return false;
  }
}

function languageOf(name: string): LanguageName {
  // Node's SDK says HTTP, because older proxies fail on a language that they do not know.
  if (name === 'HTTP') return 'NODE_JS';
  return Object.hasOwn(LanguageCode, name) ? (name as LanguageName) : 'OTHER';
}

/** Reads only the headers, so that an unknown client cannot make the gateway read a message. @throws Refusal */
export function authenticate(call: Call, host: GatewayHost): ClientIdentity {
  const user = host.config.authenticationEnabled ? userOf(call, host) : undefined;
  const clientId = call.header('x-mq-client-id');
  if (clientId === '' || clientId.length > NAME_LENGTH_MAX)
    refuse(Code.CLIENT_ID_REQUIRED, `the header x-mq-client-id must be 1 to ${NAME_LENGTH_MAX} characters long`);
  call.channel.loggedIn();
  return {
    user,
    clientId,
    language: languageOf(call.header('x-mq-language')),
    version: call.header('x-mq-client-version'),
    remote: call.channel.remote,
  };
}

/** @throws Refusal */
export function authorize({ user, remote }: ClientIdentity, needs: readonly Need[], { access }: GatewayHost): void {
  try {
    access.demand(user, needs, remote.ip);
  } catch (error) {
    if (isRequestRejected(error)) refuse(Code.UNAUTHORIZED, error.remark);
    throw error;
  }
}
