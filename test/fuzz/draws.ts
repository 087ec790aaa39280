/**
 * Random choices for a case, taken from a list of numbers that fast-check draws. Zero is always the simplest choice,
 * and a list that ran out goes on with zeros. So when fast-check shrinks the list, the case becomes simpler too.
 */
export class Draws {
  readonly #numbers: readonly number[];
  #next = 0;

  constructor(numbers: readonly number[]) {
    this.#numbers = numbers;
  }

  /** From 0 to `count` − 1. */
  below(count: number): number {
    return (this.#numbers[this.#next++] ?? 0) % count;
  }

  chance(percent: number): boolean {
    return this.below(100) >= 100 - percent;
  }

  pick<T>(choices: readonly [T, ...T[]]): T {
    return choices[this.below(choices.length)] ?? choices[0];
  }

  /** Between `min` and `max` things. */
  list<T>(max: number, make: () => T, min = 0): T[] {
    return Array.from({ length: min + this.below(max - min + 1) }, make);
  }

  /** The things that are left after each was dropped with this chance. */
  some<T>(things: Iterable<T>, percentDropped: number): T[] {
    return [...things].filter(() => !this.chance(percentDropped));
  }
}
