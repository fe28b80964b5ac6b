/** Removes the value from Commander's error about an unknown flag, such as `--secretKey=…` or `-P…`, because it may be a password. */
export const withoutFlagValue = (error: string): string =>
  error.replace(/^(error: unknown option ')(--[\w.-]*|-[\w.-]*(?==)|-.).*'/s, "$1$2'");
