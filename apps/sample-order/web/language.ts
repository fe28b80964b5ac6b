/** The Chinese translation of each English text of the page. `{}` stands for a value. */
const chinese = new Map(
  Object.entries({
    'Order service': '订单服务',
    'Place an order, make something go wrong, and watch the listeners deal with it.': '下一个订单，制造一次故障，看看监听器如何处理。',
    'Open the console': '打开控制台',
    Orders: '订单',
    Customer: '客户',
    Item: '商品',
    Quantity: '数量',
    'Place order': '下单',
    'Order placed': '已下单',
    Deliveries: '投递记录',
    'Each call of a listener appears here, newest first.': '监听器的每次调用都会显示在这里，最新的在最前面。',
    '{} × {} for {}': '{} × {}（客户：{}）',
    'Story in the console': '在控制台查看消息链路',
    Confirmations: '确认次数',
    'Strong:': '强幂等：',
    'a unique key in the transaction of the change': '唯一键与业务变更在同一个事务中写入',
    'Customer’s points': '客户积分',
    'Weak:': '弱幂等：',
    'a key in Redis or memory that expires': '幂等键保存在 Redis 或内存中，并且会过期',
    'Send a duplicate': '发送重复消息',
    Pay: '支付',
    'Pay, carrier is down': '支付，承运商故障',
    'Pay, carrier refuses': '支付，承运商拒收',
    Refund: '退款',
    'Refund, result is lost': '退款，结果丢失',
    'Refund, request is lost': '退款，请求丢失',
    'The request failed: {}': '请求失败：{}',
    Audit: '对账',
    'Audit now': '立即对账',
    'Every hour, the service checks that the messages of the last day have taken effect.': '服务每小时检查一次最近一天的消息是否都已生效。',
    'At {}: {} checked, {} handled, {} unfinished, {} dead letters, {} without effect':
      '{}：检查 {} 条，已处理 {} 条，未完成 {} 条，死信 {} 条，未生效 {} 条',
    'attempt {}': '第 {} 次尝试',
    'transaction listener': '事务监听器',

    'Confirmation handled': '已处理订单确认',
    'Duplicate suppressed by the unique key (strong)': '重复消息已被唯一键拦截（强幂等）',
    'Points awarded': '已发放积分',
    'Duplicate suppressed by the expiring key (weak)': '重复消息已被会过期的幂等键拦截（弱幂等）',
    'Payment deadline checked': '已检查支付期限',
    'Change added to the history': '变更已写入历史记录',
    'Shipment handled': '已处理发货',
    'Shipping will be retried': '发货将会重试',
    'Shipping failed permanently': '发货最终失败',
    'Dead letter recorded': '已记录死信',
    'The provider made the refund': '支付服务商已退款',
    'The provider declined the refund': '支付服务商拒绝了退款',
    'The refund has no result, so the broker will check it': '退款没有结果，Broker 将会回查',
    'The broker’s check found the refund': 'Broker 回查确认了退款',
    'The broker’s check cancelled the refund': 'Broker 回查取消了退款',
    'Order marked as refunded': '订单已标记为已退款',

    connecting: '连接中',
    reconnecting: '重新连接中',
    live: '实时',
    placed: '已下单',
    confirmed: '已确认',
    paid: '已支付',
    cancelled: '已取消',
    shipped: '已发货',
    refused: '已拒收',
    refunded: '已退款',
    consumed: '已消费',
    duplicate: '重复',
    retry: '重试',
    'dead letter': '死信',
    commit: '提交',
    rollback: '回滚',
    unknown: '未知',
    verified: '已核实',
    missing: '有遗漏',
    incomplete: '不完整',
    'not audited': '未对账',
  }),
);

const isChinese = (new URLSearchParams(location.search).get('lang') ?? navigator.language).startsWith('zh');

export function translate(english: string, ...values: (string | number)[]): string {
  const text = (isChinese ? chinese.get(english) : undefined) ?? english;
  return text.replaceAll('{}', () => String(values.shift()));
}

/** Translates the texts of index.html, and points `link` to the other language. */
export function translatePage(link: HTMLAnchorElement): void {
  if (!isChinese) return;
  document.documentElement.lang = 'zh-CN';
  Object.assign(link, { href: '?lang=en', lang: 'en', textContent: 'English' });
  for (const root of [document, ...[...document.querySelectorAll('template')].map(({ content }) => content)]) {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode())
      node.nodeValue = chinese.get(node.nodeValue?.trim() ?? '') ?? node.nodeValue;
  }
}
