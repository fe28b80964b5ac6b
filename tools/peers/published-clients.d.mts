export function buildGo(source: string, program: string): string;
