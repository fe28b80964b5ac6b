import { applicationFrames } from './call-site.js';

const stackOf = (...frames: string[]) => ['Error', ...frames].join('\n    at ');

describe('the frames of the application', () => {
  it.each([
    ['installed', '/shop/node_modules/nest-rocketmq/dist/src/', 'shared-a.js', 'shared-b.js'],
    ['linked', 'file:///repo/libs/nest-rocketmq/dist/src/', 'shared-a.js', 'index.js'],
    ['mapped to its sources', '/repo/libs/nest-rocketmq/src/', 'connection/call-site.ts', 'sending/rocketmq.template.ts'],
    ['linked on Windows', 'C:\\Program Files (x86)\\nest-rocketmq\\dist\\src\\', 'shared-a.js', 'shared-b.js'],
  ])('omit Node, other libraries and this package when it is %s', (_how, folder, first, second) => {
    const stack = stackOf(
      `currentStack (${folder}${first}:1:1)`,
      `Proxy.send (${folder}${second}:2:2)`,
      'RocketMQTemplate.send (/shop/node_modules/@nestjs/observe/dist/index.js:3:3)',
      'AsyncLocalStorage.run (node:async_hooks:4:4)',
      '/shop/src/orders.ts:5:5',
      'async Promise.all (index 0)',
      'async Orders.place (/shop/src/orders.ts:6:6)',
    );
    expect(applicationFrames(stack)).toEqual(['/shop/src/orders.ts:5:5', 'Orders.place (/shop/src/orders.ts:6:6)']);
  });

  it('are unknown in a bundle that contains this package', () => {
    expect(applicationFrames(stackOf('currentStack (/shop/main.js:1:1)', 'Orders.place (/shop/main.js:2:2)'))).toEqual([]);
  });
});
