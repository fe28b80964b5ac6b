// CommonJS in both builds, because an ES module can neither resolve nor load a package synchronously without `import.meta`.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

declare const __webpack_require__: unknown;

/** Undefined for a package that is not installed, and in a bundle. Nest 12 does not export its manifests, which lie beside the entry points. */
export function versionOf(name: string): string | undefined {
  try {
    // webpack and Rspack drop the second branch, about whose computed name they would warn.
    const entry = typeof __webpack_require__ === 'function' ? undefined : require.resolve(name);
    if (entry === undefined) return undefined;
    return (JSON.parse(readFileSync(join(dirname(entry), 'package.json'), 'utf8')) as { version: string }).version;
  } catch {
    return undefined;
  }
}

// eslint-disable-next-line @typescript-eslint/no-require-imports -- the failure of an import cannot be caught
export const loadMicroservices = (): unknown => require('@nestjs/microservices');
