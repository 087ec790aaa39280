/** Constructors of apply units. They alone make ids, so that a unit has the same id however it was found. */
import path from "node:path";
import { stringAt } from "../../shared/fieldpath/value.ts";
import type { ApplyUnit, SourceLocation, UnitSource } from "../deployers/applyUnit.ts";
import { nameWithin, toSlashes } from "../files/findFiles.ts";
import type { GitOpsObject } from "../files/gitOps.ts";
import type { ChartRelease } from "../files/projectConfig.ts";

/** The unit of `kubectl apply -k FOLDER`. */
export function createKustomizationUnit(folder: string, repositoryRoots: readonly string[]): ApplyUnit {
  const name = relativeName(folder, repositoryRoots);
  const declaredAt = startOf(path.join(folder, "kustomization.yaml"));
  return { id: `kustomize:${name}`, name, tool: "kubectl", source: { kind: "kustomization", folder }, declaredAt };
}

/** The unit of `helm upgrade --install`. */
export function createReleaseUnit(release: ChartRelease, repositoryRoots: readonly string[]): ApplyUnit {
  const source: UnitSource = { kind: "chart", release };
  if (release.by !== undefined) return createDeployedUnit(release.by, source, repositoryRoots);
  const id = `helm:${release.name}:${[release.chart, ...release.values].map((file) => relativeName(file, repositoryRoots)).join(",")}`;
  return { id, name: release.name, tool: "helm", source, declaredAt: startOf(path.join(release.chart, "Chart.yaml")) };
}

export function createDeployedUnit(deployer: GitOpsObject, source: UnitSource, repositoryRoots: readonly string[]): ApplyUnit {
  const { tool, name, file, folder, value } = deployer;
  const id = [tool, stringAt(value, "kind"), name, relativeName(file, repositoryRoots), folder && relativeName(folder, repositoryRoots)];
  return { id: id.join(":"), name, tool, source, declaredAt: startOf(file), deployer };
}

export function relativeName(file: string, repositoryRoots: readonly string[]): string {
  return toSlashes(nameWithin(file, repositoryRoots)) || ".";
}

export function startOf(file: string): SourceLocation {
  return { file, range: { start: 0, end: 0 } };
}
