// Requests that reach an event handler, or a service that only observes them.
import 'reflect-metadata';
import { Controller, type Type } from '@nestjs/common';
import { Retry, RocketMQListener, RocketMQServer } from '../../src/index.js';
import { Arrivals } from '../kit/listening.js';
import { failure, onEvent, onRequest, PatternApps, seen, SOON } from '../kit/pattern-apps.js';

const apps = new PatternApps();

async function started(controller: Type) {
  const service = await apps.started({ controllers: [controller] });
  const ends = new Arrivals<string>();
  service.connection.observers.add({ ended: ({ end }) => ends.add(end) });
  return { ...service, ends };
}

const endings: [string, () => unknown, object][] = [
  ['nothing', () => undefined, { values: [] }],
  ['a value', () => 'saved', { values: ['saved'] }],
  ['a failure', () => Promise.reject(new Error('the disk is full')), { values: [], error: failure('Internal server error') }],
];

describe('an event handler that receives a request', () => {
  it.each(endings)('replies with %s if the other groups take its tag in batches or not at all', async (what, record, expected) => {
    const topic = `alone-${what.replace(' ', '-')}`;
    @Controller()
    class Services {
      @onEvent(`${topic}:record`, { group: topic })
      record() {
        return record();
      }
      @onRequest(`${topic}:create`)
      create() {
        return 'created';
      }
      @RocketMQListener({ topic, group: `archive-${topic}`, batch: { size: 10 } })
      archive() {}
    }
    const { client } = await started(Services);
    expect(await seen(client.send(`${topic}:record`, 1))).toEqual(expected);
    expect(apps.warnings.filter((text) => text.includes("'event-reply'"))).toEqual([]);
  });

  it.each<[string, () => unknown, string]>([
    ['nothing', () => undefined, 'created'],
    ['a value', () => 'saved', 'saved'],
    ['a failure', () => Promise.reject(new Error('the disk is full')), 'created'],
  ])('competes with a request handler only with a value, and then warns: it returns %s', async (what, record, reply) => {
    const topic = what.replace(' ', '-');
    @Controller()
    class Services {
      @onEvent(topic, { group: `audit-${topic}` })
      record() {
        return record();
      }
      @onRequest(topic)
      create(): Promise<string> {
        return ends.atLeast(1).then(() => 'created');
      }
    }
    const { client, ends } = await started(Services);
    expect(await seen(client.send(topic, 1))).toEqual({ values: [reply] });
    await ends.atLeast(2);
    expect(apps.warnings.filter((text) => text.includes("'event-reply'"))).toHaveLength(reply === 'saved' ? 1 : 0);
  });
});

describe('the event handlers of several groups that receive one request', () => {
  it.each(endings)('leave the reply to the last of them, which returns %s', async (what, record, expected) => {
    const topic = `last-${what.replace(' ', '-')}`;
    @Controller()
    class Services {
      @onEvent(topic, { group: `audit-${topic}` })
      audit() {}
      @onEvent(topic, { group: `mail-${topic}` })
      mail() {}
      @onEvent(topic)
      record(): Promise<unknown> {
        return ends.atLeast(2).then(record);
      }
    }
    const { client, ends } = await started(Services);
    expect(await seen(client.send(topic, 1))).toEqual(expected);
  });

  it('complete the call if they return nothing at the same time', async () => {
    const begun = new Arrivals<string>();
    async function meet(name: string) {
      begun.add(name);
      await begun.atLeast(2);
    }
    @Controller()
    class Services {
      @onEvent('together', { group: 'audit-together' })
      audit() {
        return meet('audit');
      }
      @onEvent('together')
      mail() {
        return meet('mail');
      }
    }
    const { template } = await started(Services);
    expect(await template.sendAndReceive('together', 1)).toBeNull();
    expect(apps.warnings).toEqual([]);
  });

  it('name the remedy if a slow group outlasts the caller, even though it takes another tag in batches', async () => {
    const results = new Arrivals<string>();
    @Controller()
    class Services {
      @onEvent('slow:create', { group: 'audit-slow' })
      audit() {}
      @RocketMQListener({ topic: 'slow', group: 'mail-slow', selector: { tag: 'archive' }, batch: { size: 10 } })
      archive() {}
      @RocketMQListener({ topic: 'slow', group: 'mail-slow', selector: { tag: 'create' } })
      async mail(): Promise<void> {
        await results.atLeast(1);
      }
    }
    const { template } = await started(Services);
    const request = template.sendAndReceive('slow:create', 1).finally(() => results.add('ended'));
    await expect(request).rejects.toThrow(/group audit-slow has finished .* change its @EventPattern to @MessagePattern/);
  });

  it('wait for the value of one that asks for a retry', async () => {
    let attempts = 0;
    @Controller()
    class Services {
      @onEvent('retried', { group: 'audit-retried' })
      async audit(): Promise<void> {
        await ends.atLeast(1);
      }
      @onEvent('retried')
      record() {
        return (attempts += 1) === 1 ? Retry(SOON) : 'saved';
      }
    }
    const { client, ends } = await started(Services);
    expect(await seen(client.send('retried', 1))).toEqual({ values: ['saved'] });
  });
});

describe('a service that observes requests', () => {
  it.each([
    ['handler', (topic: string) => onEvent(topic, { group: topic })],
    ['listener', (topic: string) => RocketMQListener({ topic, group: topic })],
  ])('gives its %s those that were answered while it was down', async (kind, decorator) => {
    const topic = `observed-${kind}`;
    const recorded = new Arrivals<number>();
    @Controller()
    class Orders {
      @onRequest(topic)
      create() {
        return 'created';
      }
    }
    @Controller()
    class Audit {
      @decorator(topic)
      record(id: number) {
        recorded.add(id);
      }
    }
    const { client } = await started(Orders);
    await (await started(Audit)).app.get(RocketMQServer).close();
    await seen(client.send(topic, 1));
    await apps.testing.advance(60_000);
    await started(Audit);
    expect(await recorded.atLeast(1)).toEqual([1]);
  });
});
