import { concatMap, dematerialize, materialize, of, pipe, type ObservableNotification, type OperatorFunction } from 'rxjs';

type Notification = ObservableNotification<unknown>;

/**
 * Replaces some values of a stream asynchronously. The others pass at once if nothing is pending, and an error does not overtake earlier values.
 * @param replace returns undefined for a value that stays
 */
export function replaceSome(replace: (value: unknown) => Promise<unknown> | undefined): OperatorFunction<unknown, unknown> {
  const project = (notification: Notification) => {
    const replaced = notification.kind === 'N' ? replace(notification.value) : undefined;
    return replaced?.then((value): Notification => ({ kind: 'N', value })) ?? of(notification);
  };
  return pipe(materialize(), concatMap(project), dematerialize());
}
