import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatted } from '../../../tools/checks/formatted.mjs';
import type { RequestParts } from '../src/broker/requests/serve.js';
import { brokerRoutes } from '../src/broker/requests/table.js';
import type { NamesrvParts } from '../src/namesrv/requests/serve.js';
import { namesrvRoutes } from '../src/namesrv/requests/table.js';

const page = join(import.meta.dirname, '../../../docs/reference/compat.md');
const BEGIN = '<!-- requests: made from the route tables -->';
const END = '<!-- end of requests -->';

/** Handlers are made but never called: whatever their factories look at is this. */
const anything: unknown = new Proxy(() => undefined, {
  get: (_, name) => (name === Symbol.toPrimitive ? () => '' : anything),
  apply: () => anything,
});

interface Limitation {
  readonly support: 'none' | 'partial';
  readonly reason: string;
}

/** Requests with one reason share a row; those that are served in full have none. */
function rows(): string[] {
  const routes = [...brokerRoutes(anything as RequestParts), ...namesrvRoutes(anything as NamesrvParts)];
  const limitationOf = ({ unsupported, partial }: { readonly unsupported?: string; readonly partial?: string }): Limitation | undefined => {
    if (unsupported !== undefined) return { support: 'none', reason: unsupported };
    return partial === undefined ? undefined : { support: 'partial', reason: partial };
  };
  const requests = new Map<string, string[]>();
  for (const route of routes.sort((a, b) => a.command.code - b.command.code)) {
    const limitation = limitationOf(route);
    if (limitation === undefined) continue;
    const key = `${limitation.reason} | ${limitation.support}`;
    requests.set(key, [...(requests.get(key) ?? []), `${route.command.name} (${route.command.code})`]);
  }
  return [...requests].map(([key, names]) => `| ${key} | ${names.join(', ')} |`);
}

/** Set UPDATE_DOCS=1 to write the page. */
it('docs/reference/compat.md lists every request that the route tables refuse or limit', () => {
  const table = ['| Reason | Support | Requests |', '| --- | --- | --- |', ...rows()].join('\n');
  const text = readFileSync(page, 'utf8');
  const [before, rest = ''] = text.split(BEGIN);
  const after = rest.split(END)[1] ?? '';
  const made = `${before}${BEGIN}\n\n${table}\n\n${END}${after}`;
  const expected = formatted(page, made);
  if (process.env.UPDATE_DOCS === '1') writeFileSync(page, expected);
  expect(readFileSync(page, 'utf8')).toBe(expected);
});
