import { startJavaBroker, startJavaNameServer, type JavaServerOptions } from '../../../rocketmq-core/test/kit/java-cluster.js';
import type { FeatureCluster } from '../features/feature-world.js';

/** A name server and a broker of Apache 5.5.0. */
export async function startApache(options: Pick<JavaServerOptions, 'conf' | 'jvm'>): Promise<FeatureCluster> {
  const version = '5.5.0';
  const nameServer = await startJavaNameServer({ version });
  const broker = await startJavaBroker({ version, nameServers: nameServer.address, ...options });
  return {
    namesrvAddr: nameServer.address,
    async stop() {
      await Promise.all([nameServer.kill(), broker.kill()]);
    },
  };
}
