/**
 * Sets of field paths, and set operations on them.
 * A set is a tree. A node's `members` are the path elements that are themselves in the set; its `children` are the
 * elements that have descendants in the set. A path and its descendants are members independently of each other.
 * Invariant: members and children are sorted and have no duplicates; no child set is empty. Sets are immutable.
 * Counterpart in Go: fieldpath `Set`.
 */
import { comparePathElements, type FieldPath, type PathElement } from "./pathElement.ts";
import { findByPathElement, intersectSorted, mergeSorted, replaceCommonItems } from "./sorted.ts";

export interface FieldSet {
  readonly members: readonly PathElement[];
  readonly children: readonly FieldSetChild[];
}

export interface FieldSetChild {
  readonly element: PathElement;
  readonly set: FieldSet;
}

export const emptySet: FieldSet = { members: [], children: [] };

/** The set of exactly these paths, without their parents. The empty path belongs to no set. */
export function createFieldSet(...paths: readonly FieldPath[]): FieldSet {
  return fieldSetFromPaths(paths);
}

/** Like `createFieldSet`, but takes an array, so the engine's limit on argument count does not apply. */
export function fieldSetFromPaths(paths: readonly FieldPath[]): FieldSet {
  // Splitting the paths in half and uniting the results keeps the cost at O(n log n).
  if (paths.length > 1)
    return union(
      fieldSetFromPaths(paths.slice(0, paths.length >> 1)),
      fieldSetFromPaths(paths.slice(paths.length >> 1)),
    );
  const [path = []] = paths;
  return path.length === 0 ? emptySet : createSinglePathSet(path, 0);
}

export function isEmpty(set: FieldSet): boolean {
  return set.members.length === 0 && set.children.length === 0;
}

/** The number of paths in the set. */
export function size(set: FieldSet): number {
  return set.children.reduce((sum, child) => sum + size(child.set), set.members.length);
}

/** Whether exactly this path belongs to the set. */
export function has(set: FieldSet, path: FieldPath): boolean {
  const parent = findParentSet(set, path);
  return parent !== undefined && hasMember(parent, path[path.length - 1] as PathElement);
}

/** Whether the set holds the path or anything below it. */
export function hasAtOrBelow(set: FieldSet, path: FieldPath): boolean {
  if (path.length === 0) return true;
  const parent = findParentSet(set, path);
  const element = path[path.length - 1] as PathElement;
  return parent !== undefined && (hasMember(parent, element) || childAt(parent, element) !== undefined);
}

/** The subset that would hold the path's last element. Undefined if there is none, or if the path is empty. */
function findParentSet(set: FieldSet, path: FieldPath): FieldSet | undefined {
  let node = path.length === 0 ? undefined : set;
  for (let i = 0; i < path.length - 1 && node !== undefined; i++) node = childAt(node, path[i] as PathElement);
  return node;
}

/** Whether the one-element path `[element]` is in the set. */
export function hasMember(set: FieldSet, element: PathElement): boolean {
  return findByPathElement(set.members, getMemberElement, element) !== undefined;
}

/** The subset below a path element, if any. */
export function childAt(set: FieldSet, element: PathElement): FieldSet | undefined {
  return findByPathElement(set.children, getChildElement, element)?.set;
}

/** The subset below a path, if any. */
export function subsetAt(set: FieldSet, path: FieldPath): FieldSet | undefined {
  let node: FieldSet | undefined = set;
  for (const element of path) node = node && childAt(node, element);
  return node;
}

/**
 * Yields every path in the set, a node's members before their descendants. The API server lists conflicts in this
 * order.
 */
export function* iteratePaths(set: FieldSet, prefix: FieldPath = []): Generator<FieldPath, void, undefined> {
  for (const member of set.members) yield [...prefix, member];
  for (const child of set.children) yield* iteratePaths(child.set, [...prefix, child.element]);
}

/** Returns the leaf paths of a set: those that have no descendants in it. */
export function leaves(set: FieldSet): FieldSet {
  return {
    members: set.members.filter((member) => childAt(set, member) === undefined),
    children: set.children.map((child) => ({ element: child.element, set: leaves(child.set) })),
  };
}

/** Lists the paths that have no ancestor in the set. */
export function listTopmostPaths(set: FieldSet): readonly FieldPath[] {
  return [...iteratePaths(set)].filter(
    (path) => !path.some((_, length) => length > 0 && has(set, path.slice(0, length))),
  );
}

/** The union of two sets. For equal members the right one is kept, which matters because 0 and −0 print differently. */
export function union(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b || isEmpty(b)) return a;
  if (isEmpty(a)) return b;
  return {
    members: mergeSorted(a.members, b.members, getMemberElement, (_, right) => right),
    children: mergeSorted(a.children, b.children, getChildElement, (left, right) => ({
      element: left.element,
      set: union(left.set, right.set),
    })),
  };
}

export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  return {
    members: intersectSorted(a.members, b.members, getMemberElement, (left) => left),
    children: intersectSorted(a.children, b.children, getChildElement, (left, right) =>
      withChildSet(left, intersection(left.set, right.set)),
    ),
  };
}

/** Removes exactly the paths of `b` from `a`: `{a.b} − {a}` is `{a.b}`. Returns `a` itself if nothing is removed. */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  if (isEmpty(b)) return a;
  const members = replaceCommonItems(a.members, b.members, getMemberElement, () => undefined);
  const children = replaceCommonItems(a.children, b.children, getChildElement, (left, right) =>
    withChildSet(left, difference(left.set, right.set)),
  );
  return members === a.members && children === a.children ? a : { members, children };
}

/** Paths of `a` that are neither in `b` nor below a path of `b`. Returns `a` itself if nothing is removed. */
export function recursiveDifference(a: FieldSet, b: FieldSet): FieldSet {
  if (isEmpty(b)) return a;
  const members = replaceCommonItems(a.members, b.members, getMemberElement, () => undefined);
  const children = replaceCommonItems(a.children, b.children, getChildElement, (left, right) =>
    withChildSet(left, recursiveDifference(left.set, right.set)),
  );
  const remainingChildren =
    b.members.length === 0 ? children : children.filter(({ element }) => !hasMember(b, element));
  return members === a.members && remainingChildren === a.children ? a : { members, children: remainingChildren };
}

/** Whether two field sets contain the same paths. */
export function equalSets(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  return (
    a.members.length === b.members.length &&
    a.children.length === b.children.length &&
    a.members.every((member, i) => comparePathElements(member, b.members[i] as PathElement) === 0) &&
    a.children.every((child, i) => {
      const childOfB = b.children[i] as FieldSetChild;
      return comparePathElements(child.element, childOfB.element) === 0 && equalSets(child.set, childOfB.set);
    })
  );
}

function createSinglePathSet(path: FieldPath, startIndex: number): FieldSet {
  const element = path[startIndex] as PathElement;
  return startIndex === path.length - 1
    ? { members: [element], children: [] }
    : { members: [], children: [{ element, set: createSinglePathSet(path, startIndex + 1) }] };
}

/** Replaces a child's subset; undefined if the new subset is empty. */
function withChildSet(child: FieldSetChild, set: FieldSet): FieldSetChild | undefined {
  if (set === child.set) return child;
  return isEmpty(set) ? undefined : { element: child.element, set };
}

export const getMemberElement = (element: PathElement): PathElement => element;
export const getChildElement = (child: FieldSetChild): PathElement => child.element;
