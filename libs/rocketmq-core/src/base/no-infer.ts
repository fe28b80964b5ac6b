/** Replaces the built-in type of TypeScript 5.4. TypeScript 5.3 does not know that name, and treats it as `any` if `skipLibCheck` is set. */
export type NoInfer<T> = [T][T extends unknown ? 0 : never];
