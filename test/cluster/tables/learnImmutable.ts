/**
 * Learns the table of immutable fields from changes that a server accepted or refused.
 * Invariant: a field is in the table only if some change of it was refused and none was accepted, in every state that
 * was tried.
 */

/** A change that was tried. `refused` is the server's message, undefined if it accepted the change. */
export interface Tried {
  readonly kind: string;
  readonly when: string | undefined;
  readonly path: string;
  readonly mode: "change" | "add" | "drop";
  readonly refused: string | undefined;
}

/** Immutable paths by kind and by the server's message. Everything below such a path is immutable too. */
export interface ImmutableTable {
  readonly version: string;
  readonly kinds: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
}

/** The table that follows from the changes. */
export function learnImmutable(version: string, seen: readonly Tried[]): ImmutableTable {
  const kinds: Record<string, Record<string, readonly string[]>> = {};
  for (const kind of [...new Set(seen.map((one) => one.kind))].sort()) {
    const states = [...new Set(seen.filter((one) => one.kind === kind).map(({ when }) => when))];
    for (const state of states) {
      const ofState = seen.filter((one) => one.kind === kind && one.when === state);
      const found = findImmutablePaths(ofState);
      if (Object.keys(found).length > 0) kinds[state === undefined ? kind : `${kind} ${state}`] = found;
    }
  }
  return { version, kinds };
}

interface Node {
  readonly children: Map<string, Node>;
  readonly reasons: string[];
  /** The server's message when something was added here. */
  againstMore?: string;
  accepted: boolean;
  /** The server accepts it if the field had no value before. */
  addable: boolean;
}

function findImmutablePaths(seen: readonly Tried[]): Record<string, readonly string[]> {
  const root = newNode();
  for (const { path, mode, refused } of seen) {
    let at = root;
    for (const step of path.match(/\.[^.[]+|\[\]/g) ?? []) {
      const next = at.children.get(step) ?? newNode();
      at.children.set(step, next);
      at = next;
    }
    if (refused !== undefined) {
      at.reasons.push(reasonOf(refused));
      if (mode === "add") at.againstMore ??= reasonOf(refused);
    } else if (mode === "add") at.addable = true;
    else at.accepted = true;
  }
  const found: Record<string, string[]> = {};
  const visit = (node: Node, path: string): void => {
    const reasons = reasonsBelow(node).filter((reason) => isFinal.test(reason));
    if (path !== "" && !path.endsWith("[]") && reasons.length > 0 && isImmutable(node)) {
      const reason =
        [...new Set(reasons)].sort((a, b) => count(reasons, b) - count(reasons, a) || (a < b ? -1 : 1))[0] ?? "";
      found[reason] = [...(found[reason] ?? []), path];
      return;
    }
    // Items can't be added or removed.
    const ofItems = path.endsWith("[]") && !node.accepted && !node.addable ? node.againstMore : undefined;
    if (ofItems !== undefined && isFinal.test(ofItems)) found[ofItems] = [...(found[ofItems] ?? []), path];
    for (const [step, child] of [...node.children].sort(([a], [b]) => (a < b ? -1 : 1))) visit(child, path + step);
  };
  visit(root, "");
  return found;
}

function newNode(): Node {
  return { children: new Map(), reasons: [], accepted: false, addable: false };
}

/** Whether something was refused here or below, and nothing accepted. Below, an accepted addition counts too. */
function isImmutable(node: Node): boolean {
  if (node.accepted || reasonsBelow(node).length === 0) return false;
  return [...node.children.values()].every((child) => !takes(child));
}

function takes(node: Node): boolean {
  return node.accepted || node.addable || [...node.children.values()].some(takes);
}

function reasonsBelow(node: Node): readonly string[] {
  return [...node.reasons, ...[...node.children.values()].flatMap(reasonsBelow)];
}

function count(reasons: readonly string[], reason: string): number {
  return reasons.filter((other) => other === reason).length;
}

/** Whether the message means an immutable field. Others are about limits that a different change would respect. */
const isFinal = /immutable|may not change|may not be changed|may not add or remove|forbidden/i;

/** The server's message without the value that it quotes. */
function reasonOf(message: string): string {
  const [first = ""] = message.split("\n");
  const [, said] = /^Invalid value: .*: ([^:]+(?:: [a-z][^:]*)?)$/.exec(first) ?? [];
  return said ?? first.replace(/^Forbidden: /, "");
}
