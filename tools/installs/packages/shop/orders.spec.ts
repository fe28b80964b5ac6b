import { Test } from '@nestjs/testing';
import { RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import { firstValueFrom } from 'rxjs';
import { Shipping, ShippingModule } from './orders';

it('ships an order at the second attempt', async () => {
  const app = await Test.createTestingModule({
    imports: [RocketMQTestingModule.forRoot({ topics: ['orders'] }), ShippingModule],
  }).compile();
  await app.init();
  await app.get(RocketMQTemplate).send('orders', { id: 'first' });
  await app.get(RocketMQTesting).drain();
  await app.get(RocketMQTesting).advance(60_000);
  expect(await firstValueFrom(app.get(Shipping).shipped)).toBe(2);
  await app.close();
});
