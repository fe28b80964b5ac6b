export function breaksOf(released: unknown, today: unknown): string[];
