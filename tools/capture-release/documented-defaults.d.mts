export function documentedDefaults(clone: string): Record<string, string>;
