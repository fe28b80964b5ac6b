import { type ReactNode, useEffect } from 'react';
import { useI18n } from '../i18n/index.js';
import { href, type PageName } from '../navigation/route.js';

interface PageProps {
  readonly name: PageName;
  /** The topic or group that the page shows instead of its list. */
  readonly subject?: string;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

export function Page({ name, subject, actions, children }: PageProps) {
  const { t } = useI18n();
  const title = subject ?? t.pages[name];
  useEffect(() => {
    document.title = `${title} · ${t.shell.product}`;
  }, [title, t]);
  return (
    <>
      <header className="page-header">
        <div className="breadcrumb">
          {subject !== undefined && <a href={href(name)}>{t.pages[name]}</a>}
          <h1>{title}</h1>
        </div>
        <div className="toolbar">{actions}</div>
      </header>
      {children}
    </>
  );
}

export function Panel({ title, actions, children }: { title?: string; actions?: ReactNode; children: ReactNode }) {
  return (
    <section className="panel">
      {(title ?? actions) && (
        <div className="panel-header">
          {title && <h2>{title}</h2>}
          <div className="toolbar">{actions}</div>
        </div>
      )}
      {children}
    </section>
  );
}

type Entries = readonly (readonly [label: string, value: ReactNode])[];

const terms = (entries: Entries) =>
  entries
    .filter(([, value]) => value !== undefined)
    .map(([label, value]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    ));

/** The headline figures of a page. */
export const Figures = ({ entries }: { entries: Entries }) => <dl className="figures">{terms(entries)}</dl>;

/** Names with their values; an entry without a value is left out. */
export const Facts = ({ entries }: { entries: Entries }) => <dl className="facts">{terms(entries)}</dl>;
