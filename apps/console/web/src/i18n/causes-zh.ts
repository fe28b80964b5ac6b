/** The cause and the remedy of each kind of problem that applications report. */
const problems = new Map(
  Object.entries({
    connection: '某个 Broker 没有响应，或连接启动失败。请检查 NameServer 地址、网络、凭据以及 Broker 是否在运行。',
    'not-receiving': '监听器无法从 Broker 获取消息。请检查主题和消费者组是否存在、是否允许消费，以及用户的权限。',
    'not-started': '监听器没有启动，例如它的模块是懒加载的。请在应用启动时加载该模块。',
    'not-responding': '已连接的消费者没有响应。请检查它的进程是否已冻结，或事件循环是否被阻塞。',
    stalled: '监听器有消息，但调用迟迟不结束。请检查它在等待什么；如果任务本就耗时，请设置 handlerTimeoutMs。',
    paused: '监听器因它依赖的服务故障而暂停。请恢复该服务，监听器随后会自动继续。',
    subscriptions: '组内各进程的订阅关系不一致，可能漏收消息。请让所有成员使用相同的订阅，或拆分为不同的消费者组。',
    blocked: '一条顺序消息反复失败，排在它后面的消息都在等待。请排除失败的原因，或在消费者组的页面上把它移入死信。',
    retrying: '一条消息反复失败，还会继续重试。请排除失败的原因，否则它会在重试次数用尽后成为死信。',
    'no-effect': '对账发现了已被越过但没有生效的消息。请把消费位点重置到其中最早一条的时间，方向选择“仅回退”。',
    'undecided-transaction': '事务长时间没有提交或回滚。请启动该生产者组的应用，并检查它的事务回查。',
    'abandoned-transaction': 'Broker 已停止回查该事务。请先修复生产者，再在“待投递”页面上重新回查。',
    database: '调用正在等待数据库，或某个存储无法工作。请检查数据库是否可用，以及连接池是否已耗尽。',
    'outbox-failed': 'Broker 拒绝了本地消息表中的消息。请排除原因后重试这些消息，或丢弃它们。',
    'outbox-retrying': '本地消息表中的消息发送失败，正在重试。请检查 Broker 是否在运行并接受消息。',
    'outbox-waiting': '有消息等待转发超过一分钟。请确认至少有一个进程在运行转发任务。',
    'outbox-doubtful': '无法确定这些消息的事务是否已提交。请重试内容属实的消息，并丢弃其余消息。',
    'outbox-unknown': '统计本地消息表失败或超时。请检查数据库。',
    'keys-retained': '某个消费者组的积压使幂等键的清理推迟了一天以上。请让该组追上进度；如果该组或其订阅已废弃，请将其删除。',
    'timers-overdue': '有定时器已到期超过一分钟。请确认有进程在运行转发任务，且没有未结束的事务修改过它们。',
    'outbox-stranded': '这些消息是为另一个 NameServer 地址写入的，不会被转发。请按原文的说明处理它们。',
    unconfirmed: 'Broker 没有确认消息已持久化。请检查它的磁盘和从节点。',
    'send-failed': '有消息发送失败，但没有抛出错误。请在应用的日志中查找原因，并在需要时重新发送。',
  }),
);

