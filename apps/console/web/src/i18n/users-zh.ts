import type { users as english } from './users-en.js';

export const users: typeof english = {
  disabled: '当前集群未启用访问控制',
  create: '创建用户',
  username: '用户名',
  password: '密码',
  nameServers: '单独运行的 NameServer 有自己的用户。如果其 initAuthenticationUser 配置定义了该用户，也需要在那里修改。',
  keepPassword: '留空则不修改密码。',
  loss: (count) => `该用户及其 ${count} 条权限策略将丢失，使用该用户的客户端将被拒绝。`,
  policies: '权限策略',
  noPolicies: '尚未设置权限策略。超级用户无需授权。',
  setPolicy: '设置权限策略',
  policyLoss: (user, resource) => `${user} 对 ${resource} 的权限策略将被删除。`,
  resource: '资源',
  resourceHint:
    '例如 Topic:orders、Group:billing-* 或 *。同一资源的已有允许策略会被替换。已有的拒绝策略会保留未选中的操作，如需解除请先移除它。',
  operations: '操作类型',
  decision: '决策',
  sourceIps: '来源地址',
  sourceIpsHint: 'IP 地址或 CIDR 网段，以逗号分隔；留空表示不限。',
  types: { Normal: '普通用户', Super: '超级用户' },
  states: { enable: '已启用', disable: '已禁用' },
  decisions: { Allow: '允许', Deny: '拒绝' },
};
