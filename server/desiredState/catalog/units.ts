/** Constructors of apply units. Unit IDs are created only here, so that a unit has the same ID however it was found. */

import path from "node:path";
import {
  type ApplyDeclaration,
  formatKindAndName,
  limitExceededCode,
  type ReadRefusal,
  type UnindexedPath,
} from "../../io/files/public.ts";
import {
  type ApplyUnit,
  getRepositoryRelativeName,
  locateFileStart,
  type NotCheckedReason,
  type ReleaseRequest,
  type UnitSource,
} from "../deployers/applyUnit.ts";
import { findChartFile } from "../deployers/helm/discovery.ts";
import { findDestination } from "../deployers/registry.ts";

/** The unit of `kubectl apply -k FOLDER`. */
export function createKustomizationUnit(folder: string, repositoryRoots: readonly string[]): ApplyUnit {
  const name = getRepositoryRelativeName(folder, repositoryRoots);
  const declaredAt = locateFileStart(path.join(folder, "kustomization.yaml"));
  return { id: `kustomize:${name}`, name, tool: "kubectl", source: { kind: "kustomization", folder }, declaredAt };
}

/** Creates an unavailable unit for a values file in a chart that none of the chart's known releases uses. */
export function createUnusedValuesUnit(file: string, repositoryRoots: readonly string[]): ApplyUnit {
  return createUnavailableUnit("helm", "helm", file, repositoryRoots, {
    cause: "unknown-applier",
    reason: "no known release of its chart takes this values file",
    nextStep: { text: "Check it with --helm and --values, or name its release in .field-ownership.yaml", flag: "helm" },
  });
}

/** Creates the unit for a path at which the index stopped at its size limit. */
export function createUnindexedUnit(
  { path: target, code }: UnindexedPath,
  repositoryRoots: readonly string[],
): ApplyUnit {
  const [problem, nextStep] = explainUnindexed(code);
  const reason = `${problem}, so overlays, releases and Applications may be missing`;
  const cause = code === limitExceededCode || code === "EFBIG" ? "too-large" : "invalid-input";
  return createUnavailableUnit("unindexed", "kubectl", target, repositoryRoots, { cause, reason, nextStep });
}

/** Creates the unit for a file that was found in a folder and may not be read. */
export function createRefusedFileUnit(
  file: string,
  { message, nextStep }: ReadRefusal,
  repositoryRoots: readonly string[],
): ApplyUnit {
  return createUnavailableUnit("refused", "kubectl", file, repositoryRoots, {
    cause: "unsupported",
    reason: message,
    nextStep,
  });
}

function explainUnindexed(code: string): readonly [problem: string, nextStep: string] {
  if (code === limitExceededCode)
    return ["the repository is too large to index", "Name the overlay with -k, or check a sparse checkout"];
  if (code === "EFBIG") return ["this file is too large to index", "Split it, or name the overlay with -k"];
  return [`it cannot be read (${code})`, "Make it readable, or name the overlay with -k"];
}

function createUnavailableUnit(
  idPrefix: string,
  tool: ApplyUnit["tool"],
  target: string,
  repositoryRoots: readonly string[],
  explanation: NotCheckedReason,
): ApplyUnit {
  const name = getRepositoryRelativeName(target, repositoryRoots);
  return {
    id: `${idPrefix}:${name}`,
    name,
    tool,
    source: { kind: "unavailable", ...explanation },
    declaredAt: locateFileStart(target),
  };
}

/**
 * Creates the unit for a declaration. `parent` is the unit that renders the declaring object. If other units render
 * that object too (`isShared`), the new unit's ID includes the parent's ID.
 */
export function createDeclaredUnit(
  declaration: ApplyDeclaration,
  repositoryRoots: readonly string[],
  parent?: ApplyUnit,
  isShared = false,
): ApplyUnit {
  const { tool, file, objectKey, variant } = declaration;
  const id = [tool, getRepositoryRelativeName(file, repositoryRoots), objectKey, variant].filter(Boolean).join(":");
  return withDeclaration(
    { id: parent && isShared ? `${id}@${parent.id}` : id, ...(parent && { parent }) },
    declaration,
  );
}

export function withDeclaration(
  { id, parent, place }: Pick<ApplyUnit, "id" | "parent" | "place">,
  declaration: ApplyDeclaration,
): ApplyUnit {
  const { tool, name, file, range, deployer } = declaration;
  return {
    id,
    name,
    ...(place !== undefined && { place }),
    tool,
    source: toUnitSource(declaration),
    declaredAt: { file, range },
    declaration,
    ...(deployer && {
      deployer: parent && id.endsWith(`@${parent.id}`) ? { ...deployer, isBuiltRepeatedly: true } : deployer,
    }),
    ...(parent && { parent }),
  };
}

/** Whether two declarations, as written or as rendered, come from the same object in the same file. */
export function isSameDeclaration(a: ApplyDeclaration, b: ApplyDeclaration): boolean {
  return a.file === b.file && a.objectKey === b.objectKey && a.variant === b.variant;
}

/**
 * Whether `built`, from the rendering of the unit of `own`, is that unit's own deployer object with the same sources.
 * `own` was then applied only once, to bootstrap the cluster.
 */
export function redeclaresItself(own: ApplyDeclaration, built: ApplyDeclaration): boolean {
  const [first, second] = [own.deployer, built.deployer];
  if (first === undefined || second === undefined || first.generatedBy || second.generatedBy) return false;
  return (
    formatKindAndName(first.value) === formatKindAndName(second.value) &&
    (first.namespace ?? second.namespace) === (second.namespace ?? first.namespace) &&
    findDestination(first.value) === undefined &&
    JSON.stringify(own.sources) === JSON.stringify(built.sources)
  );
}

function toUnitSource({ name, sources, renderBlocker }: ApplyDeclaration): UnitSource {
  if (renderBlocker !== undefined) return { kind: "unavailable", ...renderBlocker };
  const chartSource = sources.find(({ readMode }) => readMode === "chart");
  if (chartSource !== undefined)
    return {
      kind: "chart",
      release: { chart: chartSource.folder ?? "", name, values: chartSource.inputs, flags: [], namespace: undefined },
    };
  const folder = sources.find((source) => source.folder !== undefined)?.folder;
  return folder === undefined ? { kind: "remote" } : { kind: "kustomization", folder };
}

/**
 * Converts a release to a unit source without its inline values. Sessions compare units as serialized text, and inline
 * values are syntax trees that a YAML alias makes cyclic.
 */
export function toChartSource(release: ReleaseRequest): UnitSource {
  return {
    kind: "chart",
    release: {
      ...release,
      values: release.values.filter((valuesSource) => typeof valuesSource === "string" || !("part" in valuesSource)),
    },
  };
}

/** The path by which `.field-ownership.yaml` configures the unit. */
export function getUnitEntryFile({ source, declaredAt }: ApplyUnit): string {
  if (source.kind === "kustomization") return path.join(source.folder, "kustomization.yaml");
  return source.kind === "chart" && path.isAbsolute(source.release.chart)
    ? findChartFile(source.release.chart)
    : declaredAt.file;
}

export function uniqueById(units: readonly ApplyUnit[]): readonly ApplyUnit[] {
  return [...new Map(units.map((unit) => [unit.id, unit])).values()];
}
