/**
 * A pull-based incremental computation graph, like salsa in rust-analyzer. Inputs are set; a derived value is computed on demand,
 * and again only after one of its dependencies changed. There are no subscriptions, so unused values cost nothing and can be
 * garbage-collected.
 * A derived value may read inputs and other derived values, but must not set inputs or await. It is cached, so keep it small.
 */

export interface Input<T> {
  get(): T;
  /** Setting an equal value invalidates nothing. */
  set(value: T): void;
}

export interface Derived<T> {
  get(): T;
  /** Whether the cached value is known to be current. */
  isFresh(): boolean;
}

/** Tracks state outside the graph, such as the disk. Call `read` on access and `changed` when it may have changed. */
export interface ExternalInput {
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
  /**
   * `isVolatile`: the input changes on every keystroke. Values that depend on no such input skip revalidation
   * during typing.
   */
  input<T>(initial: T, isSame?: IsSame<T>, isVolatile?: boolean): Input<T>;
  external(): ExternalInput;
  /** Looking up a missing key allocates nothing, since every keystroke may look up a different name. */
  table<T>(isSame?: IsSame<T>): Table<T>;
  /** `compute` receives the previous value. */
  derived<T>(compute: (before: T | undefined) => T, isSame?: IsSame<T>): Derived<T>;
  /** Calls the listener whenever an input changes. It should schedule work, not do it. Returns an unsubscribe function. */
  onChange(listener: () => void): () => void;
}

/** A graph node that derived values can depend on. */
interface Source {
  /** Whether the node depends on an input that changes on every keystroke. */
  isVolatile: boolean;
  /** The revision in which the value last changed. */
  changedAt: number;
  /** Brings the value up to date. A no-op for inputs. */
  refresh(): void;
}

/** The revisions of a derived value that was never computed, and of one that is being computed. */
const neverComputed = 0;
const computing = -1;

export function createGraph(): Graph {
  /** The dependencies collected so far by the running computation. */
  let reads: Source[] | undefined;
  let revision = 1;
  /** The last revision in which a non-volatile input changed. */
  let stableRevision = 1;
  const listeners = new Set<() => void>();

  /** A class, so that the many instances share their methods. */
  class Cell<T> implements Input<T>, Source {
    changedAt = revision;
    readonly isVolatile: boolean;
    private value: T;
    private readonly isSame: IsSame<T>;

    constructor(value: T, isSame: IsSame<T>, isVolatile: boolean) {
      this.value = value;
      this.isSame = isSame;
      this.isVolatile = isVolatile;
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
      if (!this.isVolatile) stableRevision = revision;
      for (const listener of listeners) listener();
    }

    refresh(): void {}
  }

  const input = <T>(initial: T, isSame: IsSame<T> = Object.is, isVolatile = false): Input<T> => new Cell(initial, isSame, isVolatile);

  function external(): ExternalInput {
    const changes = input({});
    return { read: () => void changes.get(), changed: () => changes.set({}) };
  }

  function table<T>(isSame: IsSame<T> = Object.is): Table<T> {
    const cells = new Map<string, Input<T | undefined>>();
    const added = external();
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
        // A value that looked up a missing entry must be recomputed when the entry is added.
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
    changedAt = neverComputed;
    isVolatile = false;
    private checkedAt = neverComputed;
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
      return this.checkedAt === revision || (!this.isVolatile && this.checkedAt >= stableRevision);
    }

    refresh(): void {
      if (this.isFresh()) return;
      if (this.checkedAt === computing) throw new Error("a derived value rests on itself");
      if (this.changedAt === neverComputed || this.isOutdated()) this.recompute();
      else this.checkedAt = revision;
    }

    /** Checks dependencies in read order, since an earlier one may decide whether a later one is read at all. */
    private isOutdated(): boolean {
      for (const source of this.sources) {
        source.refresh();
        if (source.changedAt > this.checkedAt) return true;
        // The source's dependencies may have changed even though its value did not.
        this.isVolatile ||= source.isVolatile;
      }
      return false;
    }

    private recompute(): void {
      const [outer, before] = [reads, this.checkedAt];
      const sources: Source[] = [];
      reads = sources;
      this.checkedAt = computing;
      try {
        const next = this.compute(this.value);
        if (this.changedAt === neverComputed || !this.isSame(this.value as T, next)) {
          this.value = next;
          this.changedAt = revision;
        }
        this.sources = [...new Set(sources)];
        this.isVolatile = this.sources.some(({ isVolatile }) => isVolatile);
        this.checkedAt = revision;
      } finally {
        reads = outer;
        if (this.checkedAt === computing) this.checkedAt = before;
      }
    }
  }

  return {
    input,
    external,
    table,
    derived: (compute, isSame = Object.is) => new Memo(compute, isSame),
    onChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Shallow equality, for rebuilt arrays of stable elements. */
export function areSame<T>(before: readonly T[], after: readonly T[]): boolean {
  return before.length === after.length && before.every((one, index) => one === after[index]);
}

/** Equality by JSON text, for small rebuilt values such as settings. */
export function isSameText(before: unknown, after: unknown): boolean {
  return before === after || JSON.stringify(before) === JSON.stringify(after);
}
