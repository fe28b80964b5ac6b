/**
 * Returns a shallow copy of an object or array literal that lives as long as a call. V8 may allocate the literal itself in the old generation, where
 * it would keep its message until a full garbage collection. The function of the same name in the core has the details, but is not exported.
 */
export const young = <Literal extends object>(literal: Literal): Literal =>
  Array.isArray(literal) ? (literal.slice() as Literal) : { ...literal };
