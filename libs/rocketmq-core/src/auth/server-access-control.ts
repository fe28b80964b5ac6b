import { createHmac, timingSafeEqual } from 'node:crypto';
import { RequestRejected } from '../base/index.js';
import { ACCESS_KEY, formatIp, ResponseCode, Signer, VersionGate } from '../protocol/index.js';
import type { AccessControl, Need, SignedRequest } from './access-control.js';
import type { Decision } from './policy.js';
import type { SecretRotation } from './settings.js';
import type { UserTable } from './user-table.js';
import type { User } from './user.js';

/** Apache's names. */
export interface AccessControlSettings {
  readonly authenticationEnabled: boolean;
  /**
   * Needs `authenticationEnabled`: without it every request is refused, because it has no user.
   * If it is undefined, only a slave can get policies, from its master. They are then enforced for the users that have any.
   */
  readonly authorizationEnabled: boolean | undefined;
  /** Request codes, separated by commas, that need no signature. */
  readonly authenticationWhitelist: string;
  /** Request codes, separated by commas, that any client may send. */
  readonly authorizationWhitelist: string;
}

/** Left out of the signature by clients up to V4_9_3. As Java: DefaultAuthenticationContextBuilder. */
const UNIQUE_KEY_QUERY = '_UNIQUE_KEY_QUERY';

/** Makes a signature for users that do not exist, so that a client cannot tell them by the time of the answer. */
const NO_PASSWORD = 'no password';

function codesOf(list: string): ReadonlySet<number> {
  return new Set(
    list
      .split(',')
      .filter((code) => code.trim() !== '')
      .map(Number),
  );
}

function signedFields({ ext, version }: SignedRequest): ReadonlyMap<string, string> {
  if (version >= VersionGate.SIGNS_UNIQUE_KEY_QUERY || ext.get(UNIQUE_KEY_QUERY) === undefined) return ext;
  return new Map([...ext].filter(([name]) => name !== UNIQUE_KEY_QUERY));
}

const isMet = (need: Need, decision: Decision | undefined): boolean =>
  decision === undefined ? need.isCheckedPerMessage === true : decision === 'Allow';

/** Judges requests by the users of this server. No decision is remembered from one request to the next, so no request can pass for another. */
export class ServerAccessControl implements AccessControl {
  private readonly unsigned: ReadonlySet<number>;
  private readonly open: ReadonlySet<number>;
  private readonly signer = new Signer();

  constructor(
    private readonly users: Pick<UserTable, 'find' | 'permissionsOf'>,
    private readonly settings: AccessControlSettings,
    private readonly rotation?: SecretRotation,
  ) {
    this.unsigned = codesOf(settings.authenticationWhitelist);
    this.open = codesOf(settings.authorizationWhitelist);
  }

  authenticate(request: SignedRequest): string | undefined {
    if (!this.settings.authenticationEnabled) return undefined;
    const username = request.ext.get(ACCESS_KEY);
    if (username !== undefined && this.hasSigned(username, request)) return username;
    if (this.unsigned.has(request.code)) return undefined;
    const reason =
      username === undefined
        ? 'the request is not signed: the client needs an AccessKey and a SecretKey'
        : 'the AccessKey or SecretKey is incorrect';
    throw new RequestRejected(ResponseCode.NO_PERMISSION, reason);
  }

  /** For gRPC, whose clients sign one header. @param signature HMAC-SHA1 of `text` */
  hasSignedText(username: string, text: string, signature: Buffer): boolean {
    const user = this.users.find(username);
    const fits = (password: string) => {
      const expected = createHmac('sha1', password).update(text).digest();
      return signature.length === expected.length && timingSafeEqual(signature, expected);
    };
    return this.passwordsOf(user).some(fits) && user?.userStatus === 'enable';
  }

  /** For requests that the gRPC gateway makes in the name of a user. No server accepts the password of an unknown one. */
  passwordOf(username: string): string {
    return this.users.find(username)?.password ?? NO_PASSWORD;
  }

  authorize(username: string | undefined, code: number, needs: readonly Need[], sourceIp: Buffer): void {
    if (!this.open.has(code)) this.demand(username, needs, sourceIp);
  }

  /** As `authorize`, without the white list. */
  demand(username: string | undefined, needs: readonly Need[], sourceIp: Buffer): void {
    if (this.settings.authorizationEnabled === false || needs.length === 0) return;
    const user = username === undefined ? undefined : this.users.find(username);
    if (this.isRestricted(user)) this.check(user, needs, sourceIp);
  }

  private isRestricted(user: User | undefined): boolean {
    return this.settings.authorizationEnabled ?? (user !== undefined && user.policies.length > 0);
  }

  private check(user: User | undefined, needs: readonly Need[], sourceIp: Buffer): void {
    if (user?.userStatus !== 'enable') throw new RequestRejected(ResponseCode.NO_PERMISSION, 'this request requires an authenticated user');
    if (user.userType === 'Super') return;
    const permissions = this.users.permissionsOf(user.username);
    for (const need of needs) {
      const decision = permissions?.decide(need, sourceIp);
      if (isMet(need, decision)) continue;
      const reason = decision === 'Deny' ? 'a policy denies it' : 'no policy allows it';
      const what = `${need.actions.join(' or ')} on ${need.type}:${need.name} from ${formatIp(sourceIp)}`;
      throw new RequestRejected(ResponseCode.NO_PERMISSION, `User:${user.username} has no permission for ${what}: ${reason}`);
    }
  }

  /** A disabled user gets the answer of an unknown one. */
  private hasSigned(username: string, request: SignedRequest): boolean {
    const user = this.users.find(username);
    const body = request.body === undefined ? [] : [request.body];
    const fields = signedFields(request);
    return this.passwordsOf(user).some((password) => this.signer.verify(fields, body, password)) && user?.userStatus === 'enable';
  }

  /** A third password, which an administrator has set, revokes both secrets of a rotation. */
  private passwordsOf(user: User | undefined): readonly string[] {
    if (user === undefined) return [NO_PASSWORD];
    const { rotation } = this;
    const secrets = rotation?.accessKey === user.username ? [rotation.secretKey, rotation.alternateKey] : [];
    return secrets.includes(user.password) ? secrets : [user.password];
  }
}
