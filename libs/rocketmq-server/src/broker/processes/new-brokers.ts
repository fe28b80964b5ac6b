import { dirname, join } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { innerCredentials } from 'rocketmq-core/internal/auth';
import { Loop, NodeFileSystem, SystemClock, type Logger } from 'rocketmq-core/internal/runtime';
import { outgoingTlsOptions } from 'rocketmq-core/internal/remoting';
import { seedUsers } from 'rocketmq-core/internal/broker';
import { messageOf } from 'rocketmq-core/internal/base';
import { isWriteable, SELF_TEST_TOPIC } from 'rocketmq-core/internal/protocol';
import type { BrokerAppSettings } from '../broker-settings.js';
import { hasStore } from './store-folders.js';

const RETRY_MS = 10_000;

/** This file exists until the broker has been added, so that a restart in between does not leave it empty. */
const markerOf = (broker: BrokerAppSettings) => join(broker.storePathRootDir, 'notYetAdded');

/** Runs `rocketmq broker add` for the brokers that a higher `brokerProcesses` has put beside an existing one. */
export class NewBrokers {
  private readonly files = new NodeFileSystem();
  private readonly stopping = new AbortController();
  private readonly loop: Loop;

  constructor(
    private readonly first: BrokerAppSettings,
    private readonly further: readonly BrokerAppSettings[],
    private readonly logger: Logger,
  ) {
    // Only a connected consumer shows that it reads a topic in order, and Java's consumers return with a heartbeat every 30 s.
    const initialDelayMs = Math.max(first.brokerAddDelay, 0);
    const [clock, run] = [new SystemClock(), () => this.addMarked()];
    this.loop = new Loop({ name: 'adding new brokers', clock, logger, periodMs: RETRY_MS, initialDelayMs, run });
  }

  /** Call it before the further brokers start, and only when the first one has locked an existing store. */
  async mark(): Promise<void> {
    const { files } = this;
    for (const broker of this.further.filter((one) => !hasStore(one))) {
      files.makeFolderSync(broker.storePathRootDir);
      if (!files.existsSync(markerOf(broker))) files.openSync(markerOf(broker), 'create').closeSync();
      // A power cut must lose neither the marker nor the two new folders, which are about to hold a store.
      const parent = dirname(broker.storePathRootDir);
      for (const folder of [broker.storePathRootDir, parent, dirname(parent)]) await files.syncFolder(folder);
      // Producers reach the new broker at once for topics that their sends create. Also, brokers list no passwords over an unencrypted network.
      await seedUsers(this.first, broker, this.logger);
    }
  }

  /** Call it when all brokers run. */
  async start(): Promise<void> {
    const { brokerAddDelay: afterMs } = this.first;
    for (const broker of this.marked()) {
      const { brokerName } = broker;
      if (afterMs >= 0) {
        this.logger.log('info', 'the topics of the cluster will be created on the new broker after brokerAddDelay', {
          brokerName,
          afterMs,
        });
        this.loop.start();
      } else await this.leaveToOperator(broker);
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop.stop();
  }

  private marked(): BrokerAppSettings[] {
    return this.further.filter((broker) => this.files.existsSync(markerOf(broker)));
  }

  /** Durably, because adding a broker a second time would take back a later removal. */
  private async unmark(broker: BrokerAppSettings): Promise<void> {
    this.files.removeSync(markerOf(broker));
    await this.files.syncFolder(broker.storePathRootDir);
  }

  private async add(broker: BrokerAppSettings, client: ClientInstance): Promise<void> {
    const { brokerName } = broker;
    const { signal } = this.stopping;
    const { topics, procedures } = client.admin();
    // "broker remove" closes this topic with all others. Adding the broker would take the removal back, and its new messages would be deleted with it.
    const route = await topics.route(SELF_TEST_TOPIC, { signal });
    if (route?.queueDatas.some((queues) => queues.brokerName === brokerName && !isWriteable(queues.perm)))
      return this.leaveToOperator(broker);
    const { orderedTopics } = await procedures.addBroker(brokerName, { signal });
    await this.unmark(broker);
    this.logger.log('info', 'added the new broker to the cluster', { brokerName, unchangedOrderedTopics: orderedTopics });
  }

  private async leaveToOperator(broker: BrokerAppSettings): Promise<void> {
    const { brokerName } = broker;
    await this.unmark(broker);
    this.logger.log('warn', `the new broker will not be added until you run "rocketmq broker add ${brokerName}"`, { brokerName });
  }

  private async addMarked(): Promise<void> {
    const { first, logger, files } = this;
    const { signal } = this.stopping;
    const client = new ClientInstance({
      ...(first.namesrvAddr.trim() === '' ? { namesrvEndpoint: first.namesrvEndpoint } : { namesrvAddr: first.namesrvAddr }),
      credentials: innerCredentials(first),
      tls: outgoingTlsOptions(first, files) ?? false,
      env: {},
      // The failures of its calls are logged below, in the format of the broker's log.
      logger: { log: () => undefined },
    });
    try {
      for (const broker of this.marked()) await this.add(broker, client);
      // Not awaited, because it waits for this run.
      void this.loop.stop();
    } catch (error) {
      if (!signal.aborted) logger.log('warn', 'failed to add a new broker; will retry', { error: messageOf(error) });
    } finally {
      await client.shutdown();
    }
  }
}
