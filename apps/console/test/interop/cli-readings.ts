import type { Row } from '../cli/terminal.js';

/** A command that changes nothing: the facts are the groups of each match in mqadmin's output, and the same fields of our JSON. */
type Reading = readonly [line: string, theirs: RegExp, ours: (rows: Row[]) => unknown[][]];
type Facts = Reading[2];

const fields =
  (names: string): Facts =>
  (rows) =>
    rows.map((row) => names.split(' ').map((name) => row[name]));
const within =
  (name: string, facts: Facts): Facts =>
  (rows) =>
    facts(rows.flatMap<Row>((row) => row[name] as Row | Row[]));
const where =
  (name: string, pattern: RegExp, facts: Facts): Facts =>
  (rows) =>
    facts(rows.filter((row) => pattern.test(String(row[name]))));
const all =
  (...parts: Facts[]): Facts =>
  (rows) =>
    parts.flatMap((facts) => facts(rows));
const entries =
  (names = /./): Facts =>
  (rows) =>
    rows.flatMap((row) => Object.entries(row)).filter(([name]) => names.test(name));
const names: Facts = (rows) => rows.map((name) => [name]);
const either = (...patterns: RegExp[]) => new RegExp(patterns.map(({ source }) => source).join('|'));

const details = [
  either(
    /^Topic: (.+)\nTags: \[(.+)]\nKeys: \[(.+)]\nQueue ID: (.+)\nQueue Offset: (.+)\nCommitLog Offset: (.+)\nReconsume Times: (.+)/,
    /^Born Timestamp: (.+)\nStore Timestamp: (.+)\nBorn Host: (.+)\nStore Host: (.+)\nSystem Flag: (.+)/,
    /consumerGroup=(\w+), trackType=(\w+)/,
  ),
  all(
    fields('topic tags keys queueId queueOffset commitLogOffset reconsumeTimes'),
    fields('bornTime storeTime bornHost storeHost sysFlag'),
    within('groups', fields('group trackType')),
  ),
] as const;
const messages = [
  /^MSGID: (\w+) .*queueId=(\d+).*queueOffset=(\d+).* msgId=(\w+).* BODY: (.+)/,
  fields('messageId queueId queueOffset offsetMessageId body'),
] as const;
/** Without the settings whose values we mask. */
const settings = [
  /^(?!\S*(?:socks|User|Credentials|Password))([\w.]+) ?= ?(.*)/,
  within('settings', entries(/^(?!\S*(socks|User|Credentials|Password))/)),
] as const;
const users = [/^(\w+) .*(Normal|Super) (\w+)$/, fields('username userType userStatus')] as const;
const policies = [
  /^(User:\w+) (\w+) (\S+) \[(.+)] \[(.+)] (\w+)/,
  fields('subject policyType resource actions sourceIps decision'),
] as const;
const connection = fields('clientId address language version');

