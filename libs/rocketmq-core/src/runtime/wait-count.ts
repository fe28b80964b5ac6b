/**
 * Counts how often a thread of this process has blocked, for example on a disk. These are its voluntary context switches: see
 * `ru_nvcsw` in getrusage(2). gVisor emulates that counter, and is detected because it reports no involuntary context switches.
 * @returns undefined on a system whose count may miss a wait for the disk
 */
export function waitCount(usage = process.resourceUsage(), platform = process.platform): number | undefined {
  return platform === 'linux' && usage.involuntaryContextSwitches > 0 ? usage.voluntaryContextSwitches : undefined;
}
