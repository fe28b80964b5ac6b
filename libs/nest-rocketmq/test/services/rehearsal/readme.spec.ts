import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { exampleWith, useProject, withCheckout } from './readme-project.js';

describe('the examples in the README', () => {
  const write = useProject();
  let server: Postgres;

  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await Postgres.start();
  });
  afterAll(() => server.stop());

  /** Runs the rehearsal of the guide, after removing a text from the application. */
  async function rehearseWithout(text: string): Promise<void> {
    const main = withCheckout(exampleWith('// src/main.ts'), { type: 'postgres', url: server.url })
      .replace('127.0.0.1:9876', '127.0.0.1:1')
      .replace('console.log', 'void ')
      .replace('void bootstrap();', 'export { AppModule };');
    write('checkout', exampleWith('// src/checkout.ts').replace(text, ''));
    write('main', main);
    const prelude = `import { AppModule } from './main.js'; import { Checkout } from './checkout.js';
      const order = { id: 'o1', total: 100 }; const it = (_: string, test: () => unknown) => test;`;
    const code = exampleWith('await rehearse(')
      .replace("it('", "export const test = it('")
      .replace("get(RocketMQTemplate).send('orders', order)", 'get(Checkout).place(order)')
      .replace('module: AppModule,', "$& skip: ({ listener }) => listener === 'Shipping.ship', log: () => {},");
    await ((await import(write('rehearsal', prelude + code))) as { test(): Promise<void> }).test();
  }

  it('find one charge in every run of the rehearsal', async () => {
    await expect(rehearseWithout('')).resolves.toBeUndefined();
  });

  it('fail the rehearsal without @Idempotent() and name the remedy', async () => {
    await expect(rehearseWithout('@Idempotent()')).rejects.toThrow(
      /Checkout\.bill: the message orders \{"id":"o1","total":100\} was redelivered.*Add @Idempotent/s,
    );
  });
});
