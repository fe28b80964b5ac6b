import 'reflect-metadata';

/** Replaces the method as other packages do, for example to wrap it in a transaction. */
export const Replaced =
  (keepsMetadata: boolean): MethodDecorator =>
  (_target, _name, descriptor) => {
    const original = descriptor.value as (...args: unknown[]) => unknown;
    const replacement = function (this: unknown, ...args: unknown[]) {
      return original.apply(this, args);
    };
    for (const key of keepsMetadata ? (Reflect.getMetadataKeys(original) as string[]) : [])
      Reflect.defineMetadata(key, Reflect.getMetadata(key, original), replacement);
    descriptor.value = replacement as never;
  };
