const TAG = 'TagA';

/** The key, tag and property of the n-th message of a load. Their lengths vary, as those of real messages do. */
export const labelsOf = (n) => ({
  keys: `order-${Math.imul(n, 0x9e3779b1) >>> (n % 11)}`,
  tag: TAG,
  properties: { customer: 'x'.repeat(4 + (n % 17)) },
});

export function labelText(n, tag = TAG) {
  const { keys, properties } = labelsOf(n);
  return `KEYS\x01${keys}\x02TAGS\x01${tag}\x02customer\x01${properties.customer}\x02`;
}

/** The same as a message of our client. */
export function labelled(topic, body, n = Math.floor(Math.random() * 2 ** 31)) {
  const { keys, tag, properties } = labelsOf(n);
  return { topic, body, keys, tags: tag, properties };
}
