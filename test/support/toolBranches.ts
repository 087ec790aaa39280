/**
 * The code outside server/desiredState/deployers that may depend on a particular tool, by reason. architecture.test.ts
 * fails for any other file that does, and for an entry that no longer does. Before adding one, try `ToolProfile`,
 * `Deployer` or `ApplyPolicy`.
 */
export const toolBranchesByReason: Readonly<Record<string, readonly string[]>> = {
  "A field manager's name is data in the cluster, whichever tool applies the unit.": [
    "server/checks/resolutions/undoneRestart.ts",
    "server/checks/rules/removals/leftBehind.ts",
    "server/editor/setup/releaseQuestions.ts",
    "shared/ownership/owners/deployers.ts",
    "shared/ownership/prediction/otherHolders.ts",
    "shared/ownership/prediction/fields/leftovers.ts",
    "shared/ownership/prediction/kubectlMigration.ts",
    "shared/ownership/owners/managerTable.ts",
    "shared/ownership/owners/managers.ts",
    "shared/ownership/owners/origin/platformOrigins.ts",
    "shared/ownership/consequences/migration.ts",
  ],
  "Advice or a printed command quotes a tool's own option.": [
    "server/checks/fixes/forcedApply.ts",
    "server/checks/rules/advice/tool.ts",
    "server/io/files/index/undeployedFiles.ts",
    "server/checks/fixes/skipCrds.ts",
  ],
  "Each program has its own rules for the flags of a deploy command.": [
    "shared/deployCommand/flagValues.ts",
    "shared/deployCommand/helpFlags.ts",
  ],
  "A temporary file is recognized by the name that its tool gives it.": ["server/editor/kubectlEdit/editFiles.ts"],
  "A program is run with its own arguments.": [
    "server/desiredState/render/kustomize/runKustomize.ts",
    "server/desiredState/render/runIsolated.ts",
  ],
  "File names and version ranges are needed in server/io, which lies below the deployers.": [
    "server/io/files/inputNames.ts",
    "server/io/remoteSources/fetchGit.ts",
    "server/io/remoteSources/gitTags.ts",
  ],
  "The user's setting of the apply method can mean the helm command.": ["server/applyPlan/analysis/hooks.ts"],
  "Helm applies only charts, so a neighbour that it applies says nothing about a plain file.": [
    "server/applyPlan/analysis/neighbours.ts",
  ],
  "Helm's release Secrets have one format, whichever tool embeds Helm.": [
    "server/applyPlan/liveState/releases.ts",
    "shared/manifest/helmMetadata.ts",
  ],
  "A tool's custom resource is the object that is checked, whichever tool applies it.": [
    "server/checks/rules/deployment/references.ts",
    "server/checks/rules/validity/nullValue.ts",
    "server/repositoryPlan/ordering/brokenReferences.ts",
    "server/repositoryPlan/ordering/commitView.ts",
    "server/repositoryPlan/ordering/referenceFindings.ts",
    "server/applyPlan/plan/unitLinks.ts",
    "shared/ownership/consequences/comparison/settling.ts",
    "shared/ownership/prediction/generatorTemplates.ts",
    "shared/ownership/refusals/references.ts",
  ],
};
