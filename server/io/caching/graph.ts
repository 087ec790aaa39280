/**
 * A pull-based incremental computation graph, like salsa in rust-analyzer. Inputs are set; a derived value is computed
 * on demand, and again only after one of its dependencies changed. There are no subscriptions, so unused values cost
 * nothing and can be garbage-collected.
 * A derived value may read inputs and other derived values, but must not set inputs or await. It is cached, so keep it
 * small.
 */

export interface GraphInput<T> {
  get(): T;
  /** Setting an equal value invalidates nothing. */
  set(value: T): void;
}

export interface Derived<T> {
  get(): T;
  /** Whether the cached value is known to be current. */
  isFresh(): boolean;
}

/**
 * Tracks state outside the graph, such as the disk. Call `trackRead` on access and `markChanged` when it may have
 * changed.
 */
export interface ExternalInput {
  trackRead(): void;
  markChanged(): void;
}

/** A map in which each entry is a separate graph input. */
export interface InputTable<T> {
  get(key: string): T | undefined;
  set(key: string, value: T): void;
  delete(key: string): void;
  clear(): void;
}

export type EqualityCheck<T> = (oldValue: T, newValue: T) => boolean;

export interface IncrementalGraph {
  /**
   * Creates an input. Set `isVolatile` if it changes on every keystroke: values that depend on no volatile input skip
   * revalidation during typing.
   */
  input<T>(initialValue: T, isSame?: EqualityCheck<T>, isVolatile?: boolean): GraphInput<T>;
  createExternalInput(): ExternalInput;
  /**
   * Creates a table of inputs. Looking up a missing key allocates nothing, since every keystroke may look up a
   * different name.
   */
  createInputTable<T>(isSame?: EqualityCheck<T>): InputTable<T>;
  /** Creates a lazily computed, cached value. `compute` receives the previous value. */
  derived<T>(compute: (previousValue: T | undefined) => T, isSame?: EqualityCheck<T>): Derived<T>;
  /**
   * Calls the listener whenever an input changes. It should schedule work, not do it. Returns an unsubscribe function.
   */
  onChange(listener: () => void): () => void;
}

/** A graph node that derived values can depend on. */
interface Dependency {
  /** Whether the node depends on an input that changes on every keystroke. */
  isVolatile: boolean;
  /** The revision in which the value last changed. */
  changedAtRevision: number;
  /** Brings the value up to date. A no-op for inputs. */
  refresh(): void;
}

/** Sentinel revisions for a derived value that was never computed, or is being computed now. */
const neverComputed = 0;
const beingComputed = -1;

