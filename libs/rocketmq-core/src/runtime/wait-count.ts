/**
 * Counts how often a thread of this process has blocked, for example on a disk. A thread that only loses its processor does not count: see
 * `ru_nvcsw` in getrusage(2). gVisor emulates Linux with a count of its own, and is recognized by reporting no preemptions.
 * @returns undefined on a system whose count may miss a wait for the disk
 */
export function waitCount(usage = process.resourceUsage(), platform = process.platform): number | undefined {
  return platform === 'linux' && usage.involuntaryContextSwitches > 0 ? usage.voluntaryContextSwitches : undefined;
}
