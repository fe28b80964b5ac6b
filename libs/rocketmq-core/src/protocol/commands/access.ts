import { boolean, defineCommand, optional, string } from '../command.js';
import { RequestCode } from '../request-codes.js';

export const AuthCreateUser = defineCommand({
  code: RequestCode.AUTH_CREATE_USER,
  name: 'AUTH_CREATE_USER',
  actions: 'Update',
  request: { username: optional(string) },
  response: {},
});

export const AuthUpdateUser = defineCommand({
  code: RequestCode.AUTH_UPDATE_USER,
  name: 'AUTH_UPDATE_USER',
  actions: 'Update',
  request: { username: optional(string) },
  response: {},
});

export const AuthDeleteUser = defineCommand({
  code: RequestCode.AUTH_DELETE_USER,
  name: 'AUTH_DELETE_USER',
  actions: 'Update',
  request: { username: optional(string) },
  response: {},
});

export const AuthGetUser = defineCommand({
  code: RequestCode.AUTH_GET_USER,
  name: 'AUTH_GET_USER',
  actions: 'Get',
  request: { username: optional(string) },
  response: {},
});

export const AuthListUser = defineCommand({
  code: RequestCode.AUTH_LIST_USER,
  name: 'AUTH_LIST_USER',
  actions: 'Get',
  /** `sealed` is not in Java. A slave asks for a body that is encrypted with its own password. */
  request: { filter: optional(string), sealed: optional(boolean) },
  response: {},
});

export const AuthCreateAcl = defineCommand({
  code: RequestCode.AUTH_CREATE_ACL,
  name: 'AUTH_CREATE_ACL',
  actions: 'Update',
  request: { subject: optional(string) },
  response: {},
});

export const AuthUpdateAcl = defineCommand({
  code: RequestCode.AUTH_UPDATE_ACL,
  name: 'AUTH_UPDATE_ACL',
  actions: 'Update',
  request: { subject: optional(string) },
  response: {},
});

export const AuthDeleteAcl = defineCommand({
  code: RequestCode.AUTH_DELETE_ACL,
  name: 'AUTH_DELETE_ACL',
  actions: 'Update',
  request: { subject: optional(string), policyType: optional(string), resource: optional(string) },
  response: {},
});

export const AuthGetAcl = defineCommand({
  code: RequestCode.AUTH_GET_ACL,
  name: 'AUTH_GET_ACL',
  actions: 'Get',
  request: { subject: optional(string) },
  response: {},
});

export const AuthListAcl = defineCommand({
  code: RequestCode.AUTH_LIST_ACL,
  name: 'AUTH_LIST_ACL',
  actions: 'Get',
  request: { subjectFilter: optional(string), resourceFilter: optional(string) },
  response: {},
});
