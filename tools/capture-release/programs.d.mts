export type Settings = Readonly<Record<string, string | number | boolean>>;

export interface Program {
  readonly address: string;
  end(signal?: NodeJS.Signals): Promise<number | null>;
}

export function startProgram(
  clone: string,
  name: 'broker' | 'namesrv',
  settings: Settings,
  wrap?: (command: string, args: readonly string[]) => [string, string[]],
): Promise<Program>;
