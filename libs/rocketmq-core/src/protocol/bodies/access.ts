import { list, string } from './body-kinds.js';
import { bodyOf, defineBody, defineSmallBody, maybe, type BodyOf } from './define-body.js';

export const UserInfo = defineSmallBody('UserInfo', {
  password: maybe(string),
  userStatus: maybe(string),
  userType: maybe(string),
  username: maybe(string),
});
export type UserInfo = BodyOf<typeof UserInfo>;
export const { encode: encodeUserInfo, decode: decodeUserInfo } = UserInfo;
export const UserList = bodyOf('UserList', list(UserInfo.kind));
export const { encode: encodeUserList, decode: decodeUserList } = UserList;

const PolicyEntryInfo = defineBody('PolicyEntryInfo', {
  actions: maybe(list(string)),
  decision: maybe(string),
  resource: maybe(string),
  sourceIps: maybe(list(string)),
});
const PolicyInfo = defineBody('PolicyInfo', {
  entries: maybe(list(PolicyEntryInfo.kind)),
  policyType: maybe(string),
});
export const AclInfo = defineSmallBody('AclInfo', {
  policies: maybe(list(PolicyInfo.kind)),
  subject: maybe(string),
});
export type AclInfo = BodyOf<typeof AclInfo>;
export const { encode: encodeAclInfo, decode: decodeAclInfo } = AclInfo;
export const AclList = bodyOf('AclList', list(AclInfo.kind));
export const { encode: encodeAclList, decode: decodeAclList } = AclList;

export const ConfiguredPassword = defineBody('ConfiguredPassword', {
  username: maybe(string),
  digest: maybe(string),
  replaces: maybe(string),
});

/** config/auth.json, which only this project writes. The lists `users` and `acls` are there, or the file is damaged. */
export const AuthMetadata = defineBody('AuthMetadata', {
  users: maybe(list(UserInfo.kind)),
  acls: maybe(list(AclInfo.kind)),
  configuredPasswords: maybe(list(ConfiguredPassword.kind)),
});
