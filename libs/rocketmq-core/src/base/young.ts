/**
 * Returns a shallow copy of an object or array literal, which V8 always allocates in the young generation.
 *
 * If a garbage collection finds most objects of one literal alive, as it does while many calls wait, V8 allocates all later ones in the old
 * generation ("pretenuring"). Each of them then keeps its message until a full collection, which doubles the memory of the process. Whatever lives
 * as long as a call must therefore be such a copy, or the instance of a class, which is about 100 ns faster.
 */
export const young = <Literal extends object>(literal: Literal): Literal =>
  Array.isArray(literal) ? (literal.slice() as Literal) : { ...literal };
