import type { ReactNode } from 'react';
import { useI18n } from '../i18n/index.js';

interface CauseProps {
  /** What a server or an application has written, in English. */
  readonly text: string;
  /** Of a reported problem. */
  readonly kind?: string;
  /** Shows the text. */
  readonly children: ReactNode;
}

/** A cause and its remedy in the viewer's language. The original stays available, because it has more details and also appears in the logs. */
export function Cause({ text, kind, children }: CauseProps) {
  const { t } = useI18n();
  const translation = t.translateCause(text, kind);
  if (translation === undefined) return children;
  return (
    <>
      <p>{translation}</p>
      {/* The translation of a kind has no names or numbers. */}
      <details open={kind !== undefined}>
        <summary>{t.common.original}</summary>
        <div lang="en">{children}</div>
      </details>
    </>
  );
}
