/** Finds the question about how an open file is deployed, and keeps what was read for it. */

import path from "node:path";
import type { ClusterHelmRelease, PastedCommandResponse } from "../../../shared/messages.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { UnitBuild } from "../../applyPlan/builds/public.ts";
import type { OpenFile } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import { getDisplayName, isChartRole, isWithin, projectConfigName, toSlashes } from "../../io/files/public.ts";
import { type ProposedDeployment, resolveDeployment } from "./deployments.ts";
import { toReleaseEntry } from "./entries.ts";
import { askAboutManifests, toManifestEntry } from "./manifestQuestions.ts";
import type { SetupQuestion, SetupScope } from "./model.ts";
import { askForOverlay } from "./overlayQuestions.ts";
import {
  askForDeployer,
  askForRelease,
  askForValues,
  completeRelease,
  isDeployedByHelmInstead,
  listReleaseChoices,
  type Sourced,
  usesFile,
} from "./releaseQuestions.ts";
import { createReleaseRecords } from "./releaseRecords.ts";
import { findScriptKind } from "./scripts/fileNames.ts";
import { findDeployCommands, readPastedCommands } from "./scripts/findCommands.ts";
import { askForInstalledRelease, hasOnlyUnreadableReleases } from "./unreadableReleases.ts";

export interface SetupQuestions {
  ask(file: OpenFile): Promise<SetupQuestion | undefined>;
  listReleases(file: OpenFile): Promise<readonly ClusterHelmRelease[]>;
  readPastedCommand(file: OpenFile, text: string): Promise<PastedCommandResponse>;
  /** Call when a script, or a file that one names, may have changed. */
  forgetCommands(): void;
  forgetCluster(): void;
}

export function createSetupQuestions(context: QueryContext): SetupQuestions {
  const { builds, sources } = context;
  const deploymentsByRoot = new Map<string, Promise<readonly Sourced<ProposedDeployment>[]>>();
  const records = createReleaseRecords(context);

  function toScope(file: OpenFile): SetupScope | undefined {
    const { path: filePath } = file;
    if (filePath === undefined) return undefined;
    const root = sources.files.getWorkspaceScope().repositoryRoots.find((folder) => isWithin(filePath, folder));
    const rules = sources.files.getRules(filePath);
    if (root === undefined || rules?.error !== undefined) return undefined;
    return {
      context,
      file,
      path: filePath,
      root,
      records,
      configFile: rules?.file ?? path.join(root, projectConfigName),
    };
  }

  async function listDeployments<Kind extends ProposedDeployment["kind"]>(
    { root }: SetupScope,
    kind: Kind,
  ): Promise<readonly Sourced<Extract<ProposedDeployment, { kind: Kind }>>[]> {
    const deployments = await getOrCompute(deploymentsByRoot, root, () => findDeployments(root));
    return deployments.filter(
      (sourced): sourced is Sourced<Extract<ProposedDeployment, { kind: Kind }>> => sourced.deployment.kind === kind,
    );
  }

  async function askAboutRelease(scope: SetupScope, build: UnitBuild): Promise<SetupQuestion | undefined> {
    if (isDeployedByHelmInstead(scope, build))
      return askForDeployer(scope, await listDeployments(scope, "release"), build);
    if (!build.release?.isOnlyInCluster) return undefined;
    const question = await askForValues(scope, await listDeployments(scope, "release"), build);
    return question && { ...question, keepsVerdict: true };
  }

  return {
    async ask(file) {
      const scope = toScope(file);
      if (scope === undefined) return undefined;
      const overlayQuestion = await askForOverlay(scope);
      if (overlayQuestion !== undefined) return overlayQuestion;
      const build = builds.getBuild(file);
      if (build?.release !== undefined) return askAboutRelease(scope, build);
      if (build === undefined && mayBelongToRelease(scope))
        return askForRelease(scope, await listDeployments(scope, "release"));
      if (hasOnlyUnreadableReleases(context, file)) {
        const question = await askForInstalledRelease(scope, await listDeployments(scope, "release"));
        return question && { ...question, keepsVerdict: true };
      }
      if (build?.deployer !== undefined) return undefined;
      return askAboutManifests(scope, build, () => listDeployments(scope, "manifests"));
    },
    async listReleases(file) {
      const scope = toScope(file);
      return scope === undefined ? [] : listReleaseChoices(scope, await listDeployments(scope, "release"));
    },
    async readPastedCommand(file, text) {
      const scope = toScope(file);
      if (scope === undefined)
        return { problem: `this file is outside the workspace, or ${projectConfigName} is broken` };
      const found = readPastedCommands(text, scope.path, scope.root).at(-1);
      if (found === undefined) return { problem: "it is no helm upgrade, helm install or kubectl apply" };
      const deployment = await resolveDeployment(found, scope.root);
      if (deployment.kind === "unusable") return { problem: deployment.problem };
      const notThisFile = { problem: "it does not deploy this file" };
      if (deployment.kind === "manifests")
        return toManifestEntry(scope, builds.getBuild(file), deployment) ?? notThisFile;
      if (!usesFile(deployment, scope.path)) return notThisFile;
      const known = completeRelease(deployment, await records.list(scope, ({ name }) => name === deployment.release));
      if (known === undefined) return { problem: "replace its variables with their values" };
      return toReleaseEntry(scope, known) ?? { problem: `its files are not below ${projectConfigName}` };
    },
    forgetCommands() {
      deploymentsByRoot.clear();
    },
    forgetCluster() {
      sources.options.sharedNamespaceSearches?.clear();
      records.clear();
    },
  };
}

/** A values file can have any name, so every file without Kubernetes objects may be one. */
function mayBelongToRelease({ context: { builds, sources }, file, path: filePath }: SetupScope): boolean {
  if (builds.isBuildSource(file) || findScriptKind(filePath) !== undefined) return false;
  // The first rendering of a release that was just chosen may take seconds.
  if (sources.files.listConfiguredReleases(filePath).length > 0) return false;
  const hasNoObjects = (): boolean => file.parts.every((part) => sources.documentCache.summary(part).kind === "other");
  return isChartRole(file.role) || (file.role.kind === "manifest" && hasNoObjects());
}

async function findDeployments(root: string): Promise<readonly Sourced<ProposedDeployment>[]> {
  const deployments: Sourced<ProposedDeployment>[] = [];
  for (const found of await findDeployCommands(root)) {
    const deployment = await resolveDeployment(found, root);
    const source = toSlashes(getDisplayName(found.file ?? root, [root]));
    const isFromDocs = findScriptKind(found.file ?? "") === "markdown";
    const { problems, namespace } = found.command;
    const isUncertain = found.isConditional || problems.length > 0 || namespace?.isUnknown === true;
    if (deployment.kind !== "unusable")
      deployments.push({ deployment, source: shortenSource(source), isFromDocs, isUncertain });
  }
  return deployments;
}

const maxSourceLength = 30;

/** A long path would push the lens's answer out of the window. */
function shortenSource(source: string): string {
  return source.length > maxSourceLength ? path.posix.basename(source) : source;
}
