// A console that reports its URL to the parent, and then on each message the number of its requests to the cluster.
import { startConsole } from 'rocketmq-console';

let requests = 0;
// The client calls this function once for each request. Servers without users ignore the signature.
function credentials() {
  requests += 1;
  return { accessKey: 'bench', secretKey: 'bench' };
}

const { url } = await startConsole({ connection: { namesrvAddr: process.argv[2], credentials }, port: 0 });
process.on('message', () => process.send(requests));
process.send(url);
