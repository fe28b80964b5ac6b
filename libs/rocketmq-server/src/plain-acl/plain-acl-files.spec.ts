import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { readPlainAclFiles } from './plain-acl-files.js';

/** As Apache 4.9 ships it, with more permissions. */
const shipped = `globalWhiteRemoteAddresses:
  - 10.10.103.*
  - 192.168.0.*

accounts:
  - accessKey: RocketMQ
    secretKey: 12345678
    whiteRemoteAddress:
    admin: false
    defaultTopicPerm: DENY
    defaultGroupPerm: SUB
    topicPerms:
      - topicA=DENY
      - topicB=PUB|SUB
      - topicC=SUB
    groupPerms:
      # the group should convert to retry topic
      - groupA=DENY
      - groupB=PUB|SUB

  - accessKey: rocketmq2
    secretKey: "0012#345"
    # if it is admin, it could access all resources
    admin: true
`;

const expected = [
  {
    username: 'RocketMQ',
    password: '12345678',
    userType: 'Normal',
    policies: [
      {
        policyType: 'Custom',
        entries: [
          { resource: 'Topic:topicA', actions: ['All'], decision: 'Deny' },
          { resource: 'Topic:topicB', actions: ['Pub', 'Sub', 'Get'], decision: 'Allow' },
          { resource: 'Topic:topicC', actions: ['Sub', 'Get'], decision: 'Allow' },
          { resource: 'Group:groupA', actions: ['All'], decision: 'Deny' },
          { resource: 'Group:groupB', actions: ['Sub', 'Get'], decision: 'Allow' },
          { resource: 'Topic:RMQ_SYS_TRACE_TOPIC', actions: ['Pub'], decision: 'Allow' },
        ],
      },
      {
        policyType: 'Default',
        entries: [
          { resource: 'Topic:%DLQ%*', actions: ['All'], decision: 'Deny' },
          { resource: 'Topic:*', actions: ['All'], decision: 'Deny' },
          { resource: 'Group:*', actions: ['Sub', 'Get'], decision: 'Allow' },
        ],
      },
    ],
  },
  { username: 'rocketmq2', password: '0012#345', userType: 'Super', policies: [] },
];