/** The refusals of brokers and of the admin client. A pattern takes the names and numbers from the English text. */
const sentences: readonly (readonly [english: RegExp, chinese: string])[] = [
  [/wipeWritePerm\. Run "(.+)"/, '写权限已被 wipeWritePerm 移除。需要它重新接收消息时，请运行“$1”。'],
  [/forbidden by brokerPermission=(\d+)/, '配置 brokerPermission=$1 禁止写入。需要它重新接收消息时，请设置 brokerPermission=6。'],
  [/does not accept messages until (\S+)\./, 'Broker 在 $1 之前不接收消息。请等到那时，或删除配置 startAcceptSendRequestTimeStamp。'],
  [/disk that contains (.+) is full: (\S+) %/, '$1 所在的磁盘已满，已使用 $2%。请释放空间或扩容磁盘。'],
  [/disk.* is full|ENOSPC/, '磁盘已满。请释放空间或扩容磁盘。'],
  [/Repair or replace the disk/, '存储已因磁盘错误而停止工作。请修复或更换磁盘，然后重启 Broker。'],
  [/disk has blocked writes for more than (\d+) ms/, '磁盘写入已阻塞超过 $1 毫秒。请检查磁盘是否过载或出现故障。'],
  [/the store cannot write/, '存储无法写入。请让磁盘恢复可写，或更换磁盘。'],
  [/Start the missing slaves/, '保持同步的副本不足。请启动缺少的从节点，或检查它们的日志以及与主节点的连接。'],
  [/^the user (.+) already exists/, '用户 $1 已存在。请换一个名称。'],
  [/^The user is existed/, '该用户已存在。请换一个名称。'],
  [/^the user (.+) does not exist/, '用户 $1 不存在。'],
  [/^the user (.+) is the last administrator/, '$1 是最后一个管理员，不能禁用、删除或改为普通用户。请先创建另一个超级用户。'],
  [
    /^the user (.+) signs the requests/,
    '服务器之间用 $1 签名请求，因此不能禁用、删除它或把它改为普通用户。请先在 innerClientAuthenticationCredentials 中改用另一个用户。',
  ],
  [/^the username begins or ends with a space/, '用户名的开头或结尾有空格，该用户将无法登录。请删除空格。'],
  [/^the password begins or ends with a space/, '密码的开头或结尾有空格，该用户将无法登录。请删除空格。'],
  [/only a super user may create/, '只有超级用户才能创建、修改或删除超级用户。'],
  [/User:(\S+) has no permission for (.+) on (\S+) from/, '用户 $1 缺少 $3 的 $2 权限。请让管理员授予该权限。'],
  [/^the resource (.*) is invalid/, '资源 $1 无效。请使用 Topic:名称、Topic:前缀*、Group:名称 或 * 这样的格式。'],
  [/^the source address (.+) is neither/, '来源地址 $1 既不是 IP 地址，也不是 CIDR 网段。'],
  [/^the policy for (\S+) has no effect: the only actions .* are (.+)/, '针对 $1 的权限策略不会生效。这类资源只支持以下操作：$2。'],
  [/^the policy for (\S+) has no effect: a super user/, '针对 $1 的权限策略不会生效，因为超级用户拥有全部权限。请先把该用户改为普通用户。'],
  [/^the policy for (\S+) (?:has|would have) no effect/, '针对 $1 的权限策略不会生效。请检查资源的类型和名称。'],
  [/^setting (\S+): expected (.+)/, '配置项 $1 的值无效，应为：$2。'],
  [/^setting (\S+) cannot be changed/, '配置项 $1 不能在 Broker 运行时修改。请修改配置文件并重启 Broker。'],
  [/expected 1 to 255 characters/, '名称须为 1 到 255 个字符，且只能包含字母、数字、%、|、_ 和 -。'],
  [/are reserved for the topics of/, '以 %DLQ% 或 %RETRY% 开头的名称保留给消费者组的主题。请换一个名称。'],
  [/no route for topic (\S+):/, '主题 $1 没有可写的队列。请检查它是否存在、是否有写权限，以及它的 Broker 是否在运行。'],
  [/^(?:topic|group) (\S+) already exists/, '$1 已存在。请换一个名称。'],
  [/^(?:topic|group) (\S+) was not found/, '运行中的 Broker 上都没有 $1。请检查名称，或启动已停止的 Broker。'],
  [/^(?:topic|group) (\S+) was not deleted/, '$1 可能还有待处理的消息，因此没有删除。请等待消息消费完毕并处理死信，或选择强制删除。'],
  [/^group (\S+) has been deleted/, '消费者组 $1 已被删除，没有人会收到它的死信。请重新创建该组，或把死信重发到原主题，或忽略它们。'],
  [
    /^group (\S+) consumes in order/,
    '消费者组 $1 按顺序消费，而它的 Broker 或消费者目前无法只为本组接收死信。请稍后再试，或把死信重发到原主题。',
  ],
  [/which is more than a day ago/, '下一条死信发送已超过一天，其他消费者组可能会再次处理它。如仍要重发，请在对话框中明确允许。'],
  [/already being redriven/, '另一个操作正在处理这些死信，请在它结束后重试。如果它已被中断，它的锁会在一分钟内过期。'],
  [/restored since they were counted/, '统计之后有死信被恢复，因此没有忽略任何死信。请重试。'],
  [/^no offsets were reset, because the reset/, '此次重置既会重复消费，又会跳过消息，因此没有执行。请选择方向。'],
  [/or allow the keys to move/, '此变更会在仍有消息未消费时迁移分片键。请停止生产者并等待消费者追上，或允许分片键迁移。'],
];

/** @param kind of a reported problem @returns undefined for a text that has no translation */
export function translateCause(text: string, kind?: string): string | undefined {
  if (kind !== undefined) return problems.get(kind);
  for (const [english, chinese] of sentences) {
    const found = english.exec(text);
    if (found) return chinese.replace(/\$(\d)/g, (_, index: string) => found[Number(index)] ?? '');
  }
  return undefined;
}
