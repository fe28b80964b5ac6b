import { brokerSettings } from 'rocketmq-core/internal/broker';
import { memoryLimit } from 'rocketmq-core/internal/runtime';
import type { SettingTable } from 'rocketmq-core/internal/base';
import type { BrokerAppSettings } from '../broker-settings.js';
import { listenPortOf } from './process-problem.js';
import { brokerNameOf, foldersOf } from './store-folders.js';

/** Divides the defaults that depend on the memory of the machine among the processes. A value that the operator has set applies to each. */
export function withSharedMemory(
  settings: BrokerAppSettings,
  isGiven: (key: keyof BrokerAppSettings) => boolean,
  memory = memoryLimit(),
): BrokerAppSettings {
  const { brokerProcesses, grpcProcess, accessMessageInMemoryMaxRatio } = settings;
  const share = memory / (brokerProcesses + (grpcProcess ? 1 : 0));
  const defaults = new Map([['accessMessageInMemoryMaxRatio', Math.floor(accessMessageInMemoryMaxRatio / brokerProcesses)]]);
  for (const [key, row] of Object.entries<SettingTable[string]>(brokerSettings))
    if (row.fallbackWithin !== undefined) defaults.set(key, row.fallbackWithin(share) as number);
  return { ...settings, ...Object.fromEntries([...defaults].filter(([key]) => !isGiven(key as keyof BrokerAppSettings))) };
}

/** @param number of the broker, from 1. The first one has the name, the ports and the store of a single broker */
export function settingsOfBroker(settings: BrokerAppSettings, number: number): BrokerAppSettings {
  if (number === 1) return settings;
  return {
    ...settings,
    ...foldersOf(settings, number),
    brokerName: brokerNameOf(settings, number),
    listenPort: listenPortOf(settings, number),
    // Apache's sample files name this port for brokers without slaves too.
    haListenPort: 0,
  };
}
