import {
  type BrokerMetadata,
  ConsumerOffsetSerializeWrapper,
  decodeMessageRequestModeSerializeWrapper,
  decodeSubscriptionGroupWrapper,
  encodeDataVersion,
  type ExportedOffset,
  GetAllConsumerOffset,
  GetAllMessageRequestMode,
  GetAllSubscriptiongroupConfig,
  PropertyName,
  READ_FORBIDDEN,
  ResponseCode,
} from '../../../protocol/index.js';
import type { AdminCall, AdminCallLimits } from '../admin-call.js';
import { type BrokerAddress, unlessCallRefused, unlessRefusedWith } from '../cluster-result.js';
import { everyPage } from '../pages.js';

export const METADATA_FORMAT = 1;

/** Topics include their fixed queues, groups their modes and forbidden topics, and users their policies. */
export const metadataKinds = ['topics', 'groups', 'offsets', 'users'] as const;
export type MetadataKind = (typeof metadataKinds)[number];

export interface MetadataOptions extends AdminCallLimits {
  /** Default: all. */
  readonly only?: readonly MetadataKind[] | undefined;
  /** Called before a series of requests. @returns a function that is called for each finished item */
  readonly progress?: (unit: string, total: number) => () => void;
}

export const isChosen = (kind: MetadataKind, { only }: MetadataOptions): boolean => only?.includes(kind) ?? true;

export const forbiddenReadsOf = (group: string, topics: ReadonlyMap<string, number> = new Map()): BrokerMetadata['forbiddenReads'] =>
  [...topics].flatMap(([topic, bits]) => ((bits & READ_FORBIDDEN) === 0 ? [] : [{ group, topic }]));

export function offsetRows({ offsetTable }: ConsumerOffsetSerializeWrapper): ExportedOffset[] {
  return [...offsetTable].flatMap(([key, queues]) => {
    const [topic = '', group = '', suffix] = key.split('@');
    // Apache notes the slowest member of a broadcasting group as `topic@group@broadcast`.
    if (suffix !== undefined) return [];
    return [...queues].map(([queueId, offset]) => ({ group, topic, queueId, offset }));
  });
}

/** Reads the tables of one broker that no other part of the admin client lists. */
export class MetadataReader {
  constructor(
    private readonly call: AdminCall,
    private readonly broker: BrokerAddress,
    private readonly limits: AdminCallLimits,
  ) {}

  async groups(): Promise<Pick<BrokerMetadata, 'groups' | 'forbiddenReads'>> {
    const rows = await everyPage(async (page) => {
      const header = { groupSeq: page.sequence, maxGroupNum: page.sizeMax, dataVersion: page.version };
      const answer = await this.call.broker(this.broker.address, GetAllSubscriptiongroupConfig, header, this.limits);
      const { subscriptionGroupTable, forbiddenTable, dataVersion } = decodeSubscriptionGroupWrapper(answer.body);
      return {
        rows: new Map([...subscriptionGroupTable].map(([group, config]) => [group, { config, forbidden: forbiddenTable.get(group) }])),
        version: encodeDataVersion(dataVersion).toString(),
        total: answer.header.totalGroupNum,
      };
    });
    return {
      // A broker notes the subscriptions of running consumers there. They are not a setting.
      groups: [...rows.values()].map(({ config }) => ({ ...config, subscriptionDataSet: undefined })),
      forbiddenReads: [...rows].flatMap(([group, { forbidden }]) => forbiddenReadsOf(group, forbidden)),
    };
  }

  /** Apache 4 has no such table. */
  async consumeModes(): Promise<BrokerMetadata['consumeModes']> {
    const asked = this.call.broker(this.broker.address, GetAllMessageRequestMode, {}, this.limits);
    const answer = await unlessRefusedWith(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, asked);
    const { messageRequestModeMap } = decodeMessageRequestModeSerializeWrapper(answer?.body ?? '{}');
    return [...messageRequestModeMap.values()].flatMap((groups) => [...groups.values()]);
  }

  async offsets(): Promise<ExportedOffset[]> {
    const { body } = await this.call.broker(this.broker.address, GetAllConsumerOffset, {}, this.limits);
    return offsetRows(ConsumerOffsetSerializeWrapper.decode(body));
  }

  /** @returns undefined when the broker does not have the message before the offset, or does not show it */
  async lastMessageId({ topic, queueId, offset }: ExportedOffset): Promise<string | undefined> {
    if (offset <= 0) return undefined;
    const { brokerName, address } = this.broker;
    const place = { queue: { topic, brokerName, queueId }, queueOffset: offset - 1, countMax: 1 };
    const page = await this.call.read(address, place, this.limits).catch(unlessCallRefused);
    return page?.messages.find(({ queueOffset }) => queueOffset === offset - 1)?.properties.get(PropertyName.UNIQ_KEY);
  }
}
