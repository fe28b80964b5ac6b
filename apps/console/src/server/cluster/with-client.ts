import { ClientInstance, type ClientOptions } from 'rocketmq-core/client';

/** Runs `use` with a new client, which shares no connection and no route with another. */
export async function withClient<T>(options: ClientOptions, use: (client: ClientInstance) => Promise<T>): Promise<T> {
  const client = new ClientInstance(options);
  try {
    await client.start();
    return await use(client);
  } finally {
    await client.shutdown();
  }
}