describe('the accounts of RocketMQ 4.x', () => {
  let home: string;
  let warnings: string[];
  const logger: Logger = { log: (level, message, fields) => void warnings.push(`${level} ${message} ${JSON.stringify(fields)}`) };
  const write = (name: string, content: string | Uint8Array) => {
    mkdirSync(dirname(join(home, 'conf', name)), { recursive: true });
    writeFileSync(join(home, 'conf', name), content);
  };
  const read = () => readPlainAclFiles(home, logger);

  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'plain-acl-'));
    warnings = [];
  });
  afterEach(() => rmSync(home, { recursive: true, force: true }));

  it.each<[string, string | Uint8Array]>([
    ['as Apache ships it', shipped],
    ['with the line ends of Windows', shipped.replaceAll('\n', '\r\n')],
    ['with CR alone as line end, after a comment', `# accounts\n${shipped}`.replaceAll('\n', '\r')],
    ['with a byte order mark', `\uFEFF${shipped}`],
    ['in UTF-16', Buffer.from(`\uFEFF${shipped}`, 'utf16le')],
    ['with quotes', shipped.replace('12345678', "'12345678'").replace('topicB=PUB|SUB', '"topicB=PUB|SUB"')],
    ['with tabs behind the colons and the values', shipped.replace('accessKey: ', 'accessKey:\t').replace('admin: true', 'admin: true\t')],
    ['with blanks around the permissions', shipped.replace('topicB=PUB|SUB', 'topicB = PUB|SUB')],
  ])('become users from a file %s', (_, content) => {
    write('plain_acl.yml', content);
    expect(read()).toEqual(expected);
    expect(warnings).toEqual([expect.stringContaining('["10.10.103.*","192.168.0.*"]'), expect.stringContaining('_REPLY_TOPIC')]);
  });

  it('keep a password that YAML could take for a number or a date', () => {
    for (const secretKey of ['0012345678', '1234567e10', '2024-01-01', 'true', '0x12345678']) {
      write('plain_acl.yml', `accounts:\n- accessKey: shop\n  secretKey: ${secretKey}\n`);
      expect(read().map(({ password }) => password)).toEqual([secretKey]);
    }
  });

  it('come from conf/acl first, in every folder', () => {
    const account = (name: string, secretKey: string) => `accounts:\n- {accessKey: ${name}, secretKey: ${secretKey}}\n`;
    write('plain_acl.yml', account('shop', 'old-secret'));
    write('acl/team/shop.yaml', account('shop', 'new-secret'));
    write('acl/admin.yml', account('admin', 'admin-secret'));
    write('acl/notes.txt', 'no account');
    expect(read().map(({ username, password }) => [username, password])).toEqual([
      ['admin', 'admin-secret'],
      ['shop', 'new-secret'],
    ]);
    expect(warnings).toContainEqual(expect.stringMatching(/duplicate accessKey.*shop/));
  });

  it.each([
    ['admin: true, topicPerms: [orders=PUB]', 'not a super user'],
    ['topicPerms: [orders=PUB, orders=SUB]', 'orders is listed more than once'],
    ['groupPerms: ["%RETRY%billing=SUB"]', '%RETRY%billing in groupPerms had no effect'],
    ['topicPerms: [RMQ_SYS_TRACE_TOPIC=DENY]', 'prevents this account from writing message traces'],
  ])('name what differs from the text of an account with %s', (more, difference) => {
    write('plain_acl.yml', `accounts:\n- {accessKey: shop, secretKey: secret, ${more}}\n`);
    read();
    expect(warnings).toContainEqual(expect.stringContaining(difference));
  });

  it.each<[string, string | Uint8Array, string]>([
    ['is indented with tabs', shipped.replace('    secretKey', '\tsecretKey'), 'line 7: YAML must be indented with spaces, not tabs'],
    ['has a quote without end', shipped.replace('"0012#345"', '"0012#345'), ': invalid YAML'],
    ['has a mistyped key', shipped.replace('topicPerms', 'topicPrems'), 'line 12: unknown key'],
    ['has a mistyped permission', shipped.replace('topicB=PUB|SUB', 'topicB=pub'), 'line 14: the permission is not one of DENY, PUB'],
    ['has a permission without a topic', shipped.replace('topicB=PUB|SUB', 'PUB'), 'line 14: expected a name and a permission'],
    ['has an account without a secret', shipped.replace('secretKey: 12345678', 'secretKey:'), 'line 6: an account must have an accessKey'],
    [
      'has a text instead of a list',
      shipped.replace('globalWhiteRemoteAddresses:\n  - 10.10.103.*\n  - 192.168.0.*', 'globalWhiteRemoteAddresses: 10.*'),
      'line 1: expected a list',
    ],
    ['has another encoding', Buffer.from(shipped.replace('# if', '# Schlüssel: if'), 'latin1'), 'line 23 contains invalid UTF-8'],
    ['declares an unknown encoding', `# coding: gkb\n${shipped}`, 'plain_acl.yml line 1 declares the unknown encoding "gkb"'],
  ])('are refused with the line when the file %s', (_, content, message) => {
    write('plain_acl.yml', content);
    expect(read).toThrow(message);
    expect(read).toThrow(expect.objectContaining({ message: expect.not.stringMatching(/12345678|0012/) as unknown }) as Error);
  });

  it('are none in an empty file, and a missing one is reported', () => {
    expect(read()).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining('no ACL file was found')]);
    write('plain_acl.yml', '# nothing\n');
    expect(read()).toEqual([]);
    expect(warnings[1]).toContain('the ACL files contain no accounts');
  });
});
