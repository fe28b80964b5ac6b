import type { story as english } from './story-en.js';

export const story: typeof english = {
  title: '消息链路',
  show: '查看消息链路',
  refresh: '刷新',
  retrying: '重试中',
  lastError: (reason) => `最近一次错误：${reason}`,
  absences: { delayed: '等待定时投递', recalled: '已撤回', discarded: '已随主题丢弃', gone: '原消息已过期或无法读取' },
  due: (time) => `将于 ${time} 投递`,
  missingCause: (id) => `上游消息 ${id} 已过期或无法读取。`,
  noGroups: '还没有消费者组上报该主题的消费进度。',
  unknownGroups: '无法读取消费状态。',
  allEffects: '查看它的全部下游消息',

  unsearched: '较晚的下游消息可能缺失',
  unsearchedAdvice: '以下主题中，Key 不同的下游消息可能未被找到。如果某条消息较晚才被处理，请输入处理时间。',
  unsearchedTopic: (topic, time) => `主题 ${topic} 在 ${time} 之后的消息未被完整读取。`,
  handledAt: '处理时间',
};
