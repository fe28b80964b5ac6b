import type { ReactNode } from 'react';

export type Tone = 'neutral' | 'good' | 'warning' | 'bad' | 'info';

export const Badge = ({ tone = 'neutral', children }: { tone?: Tone; children: ReactNode }) => (
  <span className={`badge ${tone}`}>{children}</span>
);

export function Notice({ tone, title, children }: { tone: Tone; title: string; children?: ReactNode }) {
  return (
    <div className={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <strong>{title}</strong>
      {children}
    </div>
  );
}

/** A bar beside a figure. `ratio` is between 0 and 1. */
export function Meter({ ratio, tone = 'info', children }: { ratio: number; tone?: Tone; children: ReactNode }) {
  return (
    <span className="meter">
      {children}
      <span className={`meter-track ${tone}`}>
        <span style={{ width: `${ratio * 100}%` }} />
      </span>
    </span>
  );
}
