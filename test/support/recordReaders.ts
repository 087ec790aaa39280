/** The files beside `findBase` and `readToolRecord` that may touch the history or the last-applied annotation. None asks for the base. */

/** They use the history only as a cache key. */
export const historyCaches: readonly string[] = [
  "server/checks/resolutions/dispute.ts",
  "server/applyPlan/analysis/fileFixes.ts",
  "server/applyPlan/openFiles/contentStore.ts",
  "shared/ownership/prediction/history/memoizeByHistory.ts",
];

export const annotationReadersByReason: Readonly<Record<string, readonly string[]>> = {
  "parses it for the others": ["shared/ownership/owners/owners.ts"],
  "does with it what the real tool does, whoever wrote it": [
    "shared/ownership/consequences/comparison/compareAsDeployer.ts",
    "shared/ownership/consequences/migration.ts",
    "shared/ownership/prediction/clientSideApply.ts",
    "shared/ownership/refusals/validation/stateRefusals.ts",
  ],
  "edits it, or warns of what it exposes": [
    "server/checks/resolutions/leaveField.ts",
    "server/checks/rules/advice/lastApplied.ts",
    "server/checks/rules/ownership/lastAppliedAnnotation.ts",
  ],
  "asks what its owner sends, which need not be the file's deployer": [
    "server/checks/rules/advice/secrets.ts",
    "server/checks/rules/deployment/sharedObject.ts",
    "server/cli/audit/significantFields.ts",
    "shared/ownership/prediction/fields/leftovers.ts",
    "shared/ownership/prediction/kubectlMigration.ts",
  ],
  "works before the deployer is known": [
    "server/checks/fixes/unowned/usersContent.ts",
    "server/applyPlan/analysis/literalTexts.ts",
    "server/applyPlan/builds/clusterEvidence.ts",
    "shared/ownership/owners/appliers/applierEvidence.ts",
  ],
};
