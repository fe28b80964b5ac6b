import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import protobuf from 'protobufjs';

/** The definitions that Apache publishes in its SDK for Node. */
export function publishedDefinitions(): protobuf.Root {
  const sdk = dirname(createRequire(import.meta.url).resolve('rocketmq-client-nodejs/package.json'));
  const root = new protobuf.Root();
  root.resolvePath = (_, file) => join(sdk, 'proto', file);
  root.loadSync('apache/rocketmq/v2/service.proto').resolveAll();
  return root;
}
