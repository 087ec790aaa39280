/**
 * Builds one node of a field set from path elements in any order.
 * Invariant: the built set is sorted, and has no duplicate elements or empty children. As when FieldsV1 is read,
 * duplicates keep the first element (0 and −0 are equal but print differently) and the last subtree.
 * Counterpart in Go: fieldpath `PathElementSet.Insert`, `SetNodeMap.Descend`.
 */

import { comparePathElements, type PathElement } from "./pathElement.ts";
import { emptySet, type FieldSet, type FieldSetChild, getChildElement, getMemberElement, isEmpty } from "./set.ts";

export class FieldSetBuilder {
  readonly #members: PathElement[] = [];
  readonly #children: FieldSetChild[] = [];
  /** True while all elements were added in ascending order. That is the usual case, and lets `build` skip sorting. */
  #isSorted = true;

  addMember(element: PathElement): void {
    this.#trackSortOrder(this.#members.at(-1), element);
    this.#members.push(element);
  }

  addChild(element: PathElement, set: FieldSet): void {
    if (isEmpty(set)) return;
    this.#trackSortOrder(this.#children.at(-1)?.element, element);
    this.#children.push({ element, set });
  }

  build(): FieldSet {
    if (this.#members.length === 0 && this.#children.length === 0) return emptySet;
    if (this.#isSorted) return { members: this.#members, children: this.#children };
    return {
      members: sortAndDeduplicate(this.#members, getMemberElement, getMemberElement),
      children: sortAndDeduplicate(this.#children, getChildElement, keepLaterSubset),
    };
  }

  #trackSortOrder(previousElement: PathElement | undefined, nextElement: PathElement): void {
    if (previousElement !== undefined && comparePathElements(previousElement, nextElement) >= 0) this.#isSorted = false;
  }
}

const keepLaterSubset = ({ element }: FieldSetChild, { set }: FieldSetChild): FieldSetChild => ({ element, set });

/** Sorts items by path element, combining those with equal elements through `mergeDuplicates`. */
function sortAndDeduplicate<T>(
  items: T[],
  getElement: (item: T) => PathElement,
  mergeDuplicates: (first: T, later: T) => T,
): readonly T[] {
  const compare = (a: T, b: T): number => comparePathElements(getElement(a), getElement(b));
  const uniqueItems: T[] = [];
  for (const item of items.sort(compare)) {
    const previousItem = uniqueItems.at(-1);
    if (previousItem === undefined || compare(previousItem, item) !== 0) uniqueItems.push(item);
    else uniqueItems[uniqueItems.length - 1] = mergeDuplicates(previousItem, item);
  }
  return uniqueItems;
}
