import {
  AuthCreateUser,
  AuthDeleteUser,
  AuthGetUser,
  AuthListUser,
  AuthUpdateUser,
  CHECK_PERMISSIONS,
  decodeUserInfo,
  decodeUserList,
  encodeHeartbeatData,
  encodeUserInfo,
  HeartBeat,
  OMIT_PASSWORDS,
  type PermissionQuestion,
  printPermissionQuestions,
  type UserInfo,
} from '../../protocol/index.js';
import { InvalidInput, isNoPermission } from '../errors.js';
import { sendEmptyHeartbeat } from '../instance/empty-heartbeat.js';
import type { AdminCall, AdminCallLimits, AdminTarget } from './admin-call.js';
import { REPEAT_THERE } from './broker-scope.js';

/** A user of brokers with access control. */
export interface UserSettings {
  readonly username: string;
  /** The SecretKey of clients. Needed for a new user. */
  readonly password?: string;
  /** A super user may do everything. Default: `Normal`. */
  readonly userType?: 'Super' | 'Normal';
  /** Default: `enable`. */
  readonly userStatus?: 'enable' | 'disable';
}

interface UserReading extends AdminCallLimits {
  /** Asks the broker to leave the passwords empty. Otherwise it logs that a super user has read them. Default: false. */
  readonly omitPasswords?: boolean;
}

const withOmission = ({ omitPasswords, ...limits }: UserReading) =>
  omitPasswords === true ? { ...limits, ext: new Map([[OMIT_PASSWORDS, 'true']]) } : limits;

/** Clients and the console trim both keys before they sign, so nobody could log in with such a value. @throws InvalidInput */
function assertTrimmed(field: 'username' | 'password', value: string | undefined): void {
  if (typeof value === 'string' && value !== value.trim())
    throw new InvalidInput(field, `the ${field} begins or ends with a space, so the user could not log in: remove the space`);
}

/** Manages users. As Java: the user part of DefaultMQAdminExt. */
export class UserAdmin {
  constructor(private readonly call: AdminCall) {}

  /** Creates a user on every broker of the target. @throws InvalidInput, CallRefused when it exists, OperationFailed */
  async create(user: UserSettings, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    const { username } = user;
    assertTrimmed('username', username);
    assertTrimmed('password', user.password);
    await this.call.change(
      target,
      limits,
      (address) => this.call.broker(address, AuthCreateUser, { username }, { ...limits, body: encodeUserInfo(user) }),
      REPEAT_THERE,
    );
  }

  /** Changes the given fields on every broker of the target. @throws InvalidInput, CallRefused when there is no such user, OperationFailed */
  async update(user: UserSettings, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    const { username } = user;
    assertTrimmed('password', user.password);
    await this.call.change(target, limits, (address) =>
      this.call.broker(address, AuthUpdateUser, { username }, { ...limits, body: encodeUserInfo(user) }),
    );
  }

  /** Deletes a user with its policies on every broker of the target. @throws CallRefused, OperationFailed */
  async delete(username: string, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    await this.call.change(target, limits, (address) => this.call.broker(address, AuthDeleteUser, { username }, limits));
  }

  /**
   * A user of one broker. The password is empty unless a super user asks over TLS or loopback.
   * @returns undefined when there is no such user
   */
  async get(username: string, address: string, limits: UserReading = {}): Promise<UserInfo | undefined> {
    const { body } = await this.call.broker(address, AuthGetUser, { username }, withOmission(limits));
    return body === undefined ? undefined : decodeUserInfo(body);
  }

  /**
   * Whether one broker accepts the credentials of this client. A broker without authentication accepts all.
   * @throws CallRefused, OperationFailed
   */
  async checkLogin(address: string, limits: AdminCallLimits = {}): Promise<boolean> {
    try {
      await this.probe(address, limits);
      return true;
    } catch (error) {
      if (isNoPermission(error)) return false;
      throw error;
    }
  }

  /**
   * Asks one broker which of 1 to 32 requests the user of this client may send.
   * @returns an answer for each question; undefined when the broker does not say, as Apache's
   */
  async checkPermissions(
    address: string,
    questions: readonly PermissionQuestion[],
    limits: AdminCallLimits = {},
  ): Promise<readonly boolean[] | undefined> {
    const ext = new Map([[CHECK_PERMISSIONS, printPermissionQuestions(questions)]]);
    const response = await this.probe(address, { ...limits, ext });
    return response.ext
      .get(CHECK_PERMISSIONS)
      ?.split(',')
      .map((answer) => answer === 'true');
  }

  /** The users of one broker. @param filter text that the names contain */
  async list(address: string, { filter, ...limits }: UserReading & { readonly filter?: string } = {}): Promise<readonly UserInfo[]> {
    const { body } = await this.call.broker(address, AuthListUser, filter === undefined ? {} : { filter }, withOmission(limits));
    return body === undefined ? [] : decodeUserList(body);
  }

  private probe(address: string, options: AdminCallLimits & { readonly ext?: Map<string, string> }) {
    return sendEmptyHeartbeat((data) => this.call.broker(address, HeartBeat, {}, { ...options, body: encodeHeartbeatData(data) }));
  }
}
