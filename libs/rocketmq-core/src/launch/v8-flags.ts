import { setFlagsFromString } from 'node:v8';

/** Node prints an error for a flag that its V8 lacks, and offers no way to ask for one. */
const NODES_WITH_FLAG = /^2[4-6]\./;

/** V8 otherwise collects its whole heap for every 64 MiB of new buffers, although those of sockets die young. Only for a server's own process. */
export function setV8Flags(): void {
  if (NODES_WITH_FLAG.test(process.versions.node)) setFlagsFromString('--external-memory-accounted-in-global-limit');
}
