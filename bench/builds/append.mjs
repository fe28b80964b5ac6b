// Prints the processor seconds for a million appends by 64 producers in this process.
// usage: node bench/builds/append.mjs <dist of rocketmq-core> <flushDiskType>
import { tmpdir } from 'node:os';
import { Latencies, openStore, produce, temporaryFolder } from '../store/opened-store.mjs';

const { folder, remove } = temporaryFolder({ folder: tmpdir() });
const store = await openStore({ dist: process.argv[2], folder, flushDiskType: process.argv[3] });
const append = () => produce(store, { producers: 64, size: 1024, seconds: 0.8, latencies: new Latencies() });
await append();
const before = process.cpuUsage();
const { count } = await append();
const { user, system } = process.cpuUsage(before);
await store.close();
remove();
console.log((user + system) / count);
