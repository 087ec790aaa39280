/** Holds the announced consequences against two real states of an object, in both directions. */
import { isDeepStrictEqual } from "node:util";
import { getAt, isJson, type Json } from "../../controllers/manifest.ts";
import type { Consequence, Failure } from "../model.ts";
import { includesValue } from "../paths.ts";

/** A value in its parent, which is a map or a list. */
interface Slot {
  readonly parent: Json;
  readonly key: string;
}

const selectorPattern = /^\[((?:"(?:[^"\\]|\\.)*"|[^"\]])*)\]/;
const selectorKeyPattern = /([^=,]*)=("(?:[^"\\]|\\.)*"|[^,]*)/g;

function findItemIndex(list: readonly unknown[], selector: string): number {
  if (/^\d+$/.test(selector)) return Number(selector);
  if (selector.startsWith("=")) return list.findIndex((item) => isDeepStrictEqual(item, JSON.parse(selector.slice(1))));
  const keys = Object.fromEntries(
    [...selector.matchAll(selectorKeyPattern)].map(([, key, value = ""]) => [key, JSON.parse(value)]),
  );
  return list.findIndex((item) => includesValue(item, keys));
}

/** Follows a path in kubectl's notation. Keys may contain dots, so each key that fits is tried. */
function findSlot(parent: unknown, path: string): Slot | undefined {
  const selector = selectorPattern.exec(path);
  const steps: readonly (readonly [key: string, text: string])[] = Array.isArray(parent)
    ? [[String(selector ? findItemIndex(parent, selector[1] ?? "") : -1), selector?.[0] ?? ""]]
    : Object.keys(isJson(parent) ? parent : {}).map((key) => [key, `.${key}`]);
  for (const [key, text] of steps) {
    const slot = { parent: parent as Json, key };
    if (!path.startsWith(text) || !(key in slot.parent)) continue;
    const found = path === text ? slot : findSlot(slot.parent[key], path.slice(text.length));
    if (found !== undefined) return found;
  }
  return undefined;
}

export function readPrintedPath(object: unknown, path: string): unknown {
  const slot = findSlot(object, path);
  return slot?.parent[slot.key];
}

/** A copy without what is at these paths. */
function omitPaths(object: Json | undefined, paths: readonly string[]): unknown {
  const copy = structuredClone(object);
  for (const slot of paths.map((path) => findSlot(copy, path))) if (slot !== undefined) delete slot.parent[slot.key];
  return compact(copy);
}

/** Closes the holes in lists, and drops the collections that have nothing in them. */
function compact(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value)
    .map(([key, child]) => [key, compact(child)] as const)
    .filter(([, child]) => child !== undefined);
  if (entries.length === 0) return undefined;
  return Array.isArray(value) ? entries.map(([, child]) => child) : Object.fromEntries(entries);
}

export interface Change {
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** Lists what differs outside `ignoredPaths`, including the order of list items. */
export function listChanges(
  before: Json | undefined,
  after: Json | undefined,
  ignoredPaths: readonly string[] = [],
): readonly Change[] {
  return compare(omitPaths(before, ignoredPaths), omitPaths(after, ignoredPaths), "");
}

function compare(before: unknown, after: unknown, path: string): readonly Change[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (path !== "" && (before === undefined || after === undefined) && !isJson(before ?? after))
    return [{ path, before, after }];
  if (Array.isArray(before) && Array.isArray(after)) {
    const [namesBefore = [], namesAfter = []] = [before, after].map((list) => list.map((item) => getAt(item, "name")));
    if (!isDeepStrictEqual(namesBefore, namesAfter) || namesBefore.includes(undefined))
      return [{ path, before, after }];
    return before.flatMap((item, index) =>
      compare(item, after[index], `${path}[name=${JSON.stringify(namesBefore[index])}]`),
    );
  }
  const one = before === undefined ? {} : before;
  const other = after === undefined ? {} : after;
  if (!isJson(one) || !isJson(other) || (path === "" && (before === undefined || after === undefined)))
    return [{ path, before, after }];
  return Object.keys({ ...one, ...other }).flatMap((key) => compare(one[key], other[key], `${path}.${key}`));
}

function printValue(value: unknown): string {
  return value === undefined ? "nothing" : JSON.stringify(value).slice(0, 200);
}

export function describeChange({ path, before, after }: Change): string {
  return `${path || "the object"}: ${printValue(before)} → ${printValue(after)}`;
}

/** A new pod template restarts the pods. */
function restartsPods(before: Json | undefined, after: Json | undefined): boolean {
  return !isDeepStrictEqual(getAt(before, "spec.template"), getAt(after, "spec.template"));
}

/** A StatefulSet's controller would delete the claims of the pods that go. */
export function deletesClaims(before: Json | undefined, after: Json | undefined): boolean {
  const isCut = Number(getAt(after, "spec.replicas")) < Number(getAt(before, "spec.replicas"));
  return isCut && getAt(after, "spec.persistentVolumeClaimRetentionPolicy.whenScaled") === "Delete";
}

/** kubectl's own record changes with every apply, so only its deletion is announced. */
const lastAppliedPath = ".metadata.annotations.kubectl.kubernetes.io/last-applied-configuration";

/** `before` and `after` are the contents of one object, and `consequences` all that was announced for it. */
export function judgeConsequences(
  before: Json | undefined,
  after: Json | undefined,
  consequences: readonly Consequence[],
): readonly Failure[] {
  const kind = String((before ?? after)?.kind);
  const paths = consequences.flatMap(({ path }) => path ?? []);
  if (readPrintedPath(after, lastAppliedPath) !== undefined) paths.push(lastAppliedPath);
  const failures: Failure[] = listChanges(before, after, paths).map((change) => ({
    kind: "unannounced-change",
    text: describeChange(change),
  }));
  for (const { path, before: saidBefore, after: saidAfter, isUncertain } of consequences) {
    if (path === undefined) continue;
    const real = { path, before: readPrintedPath(before, path), after: readPrintedPath(after, path) };
    const said = describeChange({ path, before: saidBefore, after: saidAfter });
    const isHidden = kind === "Secret" || path === lastAppliedPath;
    const fits = (saidValue: unknown, value: unknown): boolean =>
      (isHidden && saidValue === undefined) || isDeepStrictEqual(saidValue, value);
    if (isUncertain && isDeepStrictEqual(real.before, real.after)) continue;
    if (isDeepStrictEqual(real.before, real.after))
      failures.push({ kind: "announced-change-missing", text: `${said}, but it stays ${printValue(real.before)}` });
    else if (!fits(saidBefore, real.before) || !fits(saidAfter, real.after))
      failures.push({ kind: "announced-value-wrong", text: `${said}, but really ${describeChange(real)}` });
  }
  const announcesRestart = consequences.some(({ category }) => category === "restart");
  if (restartsPods(before, after) !== announcesRestart)
    failures.push(
      announcesRestart
        ? { kind: "announced-change-missing", text: "restart: the pod template stays" }
        : { kind: "unannounced-restart", text: "restart: the pod template changes" },
    );
  const announcesLostClaims = consequences.some(
    ({ category, path = ".spec.replicas" }) => category === "data" && path === ".spec.replicas",
  );
  if (kind === "StatefulSet" && deletesClaims(before, after) !== announcesLostClaims)
    failures.push(
      announcesLostClaims
        ? { kind: "announced-change-missing", text: "claims: none is deleted" }
        : { kind: "unannounced-data-loss", text: "claims: fewer replicas delete them" },
    );
  return failures.map((failure) => ({ ...failure, text: `${kind} ${failure.text}` }));
}
