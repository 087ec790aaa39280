/** Draws changes of any deployed object: it changes, adds and removes values, list items and lines of texts. */

import type { Manifest } from "../../controllers/manifest.ts";
import { isJson } from "../../controllers/manifest.ts";
import type { Random } from "../../world/disturbances.ts";
import type { Path, Segment } from "../paths.ts";
import { includesValue, printPath, readAt } from "../paths.ts";

export interface Hotfix {
  readonly object: Manifest;
  readonly kind: "change" | "addition" | "removal";
  readonly path: Path;
  /** Undefined for a removal. */
  readonly value: unknown;
}

/** A scalar that the sources set. */
export interface Leaf {
  readonly object: Manifest;
  readonly path: Path;
  readonly value: string | number | boolean;
}

/** What names an object or ties it to others is no hotfix. */
const skippedKeys = new Set(["apiVersion", "kind", "name", "namespace", "labels", "selector", "status"]);
const itemKeys = ["name", "host", "path", "key", "port", "mountPath"];

function listChildren(value: unknown): readonly (readonly [Segment, unknown])[] {
  if (isJson(value)) return Object.entries(value).filter(([key]) => !skippedKeys.has(key) && !/checksum/i.test(key));
  return (Array.isArray(value) ? value : []).flatMap((item): (readonly [Segment, unknown])[] => {
    if (typeof item === "string") return [[{ item }, item]];
    const key = isJson(item) ? itemKeys.find((name) => item[name] !== undefined) : undefined;
    return key === undefined ? [] : [[{ item: { [key]: item[key] } }, item]];
  });
}

function listPlaces(value: unknown, path: Path = []): readonly { readonly path: Path; readonly value: unknown }[] {
  const last = path.at(-1);
  const identity = typeof last === "object" && "item" in last && isJson(last.item) ? last.item : {};
  const children = listChildren(value).filter(([segment]) => typeof segment !== "string" || !(segment in identity));
  return [{ path, value }, ...children.flatMap(([segment, child]) => listPlaces(child, [...path, segment]))];
}

export function listLeaves(object: Manifest): readonly Leaf[] {
  return listPlaces(object).flatMap(({ path, value }) => {
    const isScalar = typeof value === "number" || typeof value === "boolean" || typeof value === "string";
    return isScalar && typeof path.at(-1) === "string" && !String(value).includes("\n") ? { object, path, value } : [];
  });
}

/** Another value of the same shape. Each `step` gives a different one, except for a boolean. */
export function vary<Scalar extends Leaf["value"]>(value: Scalar, step: number): Scalar {
  if (typeof value !== "string") return (typeof value === "number" ? value + step : !value) as Scalar;
  const raised = value.replace(/\d{1,9}(?=\D*$)/, (digits) => String(Number(digits) + step));
  return (raised === value ? `${value}x${step}` : raised) as Scalar;
}

function listTextHotfixes(object: Manifest, path: Path, text: string, mark: string): readonly Hotfix[] {
  const lines = text.split("\n");
  return lines.flatMap((line, index): readonly Hotfix[] => {
    if (!/^ *[\w.-]+(?::| =|=)? +\S|^[\w.-]+=\S/.test(line) || /[{[|>]\s*$/.test(line)) return [];
    const withLines = (...others: string[]): string => lines.toSpliced(index, 1, ...others).join("\n");
    return [
      { object, kind: "change", path, value: withLines(vary(line, 1)) },
      { object, kind: "addition", path, value: withLines(line, line.replace(/[\w.-]+/, `$&${mark}`)) },
      { object, kind: "removal", path, value: withLines() },
    ];
  });
}

function listAdditions(object: Manifest, path: Path, value: unknown, mark: string): readonly Hotfix[] {
  const add = (below: Path, added: unknown): Hotfix => ({
    object,
    kind: "addition",
    path: [...path, ...below],
    value: added,
  });
  const name = `HOTFIX_${mark.toUpperCase()}`;
  if (path.length === 0) return [add(["metadata", "annotations", `example.com/${mark}`], "OPS-1")];
  if (path.at(-1) === "data") return [add([mark], "on")];
  if (path.at(-1) === "args") return [add([{ item: `--${mark}=1` }], `--${mark}=1`)];
  if (readAt(value, ["image"]) !== undefined) return [add(["env", { item: { name } }], { name, value: "1" })];
  if (readAt(value, ["containers"]) === undefined) return [];
  const toleration = { key: mark, operator: "Exists" };
  return [add(["tolerations", { item: { key: mark } }], toleration), add(["hostname"], mark)];
}

/** Each kind of hotfix is as likely as the others. `mark` is a word that no earlier hotfix has used. */
export function drawHotfix(random: Random, objects: readonly Manifest[], mark: string): Hotfix {
  const all = objects.flatMap((object) => [
    ...listLeaves(object).map((leaf): Hotfix => ({ ...leaf, kind: "change", value: vary(leaf.value, 1) })),
    ...listPlaces(object).flatMap(({ path, value }): readonly Hotfix[] => {
      if (typeof value === "string" && value.trim().includes("\n")) return listTextHotfixes(object, path, value, mark);
      const isRemovable = path.at(-2) === "env" || path.at(-2) === "args" || path.at(-2) === "tolerations";
      const removals: readonly Hotfix[] = isRemovable ? [{ object, kind: "removal", path, value: undefined }] : [];
      return [...removals, ...listAdditions(object, path, value, mark)];
    }),
  ]);
  const kind = random.pick([...new Set(all.map((hotfix) => hotfix.kind))]);
  return random.pick(all.filter((hotfix) => hotfix.kind === kind));
}

/** A chart prints a text in its own order of lines. */
export function hasHotfix(live: Manifest | undefined, { path, value }: Hotfix): boolean {
  const found = readAt(live, path);
  const sortLines = (text: unknown): unknown => (typeof text === "string" ? text.split("\n").sort() : text);
  return includesValue(sortLines(found), sortLines(value));
}

export function describeHotfix({ object, kind, path }: Hotfix): string {
  return `${kind} of ${object.kind} ${object.metadata.name} ${printPath(path)}`;
}
