import { Gauge, Registry } from 'prom-client';
import { metricsText } from './metrics-text.js';

it('metricsText prints a metric of several slices under one heading', async () => {
  const gauge = { name: 'lag', help: 'Waiting.', type: 'gauge' } as const;
  const samples = Array.from({ length: 5001 }, (_, value) => ({ labels: new Map([['group', `g${value}`]]), value }));
  const heading = '# HELP lag Waiting.\n# TYPE lag gauge\n';
  const lines = samples.map(({ value }) => `lag{group="g${value}"} ${value}\n`).join('');
  expect(
    String(
      await metricsText([
        { ...gauge, samples },
        { ...gauge, samples: [] },
      ]),
    ),
  ).toBe(`${heading}${lines}\n${heading}lag 0\n`);
});

it.each([0.25, -3, 1e21, Infinity, -Infinity])(
  'metricsText prints special characters and the value %d as prom-client does',
  async (value) => {
    const metric = { name: 'lag', help: 'A "b" \\ c\nd.' };
    const labels = { group: '"a"\\\n订单', topic: '' };
    const registry = new Registry();
    new Gauge({ ...metric, labelNames: Object.keys(labels), registers: [registry] }).set(labels, value);
    const text = await metricsText([{ ...metric, type: 'gauge', samples: [{ labels: new Map(Object.entries(labels)), value }] }]);
    expect(String(text)).toBe(await registry.metrics());
  },
);
