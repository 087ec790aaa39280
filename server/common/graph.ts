/**
 * What is known, and what follows from it. An input is set; a derived value is computed when somebody asks, and again only once something
 * that it read last time says something else. Nothing is pushed and nobody subscribes: what nobody asks for costs nothing, and what nobody
 * holds any more is garbage.
 * Rules: a derived value reads inputs and other derived values, sets none, and awaits nothing. It should be small, since it is kept.
 * Counterpart: salsa in rust-analyzer.
 */

export interface Input<T> {
  get(): T;
  /** What says the same as before changes nothing. */
  set(value: T): void;
}

export interface Derived<T> {
  get(): T;
  /** Whether asking again costs nothing, since nothing that it rests on can have changed. */
  isFresh(): boolean;
}

/** What is known elsewhere, on disk for example: call `read` when looking there, and `changed` when it may be another. */
export interface Elsewhere {
  read(): void;
  changed(): void;
}

/** Inputs by key. */
export interface Table<T> {
  get(key: string): T | undefined;
  set(key: string, value: T): void;
  delete(key: string): void;
  clear(): void;
}

export type IsSame<T> = (before: T, after: T) => boolean;

export interface Graph {
  /** `changesPerKey`: it changes at each keystroke. What rests on no such input isn't even looked at while somebody types. */
  input<T>(initial: T, isSame?: IsSame<T>, changesPerKey?: boolean): Input<T>;
  elsewhere(): Elsewhere;
  /** Asking for a key that is not there makes nothing: while somebody types, each keystroke asks for another name. */
  table<T>(isSame?: IsSame<T>): Table<T>;
  /** `compute` gets the value of before. */
  derived<T>(compute: (before: T | undefined) => T, isSame?: IsSame<T>): Derived<T>;
  /** Calls back at each change of an input: a good moment to plan a look at everything, not to take it. Returns how to stop it. */
  onChange(listener: () => void): () => void;
}

/** Something that can be read. */
interface Source {
  /** Whether it rests on an input that changes at each keystroke. */
  changesPerKey: boolean;
  /** The revision in which the value became another. */
  changedAt: number;
  /** Brings the value up to date; that of an input always is. */
  refresh(): void;
}

/** The revisions of a derived value that was never computed, and of one that is being computed. */
const never = 0;
const underWay = -1;

export function createGraph(): Graph {
  /** What the derived value that is being computed has read so far. */
  let reads: Source[] | undefined;
  let revision = 1;
  /** The last revision in which an input changed that does not change at each keystroke. */
  let calmRevision = 1;
  const listeners = new Set<() => void>();

  /** There are many of them, so they share their methods. */
  class Cell<T> implements Input<T>, Source {
    changedAt = revision;
    readonly changesPerKey: boolean;
    private value: T;
    private readonly isSame: IsSame<T>;

    constructor(value: T, isSame: IsSame<T>, changesPerKey: boolean) {
      this.value = value;
      this.isSame = isSame;
      this.changesPerKey = changesPerKey;
    }

    get(): T {
      reads?.push(this);
      return this.value;
    }

    set(value: T): void {
      if (reads !== undefined) throw new Error("a derived value sets nothing");
      if (this.isSame(this.value, value)) return;
      this.value = value;
      this.changedAt = ++revision;
      if (!this.changesPerKey) calmRevision = revision;
      for (const listener of listeners) listener();
    }

    refresh(): void {}
  }

  const input = <T>(initial: T, isSame: IsSame<T> = Object.is, changesPerKey = false): Input<T> => new Cell(initial, isSame, changesPerKey);

  function elsewhere(): Elsewhere {
    const changes = input({});
    return { read: () => void changes.get(), changed: () => changes.set({}) };
  }

  function table<T>(isSame: IsSame<T> = Object.is): Table<T> {
    const cells = new Map<string, Input<T | undefined>>();
    const added = elsewhere();
    const remove = (key: string): void => {
      const cell = cells.get(key);
      cells.delete(key);
      cell?.set(undefined);
    };
    const isSameEntry = (before: T | undefined, after: T | undefined): boolean =>
      before === after || (before !== undefined && after !== undefined && isSame(before, after));
    return {
      get(key) {
        const cell = cells.get(key);
        // A value that rests on a missing entry must be computed again once it is there.
        if (cell === undefined) added.read();
        return cell?.get();
      },
      set(key, value) {
        const cell = cells.get(key);
        if (cell !== undefined) return cell.set(value);
        cells.set(key, input<T | undefined>(value, isSameEntry));
        added.changed();
      },
      delete: remove,
      clear: () => [...cells.keys()].forEach(remove),
    };
  }

  class Memo<T> implements Derived<T>, Source {
    changedAt = never;
    changesPerKey = false;
    private checkedAt = never;
    private value: T | undefined;
    private sources: readonly Source[] = [];
    private readonly compute: (before: T | undefined) => T;
    private readonly isSame: IsSame<T>;

    constructor(compute: (before: T | undefined) => T, isSame: IsSame<T>) {
      this.compute = compute;
      this.isSame = isSame;
    }

    get(): T {
      this.refresh();
      reads?.push(this);
      return this.value as T;
    }

    isFresh(): boolean {
      return this.checkedAt === revision || (!this.changesPerKey && this.checkedAt >= calmRevision);
    }

    refresh(): void {
      if (this.isFresh()) return;
      if (this.checkedAt === underWay) throw new Error("a derived value rests on itself");
      if (this.changedAt === never || this.isOutdated()) this.renew();
      else this.checkedAt = revision;
    }

    /** In the order in which they were read: whether the second is read at all may rest on the first. */
    private isOutdated(): boolean {
      for (const source of this.sources) {
        source.refresh();
        if (source.changedAt > this.checkedAt) return true;
        // It may have read something else this time and still say the same.
        this.changesPerKey ||= source.changesPerKey;
      }
      return false;
    }

    private renew(): void {
      const [outer, before] = [reads, this.checkedAt];
      const sources: Source[] = [];
      reads = sources;
      this.checkedAt = underWay;
      try {
        const next = this.compute(this.value);
        if (this.changedAt === never || !this.isSame(this.value as T, next)) {
          this.value = next;
          this.changedAt = revision;
        }
        this.sources = [...new Set(sources)];
        this.changesPerKey = this.sources.some(({ changesPerKey }) => changesPerKey);
        this.checkedAt = revision;
      } finally {
        reads = outer;
        if (this.checkedAt === underWay) this.checkedAt = before;
      }
    }
  }

  return {
    input,
    elsewhere,
    table,
    derived: (compute, isSame = Object.is) => new Memo(compute, isSame),
    onChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** For lists that are made anew each time from things that are not. */
export function areSame<T>(before: readonly T[], after: readonly T[]): boolean {
  return before.length === after.length && before.every((one, index) => one === after[index]);
}

/** For small things that are made anew each time, such as settings. */
export function isSameText(before: unknown, after: unknown): boolean {
  return before === after || JSON.stringify(before) === JSON.stringify(after);
}
