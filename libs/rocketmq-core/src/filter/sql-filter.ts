import { parseProperties, propertyFinder, PropertySearch } from '../protocol/index.js';
import { FAILED } from './sql-compare.js';
import { testOf, type PropertyLookup, type SqlTest } from './sql-evaluate.js';
import { parseSql, type ParsedSql } from './sql-parser.js';
import { SqlProblem } from './sql-problem.js';

/** Each look-up scans the property text. With more names than this, the text is parsed once instead. */
const LOOKUPS_MAX = 4;

/** A compiled expression. As Java: SqlFilter. */
export class SqlFilter {
  private readonly test: SqlTest;
  /** By the names in the expression. Undefined when the text is parsed instead. */
  private readonly finders: ReadonlyMap<string, ReturnType<typeof propertyFinder>> | undefined;
  /** Made at the first use, because only a broker filters stored bytes. */
  private searches: ReadonlyMap<string, PropertySearch> | undefined;

  constructor(
    readonly expression: string,
    { condition, names }: ParsedSql,
  ) {
    this.test = testOf(condition);
    this.finders = names.size > LOOKUPS_MAX ? undefined : new Map([...names].map((name) => [name, propertyFinder(name)]));
  }

  /** @returns null for unknown; `failed` when a value cannot be converted for its comparison */
  evaluate(lookup: PropertyLookup): boolean | null | 'failed' {
    const value = this.test(lookup);
    return value === FAILED ? 'failed' : value;
  }

  /** Whether the expression is true for a message with this property text. Unknown and failed count as false. */
  matches(propertyText: string): boolean {
    const { finders } = this;
    if (finders !== undefined) return this.test((name) => finders.get(name)?.(propertyText)) === true;
    const properties = parseProperties(propertyText);
    return this.test((name) => properties.get(name)) === true;
  }

  /** As `matches`, for the property text in UTF-8. It decodes only the values that the expression needs. */
  matchesBytes(bytes: Buffer, from: number, to: number): boolean {
    if (this.finders === undefined) return this.matches(bytes.toString(undefined, from, to));
    const searches = (this.searches ??= new Map([...this.finders.keys()].map((name) => [name, new PropertySearch(name)])));
    return this.test((name) => searches.get(name)?.find(bytes, from, to)) === true;
  }
}

export type SqlCompilation =
  | { readonly kind: 'compiled'; readonly filter: SqlFilter }
  | { readonly kind: 'refused'; readonly reason: string };

export function compileSql(expression: string): SqlCompilation {
  try {
    return { kind: 'compiled', filter: new SqlFilter(expression, parseSql(expression)) };
  } catch (error) {
    if (error instanceof SqlProblem) return { kind: 'refused', reason: error.message };
    throw error;
  }
}
