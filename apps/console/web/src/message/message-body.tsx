import { Button, Radio } from 'antd';
import { useMemo, useState } from 'react';
import { CopyButton } from '../components/copy-button.js';
import { Panel } from '../components/layout.js';
import { useI18n } from '../i18n/index.js';
import { hexDump, indentJson, isJson } from './body-formats.js';
import { saveFile } from './save-file.js';

const views = ['json', 'text', 'gbk', 'bytes'] as const;
type View = (typeof views)[number];

/** The layout of a body of several megabytes would freeze the tab. */
const maxShownBytes = 64 * 1024;
const tones = { key: 'info', string: 'good', literal: 'warning' };

interface Body {
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Missing for a binary body. */
  readonly text?: string;
  readonly bestView: View;
}

export function readBody(base64: string, isBinary: boolean): Body {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
  if (isBinary) return { bytes, bestView: 'bytes' };
  const text = new TextDecoder().decode(bytes);
  return { bytes, text, bestView: isJson(text) ? 'json' : 'text' };
}

function render(bytes: Uint8Array, view: View) {
  if (view === 'bytes') return hexDump(bytes);
  // Java's String.getBytes() writes GBK on a Chinese Windows before JDK 18.
  if (view === 'gbk') return new TextDecoder('gbk').decode(bytes);
  const whole = new TextDecoder().decode(bytes);
  if (view === 'text') return whole;
  return indentJson(whole).map(({ text, kind }, index) =>
    kind ? (
      <span key={index} className={tones[kind]}>
        {text}
      </span>
    ) : (
      text
    ),
  );
}

export function MessageBody({ bytes, text, bestView, fileName }: Body & { fileName: string }) {
  const { t, format } = useI18n();
  const [view, setView] = useState(bestView);
  const content = useMemo(() => render(bytes.subarray(0, maxShownBytes), view), [bytes, view]);
  const options = views
    .filter((value) => value !== 'gbk' || bestView === 'bytes')
    .map((value) => ({ value, label: t.messages.views[value], disabled: value === 'json' && bestView !== 'json' }));
  const actions = (
    <>
      <Radio.Group
        size="small"
        optionType="button"
        options={options}
        value={view}
        onChange={({ target }) => setView(target.value as View)}
      />
      {text !== undefined && <CopyButton text={text} />}
      <Button size="small" onClick={() => saveFile(new Blob([bytes], { type: 'application/octet-stream' }), fileName)}>
        {t.messages.download}
      </Button>
    </>
  );
  return (
    <Panel title={`${t.messages.body} · ${format.bytes(bytes.length)}`} actions={actions}>
      <pre className={`message-body ${view}`} role="group" aria-label={t.messages.body} tabIndex={0}>
        {content}
      </pre>
      {bytes.length > maxShownBytes && <p className="padded muted">{t.messages.cut(format.bytes(maxShownBytes))}</p>}
    </Panel>
  );
}
