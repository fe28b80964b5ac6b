/** The fields of a pull that brings its own subscription to all tags, commits nothing and does not wait. */
export const PLAIN_PULL = { maxMsgNums: 32, sysFlag: 4, commitOffset: 0, suspendTimeoutMillis: 0, subVersion: 0, subscription: '*' };
