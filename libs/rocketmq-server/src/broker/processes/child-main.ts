/* eslint-disable no-restricted-properties, eslint-js/no-restricted-syntax -- this is a program, which nothing imports */
// The entry of a child process. It has no static imports, so that its listeners are in place before the slow part of the start.

// The channel closes when the parent has stopped this child, or has ended in any way. In the second case the store recovers as after kill -9.
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();
// Terminals and systemd signal all processes at once, but only the parent knows the order in which they have to stop.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);

const [{ ChildServer }, { setV8Flags }] = await Promise.all([import('./child-server.js'), import('rocketmq-core/internal/launch')]);
setV8Flags();
// With a callback, a send to a closed channel raises no error event.
const server = new ChildServer((report, onSent) => void process.send?.(report, undefined, undefined, () => onSent?.()), process.env);
// Node keeps the messages that arrive before the first listener.
process.on('message', (request: Parameters<typeof server.serve>[0]) => void server.serve(request));

export {};
