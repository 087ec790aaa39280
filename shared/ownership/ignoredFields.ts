/**
 * Fields that a deployer is told to leave as they are in the cluster: by `ignore` of a Flux Kustomization, or by `ignoreDifferences` of an Argo CD
 * Application or of argocd-cm. Both then send the live value instead of the file's.
 * Invariant: only where the object exists already, and only what is understood: of jq expressions plain paths and `select(.name == "x")`.
 * Counterparts in Go: the drift ignore rules of Flux's package ssa, Argo CD's `normalizeTargetResources`.
 */
import { elementText, type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { childAt, type FieldSet, hasMember, isEmpty, leaves, pathsOf, setOfAll } from "../fieldpath/set.ts";
import { isList, isMap, stringAt, textsAt, type Value, valueAt } from "../fieldpath/value.ts";
import { documentsAsKubectl } from "../manifest/kubectlValues.ts";
import type { SchemaType } from "../schema/model.ts";
import { matches } from "../schema/pattern.ts";
import { type Part, partsOf, valueAtPath } from "../typed/atPath.ts";
import { deployerName, respectsIgnored } from "./deployers.ts";
import { argo, flux } from "./managers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** What an object's deployer is told to ignore of it. */
export interface IgnoredFields {
  readonly paths: readonly FieldPath[];
  /** "Argo CD leaves it alone (ignoreDifferences of Application shop)", or why it does not. */
  readonly because: string;
  /** Argo CD only shows no difference, and applies the file's value all the same: it is not told to respect what it ignores. */
  readonly isApplied: boolean;
}

const nothing: IgnoredFields = { paths: [], because: "", isApplied: false };

export const ignoredFields: (snapshot: Snapshot) => IgnoredFields = memoize((snapshot) => {
  const { applier, deployedBy, live } = snapshot;
  if (!applier.decided || deployedBy === undefined || live.state !== "live") return nothing;
  const of = deployerName(deployedBy);
  if (applier.manager === flux) {
    const paths = placesOf(
      snapshot,
      rulesIn(deployedBy, "ignore").filter((rule) => isFluxTarget(valueAt(rule, "target"), snapshot)),
    );
    return { paths, because: `Flux leaves it alone (ignore of ${of})`, isApplied: false };
  }
  if (applier.manager !== argo) return nothing;
  const paths = placesOf(
    snapshot,
    rulesIn(deployedBy, "ignoreDifferences").filter((rule) => isArgoTarget(rule, snapshot)),
  );
  const forAll = placesOf(snapshot, rulesForAll(snapshot));
  const sources = [...(paths.length > 0 ? [of] : []), ...(forAll.length > 0 ? ["argocd-cm"] : [])];
  const isApplied = !respectsIgnored(deployedBy);
  const because = isApplied
    ? `ignoreDifferences does not keep it: ${of} lacks RespectIgnoreDifferences=true`
    : `Argo CD leaves it alone (ignoreDifferences of ${sources.join(" or ")})`;
  return { paths: [...paths, ...forAll], because, isApplied };
});

/** What is known of a field that the deployer is told to ignore, undefined of all others. */
export function ignoredAt(snapshot: Snapshot, path: FieldPath): IgnoredFields | undefined {
  const found = ignoredFields(snapshot);
  return found.paths.some((ignored) => isAtOrBelow(path, ignored)) ? found : undefined;
}

/** The manifest as the deployer takes it: with the live values of what it leaves alone. */
export const withoutIgnored: (snapshot: Snapshot) => Value = memoize((snapshot) => {
  const { live, kind, object } = snapshot;
  const { paths, isApplied } = ignoredFields(snapshot);
  if (paths.length === 0 || isApplied || live.state !== "live") return object.value;
  return asLive(object.value, live.live.object, setOfAll(paths), kind.type);
});

/** Nobody writes more for one object, nor longer ones; each may take a walk through all of it. */
const maxRules = 200;
const maxLength = 1_000;

function rulesIn(deployedBy: Value, name: string): readonly Value[] {
  const rules = valueAt(deployedBy, "spec", name);
  return isList(rules) ? rules.slice(0, maxRules) : [];
}

/** What argocd-cm says of all kinds, and of this one. */
function rulesForAll({ argoSettings, object: { apiVersion, kind } }: Snapshot): readonly Value[] {
  return ["all", [...apiVersion.split("/").slice(0, -1), kind].join("_")].flatMap((name) => {
    const text = stringAt(argoSettings, "data", `resource.customizations.ignoreDifferences.${name}`);
    return text === undefined || text.length > maxRules * maxLength ? [] : documentsAsKubectl(text).documents;
  });
}

/** Flux takes regular expressions for the whole word. What nobody can tell counts as meant: then nothing is claimed. */
function isFluxTarget(target: Value | undefined, { object, live }: Snapshot): boolean {
  const [version = "", group = ""] = object.apiVersion.split("/").reverse();
  const namespace = live.state === "live" ? stringAt(live.live.object, "metadata", "namespace") : undefined;
  const known: Readonly<Record<string, string>> = {
    group,
    version,
    kind: object.kind,
    name: object.name ?? "",
    namespace: namespace ?? "",
  };
  const isMeant = Object.entries(known).every(([key, text]) => {
    const pattern = stringAt(target, key) ?? "";
    return pattern === "" || matches(`^(?:${pattern})$`, text) !== false;
  });
  return isMeant && isSelected(target, object.value, "labels") && isSelected(target, object.value, "annotations");
}

/** Of selectors only `key=value` is understood. */
function isSelected(target: Value | undefined, object: Value, map: "labels" | "annotations"): boolean {
  const selector = stringAt(target, `${map.slice(0, -1)}Selector`) ?? "";
  return selector.split(",").every((part) => {
    const [, key = "", value] = /^([^=!\s]+)==?([^=!\s]*)$/.exec(part.trim()) ?? [];
    return value === undefined || stringAt(object, "metadata", map, key) === value;
  });
}

/** Argo CD has `*` in groups and kinds; names are whole. */
function isArgoTarget(rule: Value, { object, live }: Snapshot): boolean {
  const group = object.apiVersion.includes("/") ? object.apiVersion.split("/")[0] : "";
  const isKind = [["group", group ?? ""] as const, ["kind", object.kind] as const].every(([key, text]) => {
    const glob = stringAt(rule, key) ?? "";
    return glob === text || (glob.includes("*") && matches(`^${glob.replace(/[^\w*-]/g, "\\$&").replaceAll("*", ".*")}$`, text) !== false);
  });
  const [name, namespace] = ["name", "namespace"].map((key) => stringAt(rule, key) ?? "");
  const own = live.state === "live" ? stringAt(live.live.object, "metadata", "namespace") : undefined;
  return isKind && (name === "" || name === object.name) && (namespace === "" || namespace === own);
}

/** The fields that the rules mean, in the manifest and in the live object. */
function placesOf({ object, live, kind }: Snapshot, rules: readonly Value[]): readonly FieldPath[] {
  if (live.state !== "live") return [];
  const textsOf = (name: string): readonly string[] =>
    rules.flatMap((rule) => textsAt(rule, name)).filter(({ length }) => length <= maxLength);
  const pointers = [...textsOf("paths"), ...textsOf("jsonPointers")].slice(0, maxRules);
  const ways = [...pointers.flatMap(pointerSteps), ...textsOf("jqPathExpressions").slice(0, maxRules).flatMap(jqSteps)];
  const byPath = ways.flatMap((steps) => [live.live.object, object.value].flatMap((value) => [...placesAt(value, kind.type, steps)]));
  const managers = new Set(textsOf("managedFieldsManagers"));
  const byManager = live.live.managedFields
    .filter(({ manager }) => managers.has(manager))
    .flatMap(({ fields }) => [...pathsOf(leaves(fields))])
    .filter((path) => valueAtPath(object.value, path, kind.type) !== undefined);
  return [...byPath, ...byManager];
}

/** A key or the number of an item; each item; or only those whose field has a value. */
type Step = string | { readonly each: true } | { readonly where: readonly string[]; readonly is: string };

function pointerSteps(pointer: string): readonly (readonly Step[])[] {
  if (!pointer.startsWith("/")) return [];
  return [
    pointer
      .slice(1)
      .split("/")
      .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~")),
  ];
}

/** `.spec.containers[].image`, `.metadata.annotations["a/b"]`, `.items[] | select(.name == "a") | .value`; none where it is anything else. */
function jqSteps(expression: string): readonly (readonly Step[])[] {
  const steps: Step[] = [];
  let rest = expression.trim();
  while (rest !== "") {
    const [all, name, quoted, index, each, field, is] = jqStep.exec(rest) ?? [];
    if (all === undefined) return [];
    if (each !== undefined) steps.push({ each: true });
    else if (field !== undefined && is !== undefined) steps.push({ where: field.split(".").slice(1), is });
    else steps.push(name ?? quoted ?? index ?? "");
    rest = rest.slice(all.length).replace(/^\??\s*\|?\s*/, "");
  }
  return steps.length === 0 ? [] : [steps];
}

const jqStep = /^(?:\.([A-Za-z_]\w*)|\.?\["([^"\\]*)"\]|\.?\[(\d+)\]|\.?(\[\])|select\(\s*((?:\.\w+)+)\s*==\s*"([^"\\]*)"\s*\))/;

function* placesAt(value: Value, type: SchemaType | undefined, steps: readonly Step[]): Generator<FieldPath, void, undefined> {
  const [step, ...rest] = steps;
  if (step === undefined) yield [];
  else if (typeof step === "object" && "where" in step) {
    if (valueAt(value, ...step.where) === step.is) yield* placesAt(value, type, rest);
  } else {
    for (const [index, { element, value: part, type: below }] of partsOf(value, type).entries()) {
      const name = isMap(value) && element.kind === "field" ? element.name : String(index);
      if (typeof step === "object" || step === name) for (const path of placesAt(part, below, rest)) yield [element, ...path];
    }
  }
}

/** The value with the fields of the set as they are in the live one. */
function asLive(value: Value, live: Value | undefined, set: FieldSet, type: SchemaType | undefined): Value {
  if (isEmpty(set) || !(isMap(value) || isList(value))) return value;
  const before = new Map(partsOf(live, type).map((part) => [elementText(part.element), part]));
  const parts = partsOf(value, type).flatMap((part): Part[] => {
    const old = before.get(elementText(part.element));
    before.delete(elementText(part.element));
    if (hasMember(set, part.element)) return old === undefined ? [] : [old];
    const below = childAt(set, part.element);
    return [below === undefined ? part : { ...part, value: asLive(part.value, old?.value, below, part.type) }];
  });
  // What only the live object has. An item that the file lacks is not begun for a part of it.
  for (const part of before.values()) {
    const below = childAt(set, part.element);
    if (hasMember(set, part.element)) parts.push(part);
    else if (below !== undefined && isMap(value) && isMap(part.value)) {
      const begun = asLive(new Map(), part.value, below, part.type);
      if (isMap(begun) && begun.size > 0) parts.push({ ...part, value: begun });
    }
  }
  if (isList(value)) return parts.map((part) => part.value);
  return new Map(parts.flatMap((part) => (part.element.kind === "field" ? [[part.element.name, part.value]] : [])));
}
