import { metricsText } from './metrics-text.js';

it('metricsText prints a metric of several slices under one heading', async () => {
  const gauge = { name: 'lag', help: 'Waiting.', type: 'gauge' } as const;
  const samples = Array.from({ length: 1001 }, (_, value) => ({ labels: new Map([['group', `g${value}`]]), value }));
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
