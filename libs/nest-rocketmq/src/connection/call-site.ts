/** Leaves room for the frames that tracing libraries add around each method. */
const FRAMES_MAX = 50;
/** Matches the end of this file's path, which a bundle does not have. */
const OWN_PATH = /connection[\\/]call-site\.\w+$/;

const fileOf = (frame: string) => /^(?:[^(]* \()?(.+):\d+:\d+\)?$/.exec(frame)?.[1];

/**
 * Returns the frames of the stack that belong to the application, beginning with the innermost. The list is empty if the application is bundled with
 * this package.
 */
export function applicationFrames(): string[] {
  const { stackTraceLimit } = Error;
  // The property is read-only under `--frozen-intrinsics`.
  Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX);
  const { stack } = new Error();
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  const frames = [...String(stack).matchAll(/^\s+at (?:async )?(.+)$/gm)].map(([, frame = '']) => frame);
  const ownFolder = (fileOf(frames[0] ?? '') ?? '').replace(OWN_PATH, '');
  return frames.filter((frame) => {
    const file = fileOf(frame);
    return file !== undefined && !file.startsWith(ownFolder) && !/^node:|[\\/]node_modules[\\/]/.test(file);
  });
}
