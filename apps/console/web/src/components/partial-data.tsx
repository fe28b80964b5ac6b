import { createContext, type ReactNode, useContext } from 'react';
import type { PartialResult } from '../api/contract.js';
import { useI18n } from '../i18n/index.js';

export const isPartial = ({ problems = [] }: Partial<PartialResult>) => problems.some(({ code }) => code !== 'assumed');

/** Whether a part of the surrounding result could not be read. */
export const IsPartial = createContext(false);

/** Stands for an empty list. It claims that there is nothing only if the console could look everywhere. */
export function Empty({ children }: { children: ReactNode }) {
  const { t } = useI18n();
  return <div className="empty">{useContext(IsPartial) ? t.common.unseen : children}</div>;
}

/** A sum over brokers. If one of them could not be read, it is a lower bound, and must not look like a healthy zero. */
export function Count({ value }: { value: number }) {
  const { format } = useI18n();
  if (!useContext(IsPartial)) return format.number(value);
  return value === 0 ? '–' : `${format.number(value)}+`;
}
