import { Injectable, Module } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import {
  Reject,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
} from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';

@Injectable()
class Payments {
  constructor(private readonly template: RocketMQTemplate) {}

  @RocketMQListener({ topic: 'payments', group: 'booking' })
  async book({ id, cents }: { id: string; cents: number }) {
    if (cents <= 0) return Reject('nothing to book');
    return this.template.send('receipts', { id }, { delayMs: 60_000 });
  }
}

@Module({
  imports: [RocketMQModule.forRoot({ namesrvAddr: '127.0.0.1:9876' })],
  providers: [Payments],
})
class AppModule {}

describe('Payments', () => {
  let app: TestingModule;
  let testing: RocketMQTesting;

  beforeEach(async () => {
    app = await Test.createTestingModule({
      imports: [AppModule, RocketMQTestingModule.override()],
    }).compile();
    app.useLogger(false);
    await app.init();
    testing = app.get(RocketMQTesting);
  });

  afterEach(() => app.close());

  it('sends a receipt after a minute', async () => {
    await app.get(RocketMQTemplate).send('payments', { id: 'p1', cents: 100 });
    await testing.drain();
    expect(await testing.published('receipts')).toEqual([]);

    await testing.advance(62_000);
    expect((await testing.waitFor('receipts')).payload).toEqual({ id: 'p1' });
  });

  it('rejects an empty payment', async () => {
    await app.get(RocketMQTemplate).send('payments', { id: 'p2', cents: 0 });
    expect((await testing.waitFor('%DLQ%booking')).payload).toEqual({
      id: 'p2',
      cents: 0,
    });
  });
});
