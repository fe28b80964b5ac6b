// What clients in other languages write differently from Java's.
import { saturate } from '../base/index.js';

/** Names that fastjson 1, and so Apache up to 5.3, takes for the same field have the same result. As Java: JavaBeanDeserializer.smartMatch. */
export const foldedName = (name: string): string => name.replace(/[_-]/g, '').toLowerCase();

const YEAR_2010_MS = 1_262_304_000_000;
const YEAR_2100_MS = 4_102_444_800_000;
/** Between those years, the readings of these clocks lie beyond 2⁵³ and do not overlap. */
const clocks = [
  // The nanoseconds of rocketmq-client-go.
  { perMs: 1e6, epochMs: 0 },
  // The ticks of .NET, which count from the year 1.
  { perMs: 1e4, epochMs: -62_135_596_800_000 },
];

/** The version of a subscription is the time at which a client made it. In milliseconds, those of different clients can be compared. */
export function subscriptionVersionMs(version: number): number {
  for (const { perMs, epochMs } of clocks) {
    const ms = Math.round(version / perMs) + epochMs;
    if (ms >= YEAR_2010_MS && ms < YEAR_2100_MS) return ms;
  }
  return saturate(version);
}
