import { binarySearch } from "../util/collections.ts";

/**
 * Exact reimplementations of Go's two sort algorithms. They must be exact because, with an inconsistent comparator, the
 * result depends on the algorithm. That happens when kubectl sorts a list with duplicate merge keys, and when the
 * server sorts a list whose order is only partly given.
 *
 * Counterpart in Go: `sort.Sort` and `sort.Stable`.
 */

/** A less-than comparator that may be inconsistent: it can be true in both directions. */
type LessThan<T> = (a: T, b: T) => boolean;

/**
 * Sorts like `sort.Sort`. Requires `less` to be true for equal items, so that Go's all-equal partition case never
 * occurs.
 */
export function sortLikeGoSort<T>(items: T[], less: LessThan<T>): void {
  quickSort(items, 0, items.length, 32 - Math.clz32(items.length), less);
}

/** Sorts as `sort.SliceStable`. */
export function sortLikeGoSliceStable<T>(items: T[], less: LessThan<T>): void {
  let blockSize = 20;
  for (let from = 0; from < items.length; from += blockSize)
    insertionSort(items, from, Math.min(from + blockSize, items.length), less);
  for (; blockSize < items.length; blockSize *= 2) {
    for (let from = 0; from + blockSize < items.length; from += 2 * blockSize) {
      mergeAdjacentRanges(items, from, from + blockSize, Math.min(from + 2 * blockSize, items.length), less);
    }
  }
}

function insertionSort<T>(items: T[], from: number, to: number, less: LessThan<T>): void {
  for (let i = from + 1; i < to; i++) shiftItemLeft(items, i, from, less);
}

/** Insertion sort step: moves the item at `index` left until it no longer sorts before its left neighbour. */
function shiftItemLeft<T>(items: T[], index: number, from: number, less: LessThan<T>): void {
  for (let i = index; i > from && less(items[i] as T, items[i - 1] as T); i--) swap(items, i, i - 1);
}

function swap<T>(items: T[], i: number, j: number): void {
  const item = items[i] as T;
  items[i] = items[j] as T;
  items[j] = item;
}

/** Pattern-defeating quicksort. Falls back to heapsort after `badPivotLimit` unbalanced partitions. */
function quickSort<T>(items: T[], start: number, end: number, badPivotLimit: number, less: LessThan<T>): void {
  let from = start;
  let to = end;
  let badPivotsLeft = badPivotLimit;
  let wasBalanced = true;
  let wasPartitioned = true;
  while (to - from > 12) {
    const length = to - from;
    if (badPivotsLeft === 0) {
      heapSort(items, from, to, less);
      return;
    }
    if (!wasBalanced) {
      breakPatterns(items, from, length);
      badPivotsLeft--;
    }
    let { pivot, swaps } = choosePivot(items, from, length, less);
    if (swaps === 12) {
      for (let i = from, j = to - 1; i < j; i++, j--) swap(items, i, j);
      pivot = to - 1 - (pivot - from);
      swaps = 0;
    }
    if (wasBalanced && wasPartitioned && swaps === 0 && partialInsertionSort(items, from, to, less)) return;
    const partitionResult = partition(items, from, to, pivot, less);
    wasPartitioned = partitionResult.wasPartitioned;
    const leftLength = partitionResult.pivotIndex - from;
    const rightLength = to - partitionResult.pivotIndex;
    wasBalanced = Math.min(leftLength, rightLength) >= Math.floor(length / 8);
    if (leftLength < rightLength) {
      quickSort(items, from, partitionResult.pivotIndex, badPivotsLeft, less);
      from = partitionResult.pivotIndex + 1;
    } else {
      quickSort(items, partitionResult.pivotIndex + 1, to, badPivotsLeft, less);
      to = partitionResult.pivotIndex;
    }
  }
  insertionSort(items, from, to, less);
}

function partition<T>(
  items: T[],
  from: number,
  to: number,
  pivot: number,
  less: LessThan<T>,
): { readonly pivotIndex: number; readonly wasPartitioned: boolean } {
  swap(items, from, pivot);
  const pivotValue = items[from] as T;
  let i = from + 1;
  let j = to - 1;
  for (let swaps = 0; ; swaps++) {
    while (i <= j && less(items[i] as T, pivotValue)) i++;
    while (i <= j && !less(items[j] as T, pivotValue)) j--;
    if (i > j) {
      swap(items, j, from);
      return { pivotIndex: j, wasPartitioned: swaps === 0 };
    }
    swap(items, i++, j--);
  }
}

