/** Replaces the built-in type of TypeScript 5.4. TypeScript 5.3 resolves that name to `any`, and would accept every payload for a typed topic. */
export type NoInfer<T> = [T][T extends unknown ? 0 : never];
