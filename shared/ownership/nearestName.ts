/** Suggests the name that a misspelled one was meant to be. */

const maxLength = 60;

/** The most similar name, if any is close. Ignores case, dashes and underscores. */
export function findNearestName(written: string, names: Iterable<string>): string | undefined {
  if (written.length > maxLength) return undefined;
  const max = Math.max(1, Math.floor(written.length / 3));
  let best: string | undefined;
  let min = max + 1;
  for (const name of names) {
    if (Math.abs(name.length - written.length) > max + 2) continue;
    const distance = normalizeName(name) === normalizeName(written) ? 0 : computeEditDistance(normalizeName(written), normalizeName(name));
    if (distance >= min) continue;
    best = name;
    min = distance;
  }
  return best;
}

function normalizeName(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, "");
}

/** The edit distance, counting insertions, deletions, substitutions and adjacent transpositions. */
function computeEditDistance(a: string, b: string): number {
  let before: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1] ? 0 : 1;
      let min = Math.min((row[j] as number) + 1, (next[j - 1] as number) + 1, (row[j - 1] as number) + same);
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (swapped) min = Math.min(min, (before[j - 2] as number) + 1);
      next.push(min);
    }
    before = row;
    row = next;
  }
  return row[b.length] as number;
}
