/** The functions of the native binding. Lengths in bytes. */
export interface ZstdBinding {
  compress(data: Buffer, level: number): Buffer;
  /** Refuses results of `sizeMax` bytes or more. */
  decompress(data: Buffer, sizeMax: number): Buffer;
  readonly Decompressor: new () => ZstdDecompressor;
}

interface ZstdDecompressor {
  data(data: Buffer, keep: (part: Buffer) => void): void;
  end(keep: (part: Buffer) => void): void;
}

declare const __webpack_require__: unknown;
declare const __non_webpack_require__: NodeJS.Require;

/** In a bundle of webpack or Rspack, `require.resolve` returns a module id instead of a path. */
const nodeRequire = typeof __webpack_require__ === 'function' ? __non_webpack_require__ : require;

// The package exports ES modules, which Jest by default cannot load with `require`, and its public `decompress` has no size limit. So this file,
// which is CommonJS in both builds, loads the native binding of the package directly, as the package itself does.
const manifest = nodeRequire.resolve('@cloudpss/zstd/package.json');
const load = nodeRequire(nodeRequire.resolve('node-gyp-build', { paths: [manifest] })) as (folder: string) => ZstdBinding;

export const zstd = load(manifest.slice(0, -'/package.json'.length));
