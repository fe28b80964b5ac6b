import type { Policy } from './policy.js';

/** A super user may do everything. */
export const userTypes = ['Super', 'Normal'] as const;
export type UserType = (typeof userTypes)[number];

export const userStatuses = ['enable', 'disable'] as const;
export type UserStatus = (typeof userStatuses)[number];

/** As Java: User and its Acl. */
export interface User {
  readonly username: string;
  /** In plain text: signatures are made with it. */
  readonly password: string;
  readonly userType: UserType;
  readonly userStatus: UserStatus;
  readonly policies: readonly Policy[];
  /** Only for the user of initAuthenticationUser. Replicas do not copy it, because each has its own settings. */
  readonly configured?: ConfiguredPassword | undefined;
}

interface ConfiguredPassword {
  /** Of the password in the settings at the last start. */
  readonly digest: string;
  /** While that password is new and has not been applied: the digest of the password that it is meant to replace. */
  readonly replaces?: string | undefined;
}
