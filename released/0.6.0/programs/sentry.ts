import type { Observer } from 'nest-rocketmq';

// What this recipe uses of `import * as Sentry from '@sentry/nestjs'`.
interface SentryApi {
  withIsolationScope<T>(run: () => T): T;
  captureException(
    error: unknown,
    details: {
      level: 'warning' | 'error';
      tags: Record<string, string | number>;
    },
  ): unknown;
}

export function reportFailures(sentry: SentryApi): Observer {
  return {
    // Keeps the user and the tags that one call sets away from other calls.
    around: (_context, run) => sentry.withIsolationScope(run),
    ended({ context, index, end, fate, error }) {
      if (error === undefined && fate !== 'dead letter') return;
      const messageId = context.getMessages()[index]?.messageId ?? '';
      sentry.captureException(error ?? new Error(`${context.getListener()} ${end}`), {
        level: fate === 'dead letter' ? 'error' : 'warning',
        tags: {
          topic: context.getTopic(),
          listener: context.getListener(),
          messageId,
          fate,
        },
      });
    },
  };
}