/** Picks the median of three, or of three medians for longer lists, and counts the out-of-order pairs. */
function choosePivot<T>(items: T[], from: number, length: number, less: LessThan<T>): { pivot: number; swaps: number } {
  let swaps = 0;
  const orderIndexPair = (a: number, b: number): readonly [number, number] => {
    if (!less(items[b] as T, items[a] as T)) return [a, b];
    swaps++;
    return [b, a];
  };
  const getMedianIndex = (a: number, b: number, c: number): number => {
    const [low, high] = orderIndexPair(a, b);
    const [middle] = orderIndexPair(high, c);
    return orderIndexPair(low, middle)[1];
  };
  const quarter = Math.floor(length / 4);
  const candidates = [1, 2, 3].map((quartile) => from + quarter * quartile);
  const [a = 0, b = 0, c = 0] =
    length < 50 ? candidates : candidates.map((index) => getMedianIndex(index - 1, index, index + 1));
  const pivot = getMedianIndex(a, b, c);
  return { pivot, swaps };
}

/** Partial insertion sort: moves a few misplaced items and returns whether the range is then sorted. */
function partialInsertionSort<T>(items: T[], from: number, to: number, less: LessThan<T>): boolean {
  let i = from + 1;
  for (let moveCount = 0; moveCount < 5; moveCount++) {
    while (i < to && !less(items[i] as T, items[i - 1] as T)) i++;
    if (i === to) return true;
    if (to - from < 50) return false;
    swap(items, i, i - 1);
    if (i - from >= 2) shiftItemLeft(items, i - 1, 0, less);
    if (to - i >= 2) for (let j = i + 1; j < to && less(items[j] as T, items[j - 1] as T); j++) swap(items, j, j - 1);
  }
  return false;
}

/** Breaks patterns that cause bad pivots, using random numbers seeded with the length. */
function breakPatterns<T>(items: T[], from: number, length: number): void {
  let random = BigInt(length);
  const mask = (1n << BigInt(32 - Math.clz32(length))) - 1n;
  const middle = from + Math.floor(length / 4) * 2;
  for (let index = middle - 1; index <= middle + 1; index++) {
    random = BigInt.asUintN(64, random ^ (random << 13n));
    random ^= random >> 7n;
    random = BigInt.asUintN(64, random ^ (random << 17n));
    const randomIndex = Number(random & mask);
    swap(items, index, from + (randomIndex >= length ? randomIndex - length : randomIndex));
  }
}

function heapSort<T>(items: T[], from: number, to: number, less: LessThan<T>): void {
  const siftDown = (start: number, end: number): void => {
    for (let root = start, child = 2 * root + 1; child < end; root = child, child = 2 * root + 1) {
      if (child + 1 < end && less(items[from + child] as T, items[from + child + 1] as T)) child++;
      if (!less(items[from + root] as T, items[from + child] as T)) return;
      swap(items, from + root, from + child);
    }
  };
  const length = to - from;
  for (let i = Math.floor((length - 1) / 2); i >= 0; i--) siftDown(i, length);
  for (let i = length - 1; i >= 0; i--) {
    swap(items, from, from + i);
    siftDown(0, i);
  }
}

/** Merges the two adjacent sorted ranges [from, middle) and [middle, to) in place. */
function mergeAdjacentRanges<T>(items: T[], from: number, middle: number, to: number, less: LessThan<T>): void {
  if (middle - from === 1) {
    const end = binarySearch(middle, to, (index) => !less(items[index] as T, items[from] as T));
    swapAdjacentRanges(items, from, middle, end);
    return;
  }
  if (to - middle === 1) {
    const start = binarySearch(from, middle, (index) => less(items[middle] as T, items[index] as T));
    swapAdjacentRanges(items, start, middle, to);
    return;
  }
  const midpoint = Math.floor((from + to) / 2);
  const mirrorIndexSum = midpoint + middle;
  const low = middle > midpoint ? mirrorIndexSum - to : from;
  const high = Math.min(middle, midpoint);
  const start = binarySearch(low, high, (index) => less(items[mirrorIndexSum - 1 - index] as T, items[index] as T));
  const end = mirrorIndexSum - start;
  if (start < middle && middle < end) swapAdjacentRanges(items, start, middle, end);
  if (from < start && start < midpoint) mergeAdjacentRanges(items, from, start, midpoint, less);
  if (midpoint < end && end < to) mergeAdjacentRanges(items, midpoint, end, to, less);
}

/** Swaps the ranges [from, middle) and [middle, to) in place. */
function swapAdjacentRanges<T>(items: T[], from: number, middle: number, to: number): void {
  const firstRange = items.slice(from, middle);
  items.copyWithin(from, middle, to);
  for (const [offset, item] of firstRange.entries()) items[to - firstRange.length + offset] = item;
}
