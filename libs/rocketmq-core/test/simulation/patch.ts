/** Replaces methods and getters of a class. @returns a function that restores them */
export function patch<T extends object>({ prototype }: { prototype: T }, membersOf: (original: T) => object & ThisType<T>): () => void {
  const original = Object.getOwnPropertyDescriptors(prototype);
  const members = Object.getOwnPropertyDescriptors(membersOf(Object.defineProperties({}, original) as T));
  for (const name of Object.keys(members)) if (!(name in original)) throw new Error(`${prototype.constructor.name} has no member ${name}`);
  Object.defineProperties(prototype, members);
  return () => Object.defineProperties(prototype, original);
}
