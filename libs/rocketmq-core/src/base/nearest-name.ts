/**
 * The known name that a misspelled one probably means. Letter case and separators do not count.
 * @param distanceMax how many characters may differ
 */
export function nearestName(name: string, known: readonly string[], distanceMax = name.length / 4): string | undefined {
  const plain = (text: string) => text.toLowerCase().replace(/[^a-z0-9]/g, '');
  const given = plain(name);
  const [nearest] = known
    .filter((candidate) => Math.abs(plain(candidate).length - given.length) <= distanceMax)
    .map((candidate) => ({ candidate, distance: editDistance(given, plain(candidate)) }))
    .sort((a, b) => a.distance - b.distance);
  return nearest !== undefined && nearest.distance <= distanceMax ? nearest.candidate : undefined;
}

/** Levenshtein's distance: how many characters have to be added, removed or replaced. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, i) => i);
  for (const [i, char] of [...from].entries()) {
    const next = [i + 1];
    for (const [j, other] of [...to].entries()) {
      next.push(Math.min((row[j] ?? 0) + (char === other ? 0 : 1), (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    }
    row = next;
  }
  return row[to.length] ?? 0;
}
