/** Suggests the name that a misspelled one was meant to be. */

const maxMisspelledNameLength = 60;

/** The most similar name, if any is close. Ignores case, dashes and underscores. */
export function findMostSimilarName(misspelledName: string, candidateNames: Iterable<string>): string | undefined {
  if (misspelledName.length > maxMisspelledNameLength) return undefined;
  const maxDistance = Math.max(1, Math.floor(misspelledName.length / 3));
  let nearestName: string | undefined;
  let nearestDistance = maxDistance + 1;
  for (const name of candidateNames) {
    if (Math.abs(name.length - misspelledName.length) > maxDistance + 2) continue;
    const distance = computeEditDistance(normalizeName(misspelledName), normalizeName(name));
    if (distance >= nearestDistance) continue;
    nearestName = name;
    nearestDistance = distance;
  }
  return nearestName;
}

function normalizeName(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, "");
}

/** The edit distance, counting insertions, deletions, substitutions and adjacent transpositions. */
function computeEditDistance(a: string, b: string): number {
  let rowBeforePrevious: number[] = [];
  let previousRow = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const currentRow = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitutionCost = a[i - 1] === b[j - 1] ? 0 : 1;
      let minCost = Math.min(
        (previousRow[j] as number) + 1,
        (currentRow[j - 1] as number) + 1,
        (previousRow[j - 1] as number) + substitutionCost,
      );
      const isTransposition = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (isTransposition) minCost = Math.min(minCost, (rowBeforePrevious[j - 2] as number) + 1);
      currentRow.push(minCost);
    }
    rowBeforePrevious = previousRow;
    previousRow = currentRow;
  }
  return previousRow[b.length] as number;
}
