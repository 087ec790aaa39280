/**
 * Builds one node of a field set from steps in any order.
 * Invariant: what `build` returns is sorted and holds no element twice and no empty child; of two equal elements the first stays
 * (0 and −0 are equal and print differently), of their subtrees the last, as when FieldsV1 is read.
 * Counterpart in Go: fieldpath `PathElementSet.Insert`, `SetNodeMap.Descend`.
 */
import { comparePathElements, type PathElement } from "./pathElement.ts";
import { emptySet, type FieldSet, type FieldSetChild, isEmpty } from "./set.ts";

export class SetBuilder {
  readonly #members: PathElement[] = [];
  readonly #children: FieldSetChild[] = [];
  /** Most elements come in order, and need no sorting. */
  #inOrder = true;

  member(element: PathElement): void {
    this.#note(this.#members.at(-1), element);
    this.#members.push(element);
  }

  child(element: PathElement, set: FieldSet): void {
    if (isEmpty(set)) return;
    this.#note(this.#children.at(-1)?.element, element);
    this.#children.push({ element, set });
  }

  build(): FieldSet {
    if (this.#members.length === 0 && this.#children.length === 0) return emptySet;
    if (this.#inOrder) return { members: this.#members, children: this.#children };
    return { members: sortedUnique(this.#members, self, self), children: sortedUnique(this.#children, childElement, withLater) };
  }

  #note(last: PathElement | undefined, next: PathElement): void {
    if (last !== undefined && comparePathElements(last, next) >= 0) this.#inOrder = false;
  }
}

const self = (element: PathElement): PathElement => element;
const childElement = (child: FieldSetChild): PathElement => child.element;
const withLater = ({ element }: FieldSetChild, { set }: FieldSetChild): FieldSetChild => ({ element, set });

/** Sorts items, combining those with equal elements through `join`. */
function sortedUnique<T>(items: T[], elementOf: (item: T) => PathElement, join: (first: T, later: T) => T): readonly T[] {
  const compare = (a: T, b: T): number => comparePathElements(elementOf(a), elementOf(b));
  const unique: T[] = [];
  for (const item of items.sort(compare)) {
    const last = unique.at(-1);
    if (last === undefined || compare(last, item) !== 0) unique.push(item);
    else unique[unique.length - 1] = join(last, item);
  }
  return unique;
}
