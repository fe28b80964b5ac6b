import type { TopicSettings } from 'rocketmq-core/client';

type Action = 'Pub' | 'Sub' | 'Get';

export interface PlanContent {
  /** `type` is the attribute `message.type`. It is undefined when the application declares none, and a hosted cluster then takes NORMAL. */
  readonly topics: readonly { readonly topic: string; readonly type: string | undefined; readonly queues: number }[];
  /** The consumer groups. */
  readonly groups: readonly { readonly group: string; readonly orderly: boolean }[];
  /** The least permissions with which the application works once the topics and groups exist. */
  readonly permissions: readonly { readonly resource: string; readonly actions: readonly Action[] }[];
}

/** The topics, groups and permissions that an application needs, under their names in the cluster. */
export interface ClusterPlan extends PlanContent {
  /** The plan as text, for the console of a hosted cluster. */
  toTable(): string;
  /**
   * The plan as the JSON text of a file for `rocketmq import`.
   * @param user an existing user who gets the permissions. Default: the file has no permissions
   */
  toImportFile(user?: string): string;
}

/** The default of `TopicSettings`. */
const QUEUES = 8;

export function planOf(topics: readonly TopicSettings[], { groups, permissions }: Omit<PlanContent, 'topics'>): ClusterPlan {
  const configs = topics.map(configOf);
  const content = {
    topics: configs.map(({ topicName: topic, attributes, writeQueueNums: queues }) => ({
      topic,
      type: attributes['message.type'],
      queues,
    })),
    groups,
    permissions,
  };
  return { ...content, toTable: () => tableOf(content), toImportFile: (user) => importFileOf(configs, content, user) };
}

function configOf({
  topic,
  writeQueueNums = QUEUES,
  readQueueNums = Math.max(QUEUES, writeQueueNums),
  perm = 6,
  order = false,
  attributes = new Map<string, string>(),
}: TopicSettings) {
  const added = [...attributes].filter(([name]) => name.startsWith('+')).map(([name, value]) => [name.slice(1), value] as const);
  // The settings may be text from the environment.
  const counts = { readQueueNums: Number(String(readQueueNums)), writeQueueNums: Number(String(writeQueueNums)) };
  return { topicName: topic, ...counts, perm, order, attributes: Object.fromEntries(added) as Partial<Record<string, string>> };
}

/** Has the form of a broker's own tables, which an import sends to every broker. */
function importFileOf(
  configs: readonly ReturnType<typeof configOf>[],
  { groups, permissions }: PlanContent,
  user: string | undefined,
): string {
  const entries = permissions.map((permission) => ({ ...permission, decision: 'Allow' }));
  const tables = {
    topicConfigTable: Object.fromEntries(configs.map((config) => [config.topicName, config])),
    subscriptionGroupTable: Object.fromEntries(groups.map(({ group }) => [group, { groupName: group }])),
    ...(user !== undefined && entries.length > 0 && { acls: [{ subject: `User:${user}`, policies: [{ policyType: 'Custom', entries }] }] }),
  };
  return `${JSON.stringify(tables, null, 2)}\n`;
}

function tableOf({ topics, groups, permissions }: PlanContent): string {
  return [
    columns([
      ['Topic', 'Message type', 'Queues'],
      ...topics.map(({ topic, type = 'NORMAL (not declared)', queues }) => [topic, type, String(queues)]),
    ]),
    columns([['Group', 'Delivery'], ...groups.map(({ group, orderly }) => [group, orderly ? 'ordered' : 'concurrent'])]),
    columns([['Resource', 'Actions'], ...permissions.map(({ resource, actions }) => [resource, actions.join(', ')])]),
  ].join('\n');
}

function columns(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)));
  const lineOf = (row: readonly string[]) => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ');
  return rows.map((row) => `${lineOf(row).trimEnd()}\n`).join('');
}
