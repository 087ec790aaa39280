/** A derived value always equals a fresh computation, and is not recomputed needlessly. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createGraph, hasSameElements } from "../../../../server/io/caching/graph.ts";

test("a derived value is lazy, and recomputed only when a dependency's value changes", () => {
  const { input, derived } = createGraph();
  const text = input("a");
  const other = input(1);
  const computed: string[] = [];
  const length = derived(() => text.get().length);
  const doubled = derived(() => {
    computed.push(text.get());
    return 2 * length.get();
  });
  expect(computed).toEqual([]);
  expect([doubled.get(), doubled.get()]).toEqual([2, 2]);
  other.set(2);
  text.set("a");
  expect(doubled.get()).toBe(2);
  expect(computed).toEqual(["a"]);
  text.set("bc");
  expect(doubled.isFresh()).toBe(false);
  expect(doubled.get()).toBe(4);
  expect(doubled.isFresh()).toBe(true);
  expect(computed).toEqual(["a", "bc"]);
});

test("an equal result does not recompute its dependents", () => {
  const { input, derived } = createGraph();
  const text = input("b a");
  let computed = 0;
  const words = derived(() => text.get().split(" ").sort(), hasSameElements);
  const count = derived(() => {
    computed++;
    return words.get().length;
  });
  count.get();
  text.set("a b");
  expect([count.get(), computed]).toEqual([2, 1]);
  text.set("a b c");
  expect([count.get(), computed]).toEqual([3, 2]);
});

test("a text edit keeps values that depend on no text fresh", () => {
  const { input, derived } = createGraph();
  const text = input<string>("a", Object.is, true);
  const setting = input(1);
  const calm = derived(() => setting.get());
  const typed = derived(() => text.get() + setting.get());
  for (const one of [calm, typed]) one.get();
  text.set("b");
  expect([calm.isFresh(), typed.isFresh()]).toEqual([true, false]);
  setting.set(2);
  expect([calm.isFresh(), typed.isFresh()]).toEqual([false, false]);
});

test("readers of a table key see it added, changed and deleted", () => {
  const { createInputTable, derived } = createGraph();
  const kinds = createInputTable<string>();
  const found = derived(() => kinds.get("a") ?? "none");
  const seen = [found.get()];
  for (const change of [
    () => kinds.set("a", "x"),
    () => kinds.set("a", "y"),
    () => kinds.delete("a"),
    () => kinds.set("a", "z"),
  ]) {
    change();
    seen.push(found.get());
  }
  expect(seen).toEqual(["none", "x", "y", "none", "z"]);
});

test("an error in a computation is thrown and not cached", () => {
  const { input, derived } = createGraph();
  const divisor = input(0);
  const quotient = derived(() => {
    if (divisor.get() === 0) throw new Error("by nothing");
    return 6 / divisor.get();
  });
  expect(() => quotient.get()).toThrow("by nothing");
  expect(() => quotient.get()).toThrow("by nothing");
  divisor.set(3);
  expect(quotient.get()).toBe(2);
  const itself: { get(): number } = derived(() => itself.get() + 1);
  expect(() => itself.get()).toThrow("rests on itself");
  expect(() => derived(() => divisor.set(1)).get()).toThrow("sets nothing");
});

test("derived values equal a fresh computation after any sequence of sets and reads", async () => {
  const anyValue = fc.integer({ min: 0, max: 3 });
  const anyStep = fc.record({ input: fc.nat(3), value: anyValue, asks: fc.array(fc.nat(5), { maxLength: 3 }) });
  // Each sums the earlier values that its first source selects, so the dependencies change too.
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 30 }), (steps) => {
      const { input, derived } = createGraph();
      const sources = [0, 1, 2, 3].map((index) => input<number>(0, Object.is, index === 0));
      const made: { get(): number }[] = [...sources];
      const formulas: (() => number)[] = [];
      for (let index = 0; index < 6; index++) {
        const read = (from: readonly { get(): number }[]): number => {
          const first = from[index % 4]?.get() ?? 0;
          const second = from[(index + 1) % from.length]?.get() ?? 0;
          return first % 2 === 0 ? Math.min(first + second, 3) : (from[3 - (index % 4)]?.get() ?? 0);
        };
        const before = [...made];
        const plain = formulas.slice();
        formulas.push(() => read([...sources, ...plain.map((get) => ({ get }))]));
        made.push(derived(() => read(before)));
      }
      for (const { input: changed, value, asks } of steps) {
        sources[changed]?.set(value);
        for (const ask of asks) expect(made[4 + ask]?.get()).toBe(formulas[ask]?.());
      }
    }),
    { numRuns: 500 },
  );
});
