/** Reads the values of a unit's Helm releases without rendering their charts. */

import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isMap, listAt, mergeValues, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { type DeclaredRelease, parseDocumentsIfValid, type ValuesSource } from "../../desiredState/render/public.ts";
import { isWithin, readTextWithin, toComparableText } from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { listChangedReferences } from "./compareBuilds.ts";

/** A release with its merged values, which may be secret and are not for output. */
export interface ReleaseWithValues extends Omit<DeclaredRelease, "values"> {
  readonly values: Value;
  /** How many sources of values could not be read, and may set any key. */
  readonly unreadCount: number;
  /** The keys under which a local chart's dependencies take their values. */
  readonly dependencyKeys: readonly string[];
}

export async function readDeclaredValues(tree: UnitTree, release: DeclaredRelease): Promise<ReleaseWithValues> {
  async function readDocument(file: string): Promise<Value | undefined> {
    const root = tree.files.getWorkspaceScope().repositoryRoots.find((folder) => isWithin(file, folder));
    const text = tree.inputTexts.get(file) ?? (root && toComparableText(await readTextWithin(file, root)));
    return text === undefined ? undefined : (parseDocumentsIfValid(file, text)[0]?.value ?? null);
  }
  function readSource(source: ValuesSource): Promise<Value | undefined> | Value | undefined {
    if (typeof source === "string") return readDocument(source);
    if ("part" in source) return source.part.value;
    return "unknown" in source && source.paths !== undefined ? null : undefined;
  }
  const { chartFolder } = release;
  const defaults = chartFolder === undefined ? [] : [path.join(chartFolder, "values.yaml")];
  const layers = await Promise.all([...defaults, ...release.values].map(readSource));
  const metadata = chartFolder === undefined ? undefined : await readDocument(path.join(chartFolder, "Chart.yaml"));
  const dependencies = listAt(metadata, "dependencies");
  return {
    ...release,
    chartId: release.chartId ?? dependencies.map((dependency) => stringAt(dependency, "version")).join(),
    values: layers.filter(isMap).reduce<Value>(mergeValues, new Map()),
    unreadCount: layers.filter((layer) => layer === undefined).length,
    dependencyKeys: dependencies.flatMap((entry) => stringAt(entry, "alias") ?? stringAt(entry, "name") ?? []),
  };
}

export function hasUnreadValues(rendered: RenderedUnit): boolean {
  return listSources(rendered).some((source) => typeof source !== "string" && "unknown" in source);
}

/**
 * Whether a value differs that the renderings hide or have a placeholder for: one from a ConfigMap or Secret, or an
 * inline value that is encrypted or has a variable.
 */
export function haveOtherUnreadValues(before: RenderedUnit, after: RenderedUnit): boolean {
  const isSecretOrEncrypted = (object: Value): boolean =>
    stringAt(object, "kind") === "Secret" || valueAt(object, "sops") !== undefined;
  return (
    listChangedReferences(before, after).some((versions) => versions.some(isSecretOrEncrypted)) ||
    !equalValues(listUnreadInlineValues(before), listUnreadInlineValues(after))
  );
}

function listUnreadInlineValues(rendered: RenderedUnit): Value {
  const sources = listSources(rendered).filter((source) => typeof source !== "string");
  const inlineValues = sources.flatMap((source) => ("part" in source ? [source.part.value] : []));
  const unreadPaths = sources.flatMap((source) => ("unknown" in source && source.paths) || []);
  return unreadPaths.flatMap((keys) => inlineValues.map((values) => valueAt(values, ...keys) ?? null));
}

function listSources(rendered: RenderedUnit): readonly ValuesSource[] {
  return rendered.release?.values ?? rendered.declaredReleases?.flatMap(({ values }) => values) ?? [];
}
