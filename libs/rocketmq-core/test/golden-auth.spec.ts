import { aclInfoOf, Permissions, policiesOf } from '../src/auth/index.js';
import { parseResourcePattern } from '../src/auth/resource-pattern.js';
import { isInRange, parseSourceRange } from '../src/auth/source-range.js';
import type { Action, Need } from '../src/auth/index.js';
import { parseIp } from '../src/protocol/index.js';
import { goldenRows } from './golden-set.js';

type GoldenRow =
  | { readonly kind: 'requests'; readonly requests: readonly string[] }
  | { readonly kind: 'policies'; readonly policies: readonly string[]; readonly decisions: string }
  | { readonly kind: 'clients'; readonly clients: readonly string[] }
  | { readonly kind: 'range'; readonly text: string; readonly covers: readonly string[] | null };

const rows = goldenRows<GoldenRow>('5.5.0', 'auth.json');
const rowsOf = <K extends GoldenRow['kind']>(kind: K) => rows.filter((row): row is Extract<GoldenRow, { kind: K }> => row.kind === kind);

function ipOf(text: string): Buffer {
  const ip = parseIp(text);
  if (ip === undefined) throw new Error(`${text} is no address`);
  return ip;
}

/** `Topic:orders Pub,Sub 10.0.0.1` */
function requestOf(text: string): { readonly need: Need; readonly ip: Buffer } {
  const [resource = '', actions = '', address = ''] = text.split(' ');
  const { type, name } = parseResourcePattern(resource) ?? {};
  if (type === undefined || type === 'Any' || name === undefined) throw new Error(`${resource} is no resource`);
  return { need: { type, name, actions: actions.split(',') as Action[] }, ip: ipOf(address) };
}

/** `Custom Topic:orders Pub,Sub 10.0.0.0/8 Allow`, or `-` for any address */
function permissionsOf(texts: readonly string[]): Permissions {
  const policies = texts.map((text) => {
    const [policyType = '', resource = '', actions = '', sources = '', decision = ''] = text.split(' ');
    const sourceIps = sources === '-' ? [] : sources.split(',');
    return { policyType, entries: [{ resource, actions: actions.split(','), sourceIps, decision }] };
  });
  const parsed = policiesOf({ policies });
  // Through its text once more, as it is saved.
  return new Permissions(policiesOf(aclInfoOf({ username: 'shop', policies: parsed })));
}

const letters = { Allow: 'A', Deny: 'D', none: '-' } as const;

/** Ranges that Java accepts by mistake: it reads them as another range, or they cover no address. */
const refusedHere: ReadonlySet<string> = new Set(['::ffff:10.0.0.0/104', '10.1/16', '/8', 'fe80::1%1']);

describe('access control, compared with the Java classes of 5.5.0', () => {
  it('decides as Java for every pair of policies', () => {
    const requests = rowsOf('requests').flatMap((row) => row.requests.map(requestOf));
    const pairs = rowsOf('policies');
    expect(pairs.length * requests.length).toBeGreaterThan(3000);
    const decided = pairs.map(({ policies }) => {
      const permissions = permissionsOf(policies);
      return {
        kind: 'policies',
        policies,
        decisions: requests.map(({ need, ip }) => letters[permissions.decide(need, ip) ?? 'none']).join(''),
      };
    });
    expect(decided).toEqual(pairs);
  });

  it.each(rowsOf('range').filter(({ text }) => !refusedHere.has(text)))(
    'takes the source address "$text" as Java does',
    ({ text, covers }) => {
      const range = parseSourceRange(text);
      const clients = rowsOf('clients').flatMap((row) => row.clients);
      // Java compares single addresses as text, and its clients have the long form.
      const expected = text === 'fd00::1' ? ['fd00:0:0:0:0:0:0:1'] : covers;
      expect(range === undefined ? null : clients.filter((client) => isInRange(ipOf(client), range))).toEqual(expected);
    },
  );

  it.each([...refusedHere])('refuses the source address "%s"', (text) => {
    expect(parseSourceRange(text)).toBeUndefined();
  });
});
