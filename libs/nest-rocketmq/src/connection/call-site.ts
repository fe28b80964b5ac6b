/** Leaves room for the frames that tracing libraries add around each method. */
const FRAMES_MAX = 50;
/** The end of this code's path: its source file, or one of the chunks that the build puts directly into `src`. */
const OWN_FILE = /(?<=[\\/]src[\\/])(?:connection[\\/])?[^\\/]+$/;

const fileOf = (frame: string) => /^(?:[^(]* \()?(.+):\d+:\d+\)?$/.exec(frame)?.[1];

/** Returns a stack trace that begins in this file. */
export function currentStack(): string {
  const { stackTraceLimit } = Error;
  // The property is read-only under `--frozen-intrinsics`.
  Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX);
  const { stack } = new Error();
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return String(stack);
}

/**
 * Returns the frames of a `currentStack` that belong to the application, beginning with the innermost. The list is empty if the application is bundled
 * with this package.
 */
export function applicationFrames(stack: string): string[] {
  const frames = [...stack.matchAll(/^\s+at (?:async )?(.+)$/gm)].map(([, frame = '']) => frame);
  const ownFolder = (fileOf(frames[0] ?? '') ?? '').replace(OWN_FILE, '');
  return frames.filter((frame) => {
    const file = fileOf(frame);
    return file !== undefined && !file.startsWith(ownFolder) && !/^node:|[\\/]node_modules[\\/]/.test(file);
  });
}
