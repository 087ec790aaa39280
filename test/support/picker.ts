/** A linear congruential generator, whose high bits are good enough to choose steps. */
export function createPicker(seed: number): <Item>(items: readonly Item[]) => Item {
  let state = seed;
  return <Item>(items: readonly Item[]): Item => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return items[(state >>> 16) % items.length] as Item;
  };
}
