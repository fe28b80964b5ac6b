export function withoutUpgradeStep(changes: readonly string[]): string[];
export function unannouncedBreaks(released: unknown, today: unknown): string[];
