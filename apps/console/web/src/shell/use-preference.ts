import { useState } from 'react';

/** A choice that survives a reload, unless the browser blocks local storage. */
export function usePreference<T extends string>(name: string, choices: readonly T[], fallback: T): [T, (value: T) => void] {
  const key = `rocketmq-console.${name}`;
  const [value, setValue] = useState(() => {
    try {
      return choices.find((choice) => choice === localStorage.getItem(key));
    } catch {
      return undefined;
    }
  });
  const choose = (next: T) => {
    setValue(next);
    try {
      localStorage.setItem(key, next);
    } catch {
      // The choice still holds until the next reload.
    }
  };
  return [value ?? fallback, choose];
}
