/** The property in which a Nest listener names the first message of a chain. Our brokers index it, and Apache's do not. */
export const ROOT_ID = 'NEST_ROOT_ID';

/** The `indexType` of a QUERY_MESSAGE for that property. Other brokers treat the id as an ordinary key. */
export const ROOT_INDEX_TYPE = 'R';

/** An extension in the response to such a query: it contains every matching message that was stored at this time or later. */
export const COMPLETE_SINCE = 'completeSince';

/** An extension in any QUERY_MESSAGE. If the request has this field, the response says in it whether the broker has left out matches. */
export const TRUNCATED = 'truncated';
/** The value of that field, besides `true` and `false`, from a broker without an index. */
export const UNINDEXED = 'unindexed';
