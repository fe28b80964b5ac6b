import type { Output, ParsedInput, Route } from '../../api/index.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { ConsoleSettings } from '../options.js';

/** The routes that need a viewer. */
export type ClusterRoute = Exclude<Route, `${string} session`>;

/** A file is returned as bytes, which are outside the heap. */
type Result<R extends Route> = R extends `${string}.csv` ? Buffer : Output<R>;

export type Handlers = {
  readonly [R in ClusterRoute]: (
    input: ParsedInput<R>,
    view: ClusterView,
    outboxes: ConsoleSettings['outboxes'],
  ) => Result<R> | Promise<Result<R>>;
};
