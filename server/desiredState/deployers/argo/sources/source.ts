/** Code shared by all Argo CD source types: source type detection and build environment variables. */

import path from "node:path";
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { isVersionRange, normalizeVersion } from "../../../../io/remoteSources/public.ts";
import type { LocatedValue } from "../../../render/locatedValues.ts";
import { readVersionField } from "../../../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "../../discovery.ts";
import { fieldAt, hasNonZeroValue } from "../../locatedFields.ts";
import { hasKustomization, openGitFolder } from "../../sourceFolders.ts";
import { allowsLinksOutOfRepository } from "./buildSettings.ts";

/** The inputs for rendering one source of an Application. */
export interface SourceRenderRequest {
  readonly application: LocatedValue;
  /** The source, merged with the overrides of `.argocd-source.yaml`. */
  readonly source: LocatedValue;
  readonly workspace: UnitWorkspace;
}

/** Returns an Application's sources. `spec.sources` takes precedence over `spec.source`. */
export function listSources(application: Value): readonly Value[] {
  const sources = listAt(application, "spec", "sources");
  const source = valueAt(application, "spec", "source");
  return sources.length > 0 || !isMap(source) ? sources : [source];
}

/** Whether the source comes from a Helm repository or an OCI registry instead of Git. */
export function isRegistrySource(source: Value): boolean {
  return Boolean(stringAt(source, "chart") || stringAt(source, "repoURL")?.startsWith("oci://"));
}

export async function detectSourceType(
  source: Value,
  folder: string | undefined,
  exists: (file: string) => Promise<boolean>,
): Promise<"helm" | "kustomize" | "directory" | "plugin"> {
  if (isMap(valueAt(source, "plugin"))) return "plugin";
  if (isRegistrySource(source)) return "helm";
  // Options that hold only zero values don't select a source type, because Argo CD's controller removes them.
  const explicitType = (["helm", "kustomize", "directory"] as const).find((type) =>
    hasNonZeroValue(valueAt(source, type)),
  );
  if (explicitType !== undefined || folder === undefined) return explicitType ?? "directory";
  if (await hasKustomization(folder, exists)) return "kustomize";
  return (await exists(path.join(folder, "Chart.yaml"))) ? "helm" : "directory";
}

export function openArgoSourceFolder(
  source: Value,
  sourcePath: string,
  errorLocation: LocatedValue,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const ref = readVersionField({ ...errorLocation, value: valueAt(source, "targetRevision") ?? null });
  // A semver range selects among tags, whereas a single version is itself a tag name. Counterpart in Go:
  // `versions.IsConstraint`.
  const selectsTag =
    ref !== undefined && isVersionRange(ref) && normalizeVersion(ref) === undefined && !/^\d+$/.test(ref);
  const gitSource = {
    url: stringAt(source, "repoURL"),
    ref,
    rangeOf: selectsTag ? "argo" : undefined,
    path: sourcePath,
  } as const;
  // A source that only supplies values files has an empty path. Its submodules are not checked here, since each missing
  // values file gets its own error.
  const readsSubmodules =
    sourcePath === "" ? undefined : valueAt(source, "directory", "recurse") === true ? "all" : "of a chart";
  const readBy = {
    tool: "Argo CD",
    form: "clone",
    allowsLinksOut: allowsLinksOutOfRepository(workspace.repository),
  } as const;
  return openGitFolder(
    { ...gitSource, readsSubmodules, readBy },
    workspace.repository.remoteUrls,
    errorLocation,
    workspace,
  );
}

/** The field at which findings in a fetched source are reported. */
export function findRevisionField(source: LocatedValue): LocatedValue {
  return fieldAt(source, "targetRevision") ?? fieldAt(source, "chart") ?? fieldAt(source, "path") ?? source;
}

/** The placeholder for a build variable that is only known at sync time. It is a valid label value and image tag. */
export const unknownVariableSentinel = "argocd-build-variable";
export const unknownVariableOrigin = "Argo CD's build environment";

/** Expands build variables like Argo CD's `Env.Envsubst`: an undefined variable is empty. */
export function expandBuildVariables(text: string, source: Value, application: Value): string {
  const variables = new Map([
    ["$", "$"],
    ["ARGOCD_APP_NAME", stringAt(application, "metadata", "name")],
    ["ARGOCD_APP_NAMESPACE", stringAt(application, "spec", "destination", "namespace")],
    ["ARGOCD_APP_PROJECT_NAME", stringAt(application, "spec", "project")],
    ["ARGOCD_APP_SOURCE_REPO_URL", stringAt(source, "repoURL")],
    ["ARGOCD_APP_SOURCE_PATH", stringAt(source, "path")],
    ["ARGOCD_APP_SOURCE_TARGET_REVISION", stringAt(source, "targetRevision")],
  ]);
  return text.replace(
    /\$(?:\{(\w*)\}|([-$*#@!?\d]|\w+))/g,
    (_, bracedName: string | undefined, bareName: string | undefined) => {
      const name = bracedName ?? bareName ?? "";
      const value = variables.get(name) ?? "";
      return name.startsWith("ARGOCD_APP_REVISION") || value.includes("{{") || value.length > maxVariableLength
        ? unknownVariableSentinel
        : value;
    },
  );
}

/** Limits the size of the expansion, because a long value may be referenced many times. */
const maxVariableLength = 500;