export function createGraph(): IncrementalGraph {
  /** The dependencies collected so far by the running computation. */
  let currentDependencies: Dependency[] | undefined;
  let revision = 1;
  /** The last revision in which a non-volatile input changed. */
  let stableRevision = 1;
  const listeners = new Set<() => void>();

  /** A settable input node. It is a class so that the many instances share their methods. */
  class InputCell<T> implements GraphInput<T>, Dependency {
    changedAtRevision = revision;
    readonly isVolatile: boolean;
    private value: T;
    private readonly isSame: EqualityCheck<T>;

    constructor(value: T, isSame: EqualityCheck<T>, isVolatile: boolean) {
      this.value = value;
      this.isSame = isSame;
      this.isVolatile = isVolatile;
    }

    get(): T {
      currentDependencies?.push(this);
      return this.value;
    }

    set(value: T): void {
      if (currentDependencies !== undefined) throw new Error("a derived value sets nothing");
      if (this.isSame(this.value, value)) return;
      this.value = value;
      this.changedAtRevision = ++revision;
      if (!this.isVolatile) stableRevision = revision;
      for (const listener of listeners) listener();
    }

    refresh(): void {}
  }

  const input = <T>(initialValue: T, isSame: EqualityCheck<T> = Object.is, isVolatile = false): GraphInput<T> =>
    new InputCell(initialValue, isSame, isVolatile);

  function createExternalInput(): ExternalInput {
    const changeToken = input({});
    return { trackRead: () => void changeToken.get(), markChanged: () => changeToken.set({}) };
  }

  function createInputTable<T>(isSame: EqualityCheck<T> = Object.is): InputTable<T> {
    const inputsByKey = new Map<string, GraphInput<T | undefined>>();
    const keyAddedInput = createExternalInput();
    const removeEntry = (key: string): void => {
      const cell = inputsByKey.get(key);
      inputsByKey.delete(key);
      cell?.set(undefined);
    };
    const isSameEntry = (oldValue: T | undefined, newValue: T | undefined): boolean =>
      oldValue === newValue || (oldValue !== undefined && newValue !== undefined && isSame(oldValue, newValue));
    return {
      get(key) {
        const cell = inputsByKey.get(key);
        // A value that looked up a missing entry must be recomputed when the entry is added.
        if (cell === undefined) keyAddedInput.trackRead();
        return cell?.get();
      },
      set(key, value) {
        const cell = inputsByKey.get(key);
        if (cell !== undefined) return cell.set(value);
        inputsByKey.set(key, input<T | undefined>(value, isSameEntry));
        keyAddedInput.markChanged();
      },
      delete: removeEntry,
      clear: () => [...inputsByKey.keys()].forEach(removeEntry),
    };
  }

  class DerivedValue<T> implements Derived<T>, Dependency {
    changedAtRevision = neverComputed;
    isVolatile = false;
    private checkedAtRevision = neverComputed;
    private value: T | undefined;
    private dependencies: readonly Dependency[] = [];
    private readonly compute: (previousValue: T | undefined) => T;
    private readonly isSame: EqualityCheck<T>;

    constructor(compute: (previousValue: T | undefined) => T, isSame: EqualityCheck<T>) {
      this.compute = compute;
      this.isSame = isSame;
    }

    get(): T {
      this.refresh();
      currentDependencies?.push(this);
      return this.value as T;
    }

    isFresh(): boolean {
      return this.checkedAtRevision === revision || (!this.isVolatile && this.checkedAtRevision >= stableRevision);
    }

    refresh(): void {
      if (this.isFresh()) return;
      if (this.checkedAtRevision === beingComputed) throw new Error("a derived value rests on itself");
      if (this.changedAtRevision === neverComputed || this.isOutdated()) this.recompute();
      else this.checkedAtRevision = revision;
    }

    /** Checks dependencies in read order, since an earlier one may decide whether a later one is read at all. */
    private isOutdated(): boolean {
      for (const dependency of this.dependencies) {
        dependency.refresh();
        if (dependency.changedAtRevision > this.checkedAtRevision) return true;
        // The dependency may have become volatile even though its value did not change.
        this.isVolatile ||= dependency.isVolatile;
      }
      return false;
    }

    private recompute(): void {
      const outerDependencies = currentDependencies;
      const previousCheckedAt = this.checkedAtRevision;
      const dependencies: Dependency[] = [];
      currentDependencies = dependencies;
      this.checkedAtRevision = beingComputed;
      try {
        const newValue = this.compute(this.value);
        if (this.changedAtRevision === neverComputed || !this.isSame(this.value as T, newValue)) {
          this.value = newValue;
          this.changedAtRevision = revision;
        }
        this.dependencies = [...new Set(dependencies)];
        this.isVolatile = this.dependencies.some(({ isVolatile }) => isVolatile);
        this.checkedAtRevision = revision;
      } finally {
        currentDependencies = outerDependencies;
        if (this.checkedAtRevision === beingComputed) this.checkedAtRevision = previousCheckedAt;
      }
    }
  }

  return {
    input,
    createExternalInput,
    createInputTable,
    derived: (compute, isSame = Object.is) => new DerivedValue(compute, isSame),
    onChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Shallow equality, for rebuilt arrays of stable elements. */
export function hasSameElements<T>(oldItems: readonly T[], newItems: readonly T[]): boolean {
  return oldItems.length === newItems.length && oldItems.every((item, index) => item === newItems[index]);
}

/** Equality by JSON text, for small rebuilt values such as settings. */
export function isSameJson(oldValue: unknown, newValue: unknown): boolean {
  return oldValue === newValue || JSON.stringify(oldValue) === JSON.stringify(newValue);
}
