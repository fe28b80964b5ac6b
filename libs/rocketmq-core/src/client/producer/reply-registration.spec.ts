import { ReplyRegistration } from './reply-registration.js';

function create(publishQueues: () => Promise<never[]> = () => Promise.resolve([])) {
  const calls: string[] = [];
  const registration = new ReplyRegistration({
    table: { clustersOf: () => ['C', 'D'] },
    routes: {
      publishQueues: (topic) => (calls.push(`route ${topic}`), publishQueues()),
      refresh: (topic) => (calls.push(`refresh ${topic}`), Promise.resolve(true)),
    },
    defaults: undefined,
    isProxy: () => Promise.resolve(false),
    beat: () => Promise.resolve(void calls.push('beat')),
  });
  return { calls, registration };
}

describe('ReplyRegistration', () => {
  it('tells all brokers of the clusters that have the topic, once', async () => {
    const { calls, registration } = create();
    await Promise.all([registration.ensure('T'), registration.ensure('T')]);
    await registration.ensure('T');
    expect(calls).toEqual(['route T', 'refresh C_REPLY_TOPIC', 'refresh D_REPLY_TOPIC', 'beat']);
  });

  it('tries again after a failure', async () => {
    let failing = true;
    const { calls, registration } = create(() => (failing ? Promise.reject(new Error('no name server')) : Promise.resolve([])));
    await expect(registration.ensure('T')).rejects.toThrow('no name server');
    failing = false;
    await registration.ensure('T');
    expect(calls.at(-1)).toBe('beat');
  });
});
