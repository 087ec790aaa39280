/**
 * Refuses the invalid specs and documents that stop Argo CD from syncing any object of an Application.
 * Counterparts in Go: `ValidatePermissions` and `ExplicitType`.
 */
import path from "node:path";
import { isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { findStats, pathExists } from "../../../io/files/public.ts";
import { toLocatedValue } from "../../render/kustomize/sources.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import type { Rendering } from "../../render/model.ts";
import { throwFailureAt } from "../../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "../discovery.ts";
import { fieldAt, hasNonZeroValue } from "../locatedFields.ts";

export function refuseInvalidDestination(application: LocatedValue): void {
  const destination = fieldAt(application, "spec", "destination");
  const name = fieldAt(destination, "name");
  // A value that starts with a template or variable does not count as set, since it may expand to nothing.
  const isSet = (key: string): boolean => /^[^{$]/.test(stringAt(destination?.value, key) ?? "");
  if (name !== undefined && isSet("name") && isSet("server"))
    throwFailureAt(name, "its destination has both a name and a server", "Remove one of them");
}

export function refuseIncompleteSource(source: LocatedValue): void {
  const url = fieldAt(source, "repoURL");
  const chart = fieldAt(source, "chart");
  if (url?.value === "") throwFailureAt(url, "its source has an empty repoURL", "Write the repository's address");
  if (chart?.value && (valueAt(source.value, "targetRevision") ?? "") === "")
    throwFailureAt(chart, "its chart has no targetRevision", "Add the chart's version");
  const helmVersion = fieldAt(source, "helm", "version");
  if (helmVersion?.value && !/^v[34]$|[{$]/.test(String(helmVersion.value)))
    throwFailureAt(helmVersion, "Argo CD does not support this helm.version", "Remove it");
  const pathField = chart?.value ? undefined : fieldAt(source, "path");
  const refusal = findPathRefusal(pathField?.value);
  if (pathField && refusal) throwFailureAt(pathField, ...refusal);
}

/** Counterpart in Go: `GetRefSources`. */
export function refuseInvalidRefs(sources: readonly LocatedValue[]): void {
  if (sources.length <= 1) return;
  const names = new Set<string>();
  for (const field of sources.flatMap((source) => fieldAt(source, "ref") ?? [])) {
    const name = String(field.value ?? "");
    if (name === "" || /\{\{|\$\{/.test(name)) continue;
    if (/[^\w-]/.test(name))
      throwFailureAt(field, "Argo CD refuses this ref", "Use only letters, digits, _ and - in it");
    if (names.has(name)) throwFailureAt(field, "two of its sources have the same ref", "Rename one of them");
    names.add(name);
  }
}

/**
 * Says why Argo CD refuses a source path that is absolute or leaves the repository. Flux, in contrast, resolves such a
 * path within the repository.
 * Counterpart in Go: `Path` of util/app/path.
 */
export function findPathRefusal(text: Value | undefined): readonly [reason: string, nextStep: string] | undefined {
  if (typeof text !== "string") return undefined;
  if (text.startsWith("/"))
    return [`Argo CD refuses the absolute path ${text}`, `Drop the slash: write ${text.replace(/^\/+/, "") || '"."'}`];
  const leavesRoot = /^\.\.(?:\/|$)/.test(path.posix.normalize(text));
  return leavesRoot
    ? [`the path ${text} leaves the repository`, "Write it relative to the repository's root"]
    : undefined;
}

/**
 * Refuses a source with options for two source types, such as `helm` and `kustomize`. Options that hold only zero
 * values do not count, because the controller removes them.
 */
export function refuseSeveralTypes(source: LocatedValue): void {
  const [first, second] = ["helm", "kustomize", "directory", "plugin"].filter((type) =>
    (type === "plugin" ? isMap : hasNonZeroValue)(valueAt(source.value, type)),
  );
  if (second !== undefined)
    throwFailureAt(
      fieldAt(source, second) ?? source,
      `its source has options for both ${first} and ${second}`,
      "Remove one of them",
    );
}

export async function refuseFileAsFolder({ folder }: SourceFolder, pathField: LocatedValue): Promise<void> {
  if ((await findStats(folder))?.isFile())
    throwFailureAt(
      pathField,
      `${pathField.value} is a file, not a folder`,
      "Name its folder, and select the file with directory.include",
    );
}

export async function requireChart(
  { folder, remote }: SourceFolder,
  pathField: LocatedValue,
  workspace: UnitWorkspace,
): Promise<void> {
  const chartFile = path.join(folder, "Chart.yaml");
  if (workspace.unsavedTexts.has(chartFile) || (await pathExists(chartFile))) return;
  // If the repository has no Git remote to compare `repoURL` with, the local folder is only assumed to be the
  // Application's source.
  if (remote === undefined && workspace.repository.remoteUrls.length === 0)
    workspace.markSourceUncertain("that its source is another repository");
  const nextStep = "Correct the path, or remove the helm options";
  throwFailureAt(pathField, `${pathField.value} has no Chart.yaml`, nextStep, { missingPath: chartFile });
}

export function refuseIncompleteObject({ objects, files }: Rendering): void {
  for (const object of objects) {
    const hasName = ["name", "generateName"].some((key) => valueAt(object.value, "metadata", key));
    const field =
      ["kind", "apiVersion"].find((key) => !stringAt(object.value, key)) ?? (hasName ? undefined : "metadata.name");
    if (field !== undefined && !stringAt(object.value, "kind")?.endsWith("List"))
      throwFailureAt(
        toLocatedValue(object, files),
        `Argo CD rejects a document without ${field}`,
        `Add ${field}, or remove the document`,
      );
  }
}
