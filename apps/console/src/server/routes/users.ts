import type { AclInfo, AdminClient } from 'rocketmq-core/client';
import { acrossBrokers } from 'rocketmq-core/internal/client';
import type { Policy, UserRow } from '../../api/index.js';
import { problemsOf, rethrowAsInputError } from '../api-error.js';
import type { Handlers } from './handlers.js';

function policiesOf(acl: AclInfo | undefined): Policy[] {
  return (acl?.policies ?? []).flatMap(({ policyType, entries = [] }) =>
    entries.map(({ resource = '', actions = [], sourceIps = [], decision = '' }) => ({
      resource,
      actions,
      sourceIps,
      decision,
      policyType: policyType === 'Default' ? 'Default' : 'Custom',
    })),
  );
}

/** Copies fields by name, because a broker also sends the passwords. */
async function usersAt(admin: AdminClient, address: string, hasPolicies: boolean): Promise<UserRow[]> {
  const [users, acls] = await Promise.all([
    admin.users.list(address, { omitPasswords: true }),
    hasPolicies ? admin.acls.list(address) : [],
  ]);
  return users.map(({ username = '', userType, userStatus }) => ({
    username,
    userType: userType === 'Super' ? 'Super' : 'Normal',
    userStatus: userStatus === 'disable' ? 'disable' : 'enable',
    policies: policiesOf(acls.find(({ subject }) => subject === `User:${username}`)),
  }));
}

export const userHandlers = {
  async 'GET users'(_, { admin, brokers }) {
    const found = await acrossBrokers(await brokers.onePerSet(), async ({ address }) => {
      const settings = await admin.cluster.settings(address);
      if (settings.get('authenticationEnabled') !== 'true') return [];
      return [await usersAt(admin, address, settings.get('authorizationEnabled') === 'true')];
    });
    const users = [...new Map(found.items.flat().map((user) => [user.username, user])).values()];
    users.sort((a, b) => a.username.localeCompare(b.username));
    const problems = problemsOf(found);
    return { enabled: found.items.length > 0 || problems.some(({ code }) => code === 'no-permission'), users, problems };
  },

  'POST user': (user, { admin }) => admin.users.create(user).catch(rethrowAsInputError),

  'PUT user': (user, { admin }) => admin.users.update(user).catch(rethrowAsInputError),

  'DELETE user': ({ username }, { admin }) => admin.users.delete(username).catch(rethrowAsInputError),

  'PUT policy': ({ username, keepDenials, ...policy }, { admin }) =>
    admin.acls.put(username, [policy], 'all', { keepDenials }).catch(rethrowAsInputError),

  'DELETE policy': ({ username, ...policy }, { admin }) => admin.acls.delete(username, policy).catch(rethrowAsInputError),
} satisfies Partial<Handlers>;
