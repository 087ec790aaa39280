/**
 * Exact reimplementations of Go's two sort algorithms. With an inconsistent comparator the result depends on the algorithm: kubectl sorts
 * lists with duplicate merge keys, and the server sorts partially ordered lists.
 * Counterpart in Go: the package `sort`, whose `Sort` and `Stable` these are.
 */

/** A less-than comparator that may be inconsistent: it can be true in both directions. */
type LessThan<T> = (a: T, b: T) => boolean;

/** Sorts like `sort.Sort`. Requires `less` to be true for equal items, so that Go's all-equal partition case never occurs. */
export function sortAsGo<T>(items: T[], less: LessThan<T>): void {
  quickSort(items, 0, items.length, 32 - Math.clz32(items.length), less);
}

/** Sorts as `sort.SliceStable`. */
export function sortStablyAsGo<T>(items: T[], less: LessThan<T>): void {
  let size = 20;
  for (let from = 0; from < items.length; from += size) insertionSort(items, from, Math.min(from + size, items.length), less);
  for (; size < items.length; size *= 2) {
    for (let from = 0; from + size < items.length; from += 2 * size) {
      mergeNeighbours(items, from, from + size, Math.min(from + 2 * size, items.length), less);
    }
  }
}

function insertionSort<T>(items: T[], from: number, to: number, less: LessThan<T>): void {
  for (let i = from + 1; i < to; i++) sink(items, i, from, less);
}

/** Moves an item towards the start as long as it belongs before its neighbour. */
function sink<T>(items: T[], at: number, from: number, less: LessThan<T>): void {
  for (let i = at; i > from && less(items[i] as T, items[i - 1] as T); i--) swap(items, i, i - 1);
}

function swap<T>(items: T[], i: number, j: number): void {
  const item = items[i] as T;
  items[i] = items[j] as T;
  items[j] = item;
}

/** Pattern-defeating quicksort. Falls back to heapsort after `badChoices` unbalanced partitions. */
function quickSort<T>(items: T[], start: number, end: number, badChoices: number, less: LessThan<T>): void {
  let [from, to, badChoicesLeft] = [start, end, badChoices];
  let balanced = true;
  let inOrder = true;
  while (to - from > 12) {
    const length = to - from;
    if (badChoicesLeft === 0) {
      heapSort(items, from, to, less);
      return;
    }
    if (!balanced) {
      shuffleMiddle(items, from, length);
      badChoicesLeft--;
    }
    let { pivot, swaps } = choosePivot(items, from, length, less);
    if (swaps === 12) {
      for (let i = from, j = to - 1; i < j; i++, j--) swap(items, i, j);
      pivot = to - 1 - (pivot - from);
      swaps = 0;
    }
    if (balanced && inOrder && swaps === 0 && finishSorted(items, from, to, less)) return;
    const parts = partition(items, from, to, pivot, less);
    inOrder = parts.inOrder;
    const [leftLength, rightLength] = [parts.middle - from, to - parts.middle];
    balanced = Math.min(leftLength, rightLength) >= Math.floor(length / 8);
    if (leftLength < rightLength) {
      quickSort(items, from, parts.middle, badChoicesLeft, less);
      from = parts.middle + 1;
    } else {
      quickSort(items, parts.middle + 1, to, badChoicesLeft, less);
      to = parts.middle;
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
): { readonly middle: number; readonly inOrder: boolean } {
  swap(items, from, pivot);
  const value = items[from] as T;
  let i = from + 1;
  let j = to - 1;
  for (let swaps = 0; ; swaps++) {
    while (i <= j && less(items[i] as T, value)) i++;
    while (i <= j && !less(items[j] as T, value)) j--;
    if (i > j) {
      swap(items, j, from);
      return { middle: j, inOrder: swaps === 0 };
    }
    swap(items, i++, j--);
  }
}

/** Picks the median of three, or of three medians for longer lists, and counts the out-of-order pairs. */
function choosePivot<T>(items: T[], from: number, length: number, less: LessThan<T>): { pivot: number; swaps: number } {
  let swaps = 0;
  const order = (a: number, b: number): readonly [number, number] => {
    if (!less(items[b] as T, items[a] as T)) return [a, b];
    swaps++;
    return [b, a];
  };
  const median = (a: number, b: number, c: number): number => {
    const [low, high] = order(a, b);
    const [middle] = order(high, c);
    return order(low, middle)[1];
  };
  const quarter = Math.floor(length / 4);
  const candidates = [1, 2, 3].map((part) => from + quarter * part);
  const [a = 0, b = 0, c = 0] = length < 50 ? candidates : candidates.map((index) => median(index - 1, index, index + 1));
  const pivot = median(a, b, c);
  return { pivot, swaps };
}

/** Partial insertion sort: moves a few misplaced items and returns whether the range is then sorted. */
function finishSorted<T>(items: T[], from: number, to: number, less: LessThan<T>): boolean {
  let i = from + 1;
  for (let moved = 0; moved < 5; moved++) {
    while (i < to && !less(items[i] as T, items[i - 1] as T)) i++;
    if (i === to) return true;
    if (to - from < 50) return false;
    swap(items, i, i - 1);
    if (i - from >= 2) sink(items, i - 1, 0, less);
    if (to - i >= 2) for (let j = i + 1; j < to && less(items[j] as T, items[j - 1] as T); j++) swap(items, j, j - 1);
  }
  return false;
}

/** Breaks patterns that cause bad pivots, using random numbers seeded with the length. */
function shuffleMiddle<T>(items: T[], from: number, length: number): void {
  let random = BigInt(length);
  const mask = (1n << BigInt(32 - Math.clz32(length))) - 1n;
  const middle = from + Math.floor(length / 4) * 2;
  for (let at = middle - 1; at <= middle + 1; at++) {
    random = BigInt.asUintN(64, random ^ (random << 13n));
    random ^= random >> 7n;
    random = BigInt.asUintN(64, random ^ (random << 17n));
    const other = Number(random & mask);
    swap(items, at, from + (other >= length ? other - length : other));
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

/** Merges two sorted neighbours in place: `from` … `middle` and `middle` … `to`. */
function mergeNeighbours<T>(items: T[], from: number, middle: number, to: number, less: LessThan<T>): void {
  if (middle - from === 1) {
    rotate(
      items,
      from,
      middle,
      search(middle, to, (at) => !less(items[at] as T, items[from] as T)),
    );
    return;
  }
  if (to - middle === 1) {
    rotate(
      items,
      search(from, middle, (at) => less(items[middle] as T, items[at] as T)),
      middle,
      to,
    );
    return;
  }
  const half = Math.floor((from + to) / 2);
  const sum = half + middle;
  const [low, high] = middle > half ? [sum - to, half] : [from, middle];
  const start = search(low, high, (at) => less(items[sum - 1 - at] as T, items[at] as T));
  const end = sum - start;
  if (start < middle && middle < end) rotate(items, start, middle, end);
  if (from < start && start < half) mergeNeighbours(items, from, start, half, less);
  if (half < end && end < to) mergeNeighbours(items, half, end, to, less);
}

/** Binary search for the first index at which a monotonic predicate holds. */
function search(from: number, to: number, holds: (at: number) => boolean): number {
  let [low, high] = [from, to];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Swaps two adjacent ranges. */
function rotate<T>(items: T[], from: number, middle: number, to: number): void {
  const first = items.slice(from, middle);
  items.copyWithin(from, middle, to);
  for (const [at, item] of first.entries()) items[to - first.length + at] = item;
}
