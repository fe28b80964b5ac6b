import { readSettingsFile } from './settings-file.js';

const text = '# 订单\nbrokerName=broker-a\nlistenPort = 10911\nnamesrvAddr=a:1;b:2\n';
const clean = new Map([
  ['brokerName', 'broker-a'],
  ['listenPort', '10911'],
  ['namesrvAddr', 'a:1;b:2'],
]);
const read = (content: string | Uint8Array) => new Map(readSettingsFile(content).map(({ key, value }) => [key, value.trim()]));

const utf16 = Buffer.from(text, 'utf16le');
/** `订单` in GBK. */
const gbkName = Buffer.from([0xb6, 0xa9, 0xb5, 0xa5]);

describe('readSettingsFile', () => {
  it.each<[string, string | Uint8Array]>([
    ['UTF-8', Buffer.from(text)],
    ['a byte order mark, from Notepad', Buffer.from(`\uFEFF${text}`)],
    ['a byte order mark in decoded text', `\uFEFF${text}`],
    ['UTF-16, from PowerShell', Buffer.concat([Buffer.from([0xff, 0xfe]), utf16])],
    ['UTF-16 with the high byte first', Buffer.concat([Buffer.from([0xff, 0xfe]), utf16]).swap16()],
    ['a comment in GBK', Buffer.concat([Buffer.from('# '), gbkName, Buffer.from(text.slice(text.indexOf('\n')))])],
    ['CR LF', text.replaceAll('\n', '\r\n')],
    ['blanks at the ends of lines', text.replaceAll('\n', ' \t\n')],
    ['full-width blanks', text.replaceAll('=', '\u3000=\u3000').replaceAll('\n', '\u3000\n\u3000')],
    ['a full-width blank in place of the separator', text.replaceAll('=', '\u3000')],
    ['full-width separators', text.replace('=', '＝').replace(' = ', '：')],
    ['no-break spaces', text.replaceAll('=', '\u00A0=\u00A0').replaceAll('\n', '\n\u00A0')],
  ])('reads the same from a file with %s', (_, content) => {
    expect(read(content)).toEqual(clean);
  });

  it.each(['# coding: gbk\n', '#coding=GB2312 \r\n', '# -*- coding: gbk -*-\n', '# encoding: gbk\n', '# coding: gbk (Windows)\n'])(
    'takes the encoding that %j declares',
    (line) => {
      const file = Buffer.concat([Buffer.from(`${line}brokerName=`), gbkName, Buffer.from('\n')]);
      expect(read(file)).toEqual(new Map([['brokerName', '订单']]));
    },
  );

  it.each(['utf8', 'utf16le'] as const)('lets the byte order mark of %s override a declaration', (encoding) => {
    expect(read(Buffer.from('\uFEFF# coding: gbk\nbrokerName=订单', encoding))).toEqual(new Map([['brokerName', '订单']]));
  });

  it('refuses a declared encoding that does not exist', () => {
    expect(() => read(Buffer.from('# coding: gkb\nlistenPort=1'))).toThrow('line 1 declares the unknown encoding "gkb"');
  });

  it.each([utf16, Buffer.from(utf16).swap16(), Buffer.from('listenPort=1', 'utf16le')])(
    'refuses UTF-16 without a byte order mark (%#)',
    (file) => {
      expect(() => read(file)).toThrow(/^line \d contains zero bytes: save the file as UTF-8, or as UTF-16 with a byte order mark/);
    },
  );

  it('names line and key of a value in an encoding that it cannot know', () => {
    const file = Buffer.concat([Buffer.from('listenPort=1\n\nbrokerName='), gbkName]);
    expect(() => readSettingsFile(file)).toThrow(/^line 3, brokerName=.* invalid UTF-8: save the file as UTF-8/);
  });

  it.each(['# Transcoding: off', '# encoding: see below', '# coding: see below', '#\n# coding: gbk'])(
    'does not take %j for a declaration',
    (comment) => {
      expect(read(Buffer.from(`${comment}\nbrokerName=订单`))).toEqual(new Map([['brokerName', '订单']]));
    },
  );

  it('leaves continued lines and separators inside values as they are', () => {
    expect(read('messageDelayLevel=1s \\\n  5s = 10s\nnamesrvEndpoint=http://x:1/?a=b')).toEqual(
      new Map([
        ['messageDelayLevel', '1s 5s = 10s'],
        ['namesrvEndpoint', 'http://x:1/?a=b'],
      ]),
    );
  });
});
