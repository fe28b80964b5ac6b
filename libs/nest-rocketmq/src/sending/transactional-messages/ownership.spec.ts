import { ownershipOf } from './ownership.js';

const ownerless = { NEST_TX_LISTENER: 'Refunds' };
const from = (owner: string) => ({ ...ownerless, NEST_TX_OWNER: owner });

it.each([
  ['its own message', 'own', {}, 'refunds', from('refunds:*')],
  ['its message from before it handled every tag', 'own', {}, 'refunds', from('refunds:card')],
  ['its message to another topic', 'own', {}, 'credits', from('refunds:*')],
  ['the message of a namesake with another topic', 'unproven', {}, 'credits', from('credits:*')],
  ['the message of a namesake with another tag', 'unproven', { tag: 'cash' }, 'refunds', from('refunds:card')],
  ['a message without an owner on its topic', 'own', {}, 'refunds', ownerless],
  ['a message without an owner on another topic', 'unproven', {}, 'credits', ownerless],
  ['a message without an owner, if it has no topic,', 'own', { topic: undefined }, 'credits', ownerless],
  ['a message from Java on its topic', 'unproven', {}, 'refunds', {}],
  ['a message from Java on another topic', 'foreign', {}, 'credits', {}],
  ['a message from Java, if it is named default,', 'own', { name: 'default' }, 'credits', {}],
])('a transaction listener treats %s as %s', (...[, expected, options, topic, properties]) => {
  const listener = { name: 'Refunds', topic: 'refunds', tag: undefined, ...options };
  expect(ownershipOf(listener, { topic, tags: 'card', properties: new Map(Object.entries<string>(properties)) })).toBe(expected);
});
