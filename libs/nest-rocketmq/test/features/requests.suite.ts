import { Injectable } from '@nestjs/common';
import { concat, finalize, firstValueFrom, NEVER, of } from 'rxjs';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQClient, RocketMQConnection, RocketMQListener } from '../../src/index.js';
import { Arrivals, signal } from '../kit/listening.js';
import type { FeatureWorld } from './feature-world.js';

export function requestFeatures(world: () => FeatureWorld): void {
  it('handle each request once while a process is replaced, and end a stream whose caller has left', async () => {
    const calls = new Arrivals<string>();
    const [slowWork, streamEnd] = [signal<string>(), signal()];
    const start = (name: string) => {
      @Injectable()
      class Quotes {
        @RocketMQListener({ topic: 'quotes', group: 'quotes', consumeFrom: 'first' })
        quote(id: string) {
          calls.add(id);
          if (id === 'stream') return concat(of(name), NEVER).pipe(finalize(streamEnd.fire));
          return id.startsWith('slow') ? slowWork.fired : name;
        }
      }
      return world().application([Quotes]);
    };
    const connection = new RocketMQConnection('caller', world().options());
    const client = new RocketMQClient({ connection });
    const ask = (id: string) => firstValueFrom(client.send<string>('quotes', id));
    const old = await start('old');
    const slow = ['slow 1', 'slow 2'].map(ask);
    await calls.atLeast(2);
    await Promise.all(['a', 'b'].map(ask));

    const next = await start('new');
    await eventually(
      'a reply from the new process',
      () => ask(`probe ${calls.items.length}`),
      (name) => name === 'new',
    );
    const draining = signal();
    old.get(RocketMQConnection).status.changes.subscribe((state) => (state === 'draining' ? draining.fire() : undefined));
    const closed = old.close();
    await draining.fired;
    expect(await Promise.all(['c', 'd', 'stream'].map(ask))).toEqual(['new', 'new', 'new']);
    slowWork.fire('done');
    expect(await Promise.all(slow)).toEqual(['done', 'done']);
    await Promise.all([closed, streamEnd.fired]);
    await Promise.all([next.close(), connection.close()]);
    expect(calls.items).toEqual([...new Set(calls.items)]);
  }, 120_000);
}
