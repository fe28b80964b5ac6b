/** Runs one command at a time for all callers that have arrived since the previous one began. Each caller gets the result and its own index. */
export function coalesced<Item, Result>(run: (items: Item[]) => Promise<Result>): (item: Item) => Promise<[Result, number]> {
  let previous: Promise<unknown> = Promise.resolve();
  let next: { readonly items: Item[]; readonly result: Promise<Result> } | undefined;
  return (item) => {
    if (next === undefined) {
      const items: Item[] = [];
      const result = previous.then(() => {
        next = undefined;
        return run(items);
      });
      next = { items, result };
      previous = result.catch(() => undefined);
    }
    const at = next.items.push(item) - 1;
    return next.result.then((result) => [result, at]);
  };
}
