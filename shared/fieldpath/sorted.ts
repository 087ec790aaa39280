/**
 * Operations on duplicate-free lists sorted by path element.
 * Invariant: intersecting a long list with a short one is cheap, because galloping search skips the gaps.
 * Counterpart in Go: the loops of fieldpath `PathElementSet` and `SetNodeMap`.
 */
import { comparePathElements, type PathElement } from "./pathElement.ts";

/** Extracts an item's path element. */
type PathElementGetter<T> = (item: T) => PathElement;

/** Most lists are this short, and a scan of them costs less than a binary search or an index. */
export const maxScannedLength = 8;

/** Finds the item with this path element. */
export function findByPathElement<T>(
  list: readonly T[],
  getElement: PathElementGetter<T>,
  element: PathElement,
): T | undefined {
  if (element.kind === "field" && list.length <= maxScannedLength) {
    for (let i = 0; i < list.length; i++) {
      const candidate = getElement(list[i] as T);
      if (candidate.kind === "field" && candidate.name === element.name) return list[i];
    }
    return undefined;
  }
  const item = list[binarySearch(list, getElement, element, 0, list.length)];
  return item !== undefined && comparePathElements(getElement(item), element) === 0 ? item : undefined;
}

/** Merges two sorted lists, calling `combine` on items with equal path elements. */
export function mergeSorted<T>(
  a: readonly T[],
  b: readonly T[],
  getElement: PathElementGetter<T>,
  combine: (left: T, right: T) => T,
): readonly T[] {
  if (a.length === 0) return b;
  if (b.length === 0) return a;
  const mergedItems: T[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    const left = a[i] as T;
    const right = b[j] as T;
    const order = comparePathElements(getElement(left), getElement(right));
    mergedItems.push(order === 0 ? combine(left, right) : order < 0 ? left : right);
    if (order <= 0) i++;
    if (order >= 0) j++;
  }
  for (; i < a.length; i++) mergedItems.push(a[i] as T);
  for (; j < b.length; j++) mergedItems.push(b[j] as T);
  return mergedItems;
}

/** Intersects two sorted lists, mapping each matching pair through `combine` and dropping undefined results. */
export function intersectSorted<T>(
  a: readonly T[],
  b: readonly T[],
  getElement: PathElementGetter<T>,
  combine: (left: T, right: T) => T | undefined,
): readonly T[] {
  const commonItems: T[] = [];
  forEachCommonElement(a, b, getElement, (i, j) => {
    const item = combine(a[i] as T, b[j] as T);
    if (item !== undefined) commonItems.push(item);
  });
  return commonItems;
}

/**
 * Maps the items of `a` that are also in `b` through `combine`, dropping undefined results. Returns `a` itself if
 * nothing changes.
 */
export function replaceCommonItems<T>(
  a: readonly T[],
  b: readonly T[],
  getElement: PathElementGetter<T>,
  combine: (left: T, right: T) => T | undefined,
): readonly T[] {
  if (a.length === 0 || b.length === 0) return a;
  const resultItems: T[] = [];
  let nextIndexToCopy = 0;
  forEachCommonElement(a, b, getElement, (i, j) => {
    const item = combine(a[i] as T, b[j] as T);
    if (item === a[i]) return;
    for (; nextIndexToCopy < i; nextIndexToCopy++) resultItems.push(a[nextIndexToCopy] as T);
    if (item !== undefined) resultItems.push(item);
    nextIndexToCopy = i + 1;
  });
  if (nextIndexToCopy === 0) return a;
  for (; nextIndexToCopy < a.length; nextIndexToCopy++) resultItems.push(a[nextIndexToCopy] as T);
  return resultItems;
}

/** Calls `visit` with the two indexes of each path element that occurs in both sorted lists. */
function forEachCommonElement<T>(
  a: readonly T[],
  b: readonly T[],
  getElement: PathElementGetter<T>,
  visit: (i: number, j: number) => void,
): void {
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    const left = getElement(a[i] as T);
    const right = getElement(b[j] as T);
    const order = comparePathElements(left, right);
    if (order === 0) visit(i++, j++);
    else if (order < 0) i = gallopingSearch(a, getElement, right, i + 1);
    else j = gallopingSearch(b, getElement, left, j + 1);
  }
}

/** Galloping search for the first index from `from` whose element is not smaller. */
function gallopingSearch<T>(
  list: readonly T[],
  getElement: PathElementGetter<T>,
  element: PathElement,
  from: number,
): number {
  let low = from;
  let step = 1;
  for (
    let index = from;
    index < list.length && comparePathElements(getElement(list[index] as T), element) < 0;
    index += step
  ) {
    low = index + 1;
    step *= 2;
  }
  return binarySearch(list, getElement, element, low, Math.min(low + step - 1, list.length));
}

/** Binary search for the first index in `low` … `high` whose element is not smaller; `high` if there is none. */
function binarySearch<T>(
  list: readonly T[],
  getElement: PathElementGetter<T>,
  element: PathElement,
  low: number,
  high: number,
): number {
  let start = low;
  let end = high;
  while (start < end) {
    const middle = (start + end) >> 1;
    if (comparePathElements(getElement(list[middle] as T), element) < 0) start = middle + 1;
    else end = middle;
  }
  return start;
}
