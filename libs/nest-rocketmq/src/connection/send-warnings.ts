import { Logger } from '@nestjs/common';
import type { SendOptions } from 'rocketmq-core/client';
import { warnUnlessSilenced } from '../common/heuristic-warnings.js';
import type { ListenerSettings } from '../listener/listener-options.js';
import type { RocketMQConnectionOptions } from '../rocketmq.options.js';
import type { Encoded, OutgoingAbout } from '../topics/codec.js';
import { sentTopics } from './declared-topics.js';
import { jsonMistake } from './json-mistake.js';
import { intendedName } from './misspelling.js';

/** An application may compute its topics and tags, so only the first ones are checked and remembered. */
const DESTINATIONS_MAX = 1000;

interface CheckedDestination {
  isOrderChecked: boolean;
  isTransactionChecked: boolean;
  isBodyChecked: boolean;
}

const tagsOf = ({ selector }: ListenerSettings): string[] =>
  'tag' in selector ? selector.tag.split('||').map((tag) => tag.trim()) : ['*'];

/** Warns once about a send that succeeds, but probably does not reach the application's listeners as intended. */
export class SendWarnings {
  transactionListenerOf: (topic: string, tag: string | undefined) => string | undefined = () => undefined;
  private readonly logger = new Logger('RocketMQTemplate');
  private readonly checked = new Map<string, Map<unknown, CheckedDestination>>();
  private readonly unorderedTopics = new Set<string>();
  private readonly warned = new Set<string>();
  private checkedCount = 0;

  constructor(
    private readonly options: RocketMQConnectionOptions,
    private readonly listeners: () => readonly ListenerSettings[],
    private readonly featureTopics?: RocketMQConnectionOptions['topics'],
  ) {}

  check({ topic, tag }: OutgoingAbout, options: Pick<SendOptions, 'shardingKey' | 'selector'>, isTransactional: boolean): void {
    const { shardingKey, selector } = options;
    const destination = this.checked.get(topic)?.get(tag) ?? this.checkDestination(topic, tag);
    if (destination === undefined) return;
    if (!isTransactional && !destination.isTransactionChecked) {
      destination.isTransactionChecked = true;
      this.checkPlainSend(topic, tag);
    }
    if (destination.isOrderChecked || (shardingKey ?? selector) !== undefined) return;
    destination.isOrderChecked = true;
    this.checkOrder(topic, tag);
  }

  /** Checks only the first message of each destination, because the check may serialize the payload again. */
  checkBody({ topic, tag }: OutgoingAbout, payload: unknown, encoded: Encoded): void {
    const destination = this.checked.get(topic)?.get(tag);
    if (destination === undefined || destination.isBodyChecked) return;
    destination.isBodyChecked = true;
    const mistake = jsonMistake(payload, Buffer.isBuffer(encoded) ? encoded : encoded.body);
    if (mistake !== undefined) this.warnOnce('json-payload', `the payload for ${topic} ${mistake}`);
  }

  private checkPlainSend(topic: string, tag: string | undefined): void {
    const listener = this.transactionListenerOf(topic, tag);
    if (listener !== undefined)
      this.warnOnce(
        'ordinary-send',
        `an ordinary message is sent to ${topic}, so the transaction listener ${listener} will not run: use sendInTransaction() to run it`,
      );
  }

  private warnOnce(name: 'json-payload' | 'missing-sharding-key' | 'ordinary-send', text: string): void {
    if (!this.warned.has(text)) warnUnlessSilenced(this.options, name, 'RocketMQTemplate', text);
    this.warned.add(text);
  }

  /** A caller without types may pass any value, which the client will refuse. */
  private checkDestination(topic: unknown, tag: unknown): CheckedDestination | undefined {
    if (typeof topic !== 'string' || this.checkedCount >= DESTINATIONS_MAX) return undefined;
    if (!this.checked.has(topic)) this.checkTopic(topic);
    if (typeof tag === 'string') this.checkTag(topic, tag);
    const destination = { isOrderChecked: false, isTransactionChecked: false, isBodyChecked: false };
    this.checked.set(topic, (this.checked.get(topic) ?? new Map<unknown, CheckedDestination>()).set(tag, destination));
    this.checkedCount += 1;
    return destination;
  }

  private checkTopic(topic: string): void {
    const known = [
      ...this.listeners().flatMap(({ topics }) => topics),
      ...sentTopics(this.options, this.featureTopics).map((one) => one.topic),
    ];
    const meant = intendedName(topic, known);
    if (meant !== undefined)
      this.logger.warn(
        `a message is sent to the topic ${topic}, but the application declares ${meant}: correct the spelling, or add ${topic} to the option topics`,
      );
  }

  private checkTag(topic: string, tag: string): void {
    const selected = this.listenersOf(topic).flatMap(tagsOf);
    const declared = this.declarationsOf(topic).flatMap((one) => ('tag' in one && typeof one.tag === 'string' ? [one.tag] : []));
    const meant = intendedName(tag, [...selected, ...declared]);
    if (meant !== undefined)
      this.logger.warn(
        `a message is sent to ${topic} with the tag ${tag}, but the application declares ${meant}: ` +
          'correct the spelling, or add a typed topic with this tag to the option topics',
      );
  }

  private checkOrder(topic: string, tag: string | undefined): void {
    if (this.unorderedTopics.has(topic)) return;
    const listener = this.listenersOf(topic).find(
      (one) => one.orderly && tagsOf(one).some((selected) => ['*', '', tag].includes(selected)),
    );
    if (listener === undefined || this.declarationsOf(topic).some(({ writeQueueNums }) => writeQueueNums === 1)) return;
    this.unorderedTopics.add(topic);
    this.warnOnce(
      'missing-sharding-key',
      `a message is sent to ${topic} without a sharding key, so the orderly listener ${listener.name} may receive it out of order ` +
        'if the topic has several queues. Give related messages the same shardingKey; the option keys does not affect the order',
    );
  }

  private listenersOf(topic: string): readonly ListenerSettings[] {
    return this.listeners().filter(({ topics }) => topics.includes(topic));
  }

  private declarationsOf(topic: string) {
    return sentTopics(this.options, this.featureTopics).filter((one) => one.topic === topic);
  }
}
