/** A starting group reports a step. The result tells whether all groups before it have completed that step too. */
export type StartTurn = (step: 'prepared' | 'joined') => Promise<boolean>;

interface Startable {
  /** Must either report both steps or reject. */
  start(turn?: StartTurn): Promise<void>;
}

/**
 * The groups of a batch share their heartbeats. Apache's broker creates and saves each new group and its retry topic before it answers a heartbeat,
 * so a batch must be small enough for the time that the client allows a heartbeat (ClientManageProcessor.heartBeat).
 */
const BATCH_SIZE = 32;

/**
 * Starts groups in batches, so that they share their round trips. The outcome is that of starting them one after the other: the groups before the
 * first failure run, and those after it neither receive a message nor store an offset.
 * @param areIndependent whether the groups after a failure start all the same
 * @throws the error of the first group in the list that has failed, when no start is under way any more
 */
export async function startTogether(groups: readonly Startable[], areIndependent = false): Promise<void> {
  const failures: unknown[] = [];
  for (let at = 0; at < groups.length && (areIndependent || failures.length === 0); at += BATCH_SIZE) {
    const batch = groups.slice(at, at + BATCH_SIZE);
    const results = await Promise.allSettled(areIndependent ? batch.map((group) => group.start()) : startInSteps(batch));
    for (const result of results) if (result.status === 'rejected') failures.push(result.reason);
  }
  if (failures.length > 0) throw failures[0];
}

/** The whole batch completes a step before any group continues, so that one heartbeat introduces all of its groups. */
function startInSteps(batch: readonly Startable[]): Promise<void>[] {
  const reports = { prepared: new Reports(batch.length), joined: new Reports(batch.length) };
  return batch.map((group, at) =>
    group
      .start(async (step) => {
        reports[step].add(at, true);
        return (await reports[step].all).slice(0, at).every(Boolean);
      })
      .catch((error: unknown) => {
        for (const ofStep of Object.values(reports)) ofStep.add(at, false);
        throw error;
      }),
  );
}

/** Whether each group of a batch has completed one step. Only the first report of a group counts. */
class Reports {
  readonly all: Promise<boolean[]>;
  private readonly resolvers: ((hasCompleted: boolean) => void)[] = [];

  constructor(length: number) {
    this.all = Promise.all(Array.from({ length }, () => new Promise<boolean>((resolve) => this.resolvers.push(resolve))));
  }

  add(at: number, hasCompleted: boolean): void {
    this.resolvers[at]?.(hasCompleted);
  }
}