export const readings: readonly Reading[] = [
  ['clusterList', /^(Default\w+) (\S+) (\d) (\S+) (\S+)/, fields('cluster brokerName id address version')],
  [
    'clusterList -m -c DefaultCluster',
    /^Default\w+ (\S+) (\d+) (\d+) (\d+) (\d+)/,
    fields('brokerName inYesterday outYesterday inToday outToday'),
  ],
  [
    'brokerStatus -b $broker',
    /^(bootTimestamp|brokerVersion\w*|commitLogM..Offset|msgPutTotal\w+) ?: (.+)/,
    within('status', entries(/^(bootTimestamp|brokerVersion|commitLogM..Offset|msgPutTotal)/)),
  ],
  ['getBrokerConfig -c DefaultCluster', ...settings],
  ['getNamesrvConfig', ...settings],
  ['topicList', /^(\S+)$/, names],
  [
    'topicList -c',
    /^(\w+) orders (\w+)/,
    where('topic', /^orders$/, ([row]) => (row?.groups as string[]).map((group) => [row?.clusters, group])),
  ],
  [
    'topicRoute -t orders -l',
    /^(\w+) (\S+) \{(.+)} (\d) (\d) (\d)/,
    fields('cluster brokerName addresses readQueueNums writeQueueNums perm'),
  ],
  ['topicStatus -t orders', /^(broker-a) (\d) (\d) (\d) (.+)/, fields('brokerName queueId minOffset maxOffset lastUpdated')],
  ['topicClusterList -t orders', /^(\S+)$/, names],
  ['consumerProgress', /^(billing|late) (\d) .* (\d+)$/, where('group', /billing|late/, fields('group consumers lag'))],
  [
    'consumerProgress -g late',
    either(/^(\S+) (broker-a) (\d) (\d) (\d) (\d) (\d)/, /Diff Total: (\d+)/),
    all(within('queues', fields('topic brokerName queueId brokerOffset consumerOffset lag inflight')), fields('lag')),
  ],
  [
    'consumerProgress -g billing -t orders -s true',
    /^orders broker-a (\d) \d (\d) (\S+)/,
    within('queues', fields('queueId consumerOffset clientIP')),
  ],
  [
    'getConsumerConfig -g late',
    /^((?:consume|retry|notify|which|broker)\w+) ?= (.+)/,
    within('config', entries(/^(consume|retry|notify|which|broker)/)),
  ],
  [
    'consumerConnection -g billing',
    either(/^(\S+@\S+) (\S+) (\w+) (V\w+)/, /^(orders|%RETRY%\w+) (.+)/, /^ConsumeType: (.+)\nMessageModel: (.+)\nConsumeFromWhere: (.+)/),
    all(
      within('consumers', connection),
      within('subscriptions', fields('topic expression')),
      fields('consumeType messageModel consumeFromWhere'),
    ),
  ],
  [
    'consumerStatus -g billing -i $client',
    either(/^(PROP_\w+) ?: (.+)/, /^(\S+) broker-a (\d) ProcessQueueInfo \[commitOffset=(-?\d+).*cachedMsgCount=(\d+)/),
    within('consumers', all(within('properties', entries(/^PROP_/)), within('queues', fields('topic queueId offset cached')))),
  ],
  ['producerConnection -g shop -t orders', /^\d{4} (\S+) (\S+) (\w+) (V\w+)/, connection],
  [
    'producer -b $broker',
    /\(shop\).*clientId=([^,]+), ?remoteIP=\/?([^,]+), ?language=(\w+)/,
    where('group', /^shop$/, fields('clientId address language')),
  ],
  ['queryMsgById -t orders -i $offsetId', ...details],
  ['queryMsgByUniqueKey -t orders -i $id', ...details],
  ['queryMsgByOffset -t orders -b broker-a -i 0 -o 1', ...details],
  ['queryMsgByKey -t orders -k key-1', /^(\w{32,}) (\d) (\d)/, fields('messageId queueId queueOffset')],
  ['queryMsgTraceById -i $id', /^[PS]ub (\w+) .* (\d+)ms (\w+)/, where('type', /Pub|SubAfter/, fields('group durationMs status'))],
  ['queryMsgById -t orders -i $offsetId -g billing -d $client', /consumeResult=(\w+)/, fields('consumeResult')],
  ['printMsg -t orders -s A||C', ...messages],
  ['printMsgByQueue -t orders -a broker-a -i 1 -f true', /^Tag: (\w+) Count: (\d+)/, fields('tag count')],
  ['consumeMessage -t orders -b broker-a -i 1 -o 1 -c 1', ...messages],
  [
    'statsAll -t orders',
    /^orders (billing|late) (\d+) \S+ \S+ (\d+) (\d+)/,
    where('group', /billing|late/, fields('group lag inLastDay outLastDay')),
  ],
  ['listUser -c DefaultCluster', ...users],
  ['getUser -b $broker -u ann', ...users],
  ['listAcl -c DefaultCluster', ...policies],
  ['getAcl -b $broker -s User:ann', ...policies],
  [
    'haStatus -n $setNames -c DefaultCluster',
    either(/^#MasterAddr (.+)\n#\w+ (.+)\n.+\n#InSyncSlaveNum (.+)/, /^(\S+:\d+) (-?\d+) (\d+) /),
    all(fields('address maxOffset inSyncSlaves'), within('slaves', fields('address ackOffset behindBytes'))),
  ],
  [
    'getSyncStateSet -a $controller -b broker-a',
    either(
      /^#MasterBrokerId (.+)\n#MasterAddr (.+)\n#MasterEpoch (.+)\n#SyncStateSetEpoch (.+)/,
      /^InSyncReplica:.*brokerId=(\d), brokerAddress='(.+)'/,
    ),
    all(
      fields('masterBrokerId masterAddress masterEpoch syncStateSetEpoch'),
      within('replicas', where('inSync', /true/, fields('id address'))),
    ),
  ],
  [
    'getBrokerEpoch -n $setNames -b broker-a',
    /^#brokerAddr (.+)\n#brokerId (.+)\n.*epoch=(\d+), startOffset=(\d+), endOffset=(\d+)/,
    fields('address id epoch startOffset endOffset'),
  ],
  [
    'getControllerMetaData -a $controller',
    either(/^#ControllerGroup (.+)\n#\w+ (.+)\n#\w+ (.+)/, /^#Peer: (\w+):(.+)/),
    all(fields('group leaderId leaderAddress'), within('peers', entries())),
  ],
];
