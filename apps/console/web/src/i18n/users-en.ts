export const users = {
  disabled: 'Access control is not enabled on this cluster',
  create: 'Create user',
  username: 'Username',
  password: 'Password',
  nameServers:
    'Separate name servers have their own users. If their initAuthenticationUser setting defines this user, change it there too.',
  keepPassword: 'Leave empty to keep the current password.',
  loss: (count: number) =>
    `The user and its permissions (${count}) will be deleted. Clients that authenticate as this user will be rejected.`,
  policies: 'Permissions',
  noPolicies: 'No permissions are set. Super users do not need any.',
  setPolicy: 'Set permission',
  policyLoss: (user: string, resource: string) => `The permission for ${user} on ${resource} will be removed.`,
  resource: 'Resource',
  resourceHint:
    'For example Topic:orders, Group:billing-* or *. This replaces an existing grant for the same resource. An existing denial keeps the operations that you do not choose, so remove it to lift them.',
  operations: 'Operations',
  decision: 'Decision',
  sourceIps: 'Source addresses',
  sourceIpsHint: 'IP addresses or CIDR ranges, separated by commas. Leave empty to match any address.',
  types: { Normal: 'Normal user', Super: 'Super user' },
  states: { enable: 'Enabled', disable: 'Disabled' },
  decisions: { Allow: 'Allow', Deny: 'Deny' },
};
