/** How the default file system of an operating system differs from ext4. */
export interface DiskRules {
  readonly ignoresCase: boolean;
  /** Matches the names that cannot be created. */
  readonly forbiddenName?: RegExp;
  /**
   * An open file cannot be replaced by a rename. After its removal, its name and its folder stay in use until it is closed. A file that was
   * opened for reading cannot be synced, and a locked file cannot be read by others.
   */
  readonly guardsOpenFiles: boolean;
}

const rules: Readonly<Record<string, DiskRules>> = {
  linux: { ignoresCase: false, guardsOpenFiles: false },
  macos: { ignoresCase: true, guardsOpenFiles: false },
  windows: { ignoresCase: true, guardsOpenFiles: true, forbiddenName: /[<>:"\\|?*\p{Cc}]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu },
};

export function diskRules(system: string): DiskRules {
  const found = rules[system];
  if (found === undefined) throw new Error(`the disk of "${system}" is unknown: choose one of ${Object.keys(rules).join(', ')}`);
  return found;
}
