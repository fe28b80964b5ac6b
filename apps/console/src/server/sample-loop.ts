import { Loop } from 'rocketmq-core/internal/runtime';
import type { Access } from './access/access.js';
import type { ConsoleSettings } from './options.js';

const PERIOD_MS = 5000;

/** Records rates and lags also while no page is open, so that the charts show what led to an incident. */
export function sampleLoop(access: Access, { clock, logger }: ConsoleSettings): Loop {
  const run = async () => {
    await Promise.all((await access.activeViews()).map((view) => view.sample()));
  };
  return new Loop({ name: 'collecting statistics for the console', clock, logger, periodMs: PERIOD_MS, initialDelayMs: 0, run });
}
