import {
  AuthCreateUser,
  AuthDeleteUser,
  AuthGetUser,
  AuthListUser,
  AuthUpdateUser,
  decodeUserInfo,
  decodeUserList,
  encodeHeartbeatData,
  encodeUserInfo,
  HeartBeat,
  type UserInfo,
} from '../../protocol/index.js';
import { isNoPermission } from '../errors.js';
import type { AdminCall, AdminCallLimits, AdminTarget } from './admin-call.js';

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

/** Manages users. As Java: the user part of DefaultMQAdminExt. */
export class UserAdmin {
  constructor(private readonly call: AdminCall) {}

  /** Creates a user on every broker of the target. @throws CallRefused when it exists, OperationFailed */
  async create(user: UserSettings, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    const { username } = user;
    for (const address of await this.call.masters(target, limits))
      await this.call.broker(address, AuthCreateUser, { username }, { ...limits, body: encodeUserInfo(user) });
  }

  /** Changes the given fields on every broker of the target. @throws CallRefused when there is no such user, OperationFailed */
  async update(user: UserSettings, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    const { username } = user;
    for (const address of await this.call.masters(target, limits))
      await this.call.broker(address, AuthUpdateUser, { username }, { ...limits, body: encodeUserInfo(user) });
  }

  /** Deletes a user with its policies on every broker of the target. @throws CallRefused, OperationFailed */
  async delete(username: string, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    for (const address of await this.call.masters(target, limits)) await this.call.broker(address, AuthDeleteUser, { username }, limits);
  }

  /**
   * A user of one broker. The password is empty unless a super user asks over TLS or loopback.
   * @returns undefined when there is no such user
   */
  async get(username: string, address: string, limits: AdminCallLimits = {}): Promise<UserInfo | undefined> {
    const { body } = await this.call.broker(address, AuthGetUser, { username }, limits);
    return body === undefined ? undefined : decodeUserInfo(body);
  }

  /**
   * Whether one broker accepts the credentials of this client. A broker without authentication accepts all.
   * @throws CallRefused, OperationFailed
   */
  async checkLogin(address: string, limits: AdminCallLimits = {}): Promise<boolean> {
    // A heartbeat without groups needs no policy and changes nothing.
    const body = encodeHeartbeatData({
      clientID: '',
      heartbeatFingerprint: 0,
      withoutSub: false,
      producerDataSet: [],
      consumerDataSet: [],
    });
    try {
      await this.call.broker(address, HeartBeat, {}, { ...limits, body });
      return true;
    } catch (error) {
      if (isNoPermission(error)) return false;
      throw error;
    }
  }

  /** The users of one broker. @param filter text that the names contain */
  async list(address: string, { filter, ...limits }: AdminCallLimits & { readonly filter?: string } = {}): Promise<readonly UserInfo[]> {
    const { body } = await this.call.broker(address, AuthListUser, filter === undefined ? {} : { filter }, limits);
    return body === undefined ? [] : decodeUserList(body);
  }
}
