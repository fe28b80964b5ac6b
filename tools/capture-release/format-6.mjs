// What a store holds since format 6: an index of the first message in each chain of causes.
const [TOPIC, ROOT_ID] = ['caused', '0A000001000000000000000000000006'];

export async function fillRoots(instance) {
  await instance.admin().topics.createOrUpdate({ topic: TOPIC, readQueueNums: 1, writeQueueNums: 1 });
  const producer = instance.producer({ group: 'shop', sendMsgTimeoutMs: 60_000 });
  await producer.start();
  for (const [body, root] of Object.entries({ first: ROOT_ID, unrelated: 'another-root', second: ROOT_ID }))
    await producer.send({ topic: TOPIC, body, properties: { NEST_ROOT_ID: root } });
  await producer.shutdown(1000);
}

/** @returns the bodies of the messages that the index has for the root */
export async function effectsOfRoot({ testing }, instance) {
  const ask = () => instance.admin().messages.byRoot(TOPIC, ROOT_ID);
  const found = await testing.eventually('the index has the effects of the root', ask, ({ items }) => items.length >= 2);
  return found.items.map(({ body }) => body.toString()).sort();
}
