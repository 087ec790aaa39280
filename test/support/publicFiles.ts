/**
 * The files of each server group that other groups may import, by folder. Before you add one, see whether a listed file can answer the
 * question. The front ends, `editor` and `cli`, have none.
 */
const namesByFolder: Readonly<Record<string, string>> = {
  "io/async": "backoff mapConcurrently orAborted semaphore",
  "io/caching": "graph lruCache",
  "io/cluster": "main ports",
  "io/cluster/config": "impersonation",
  "io/files": `configuredReleases deploymentInputs diskMemo files findFiles inputNames mounts processDigest projectConfig readPolicy
    readStream regularFile releaseSecret savedObjects temporaryFolder textEncoding writeAtomically`,
  "io/files/git": "changeBase git gitHistory gitUrls ignoredFiles partialCheckout repository revision",
  "io/files/index": `appliedFolders customKinds declarations gitOps indexedFile innerOverlays kustomization providedNames repositoryIndex
    unindexedPaths`,
  "io/files/programs": "findProgram findTool runProgram",
  "io/process": "exitHandlers safeStack",
  "io/remoteSources": "address archive fetcher localRevisions model policy resolver staleSources versionRanges",

  "checks/fixes": `cleanExport drawbacks dropField fix fixAll fixes flippingField keepHandEdit leaveField mergeItems simulate titles
    useLiveValue`,
  "checks/fixes/keepLive": "liveFields writeLiveValue",
  "checks/fixes/unowned": "candidates unownedFields",
  "checks/hovers": "hover hoverLines ownerNote",
  "checks/printers": `applierText diffDocuments explainWrite extractManifest fieldOwners foldFindings invisible liveObject markdown
    migration stateDiff verificationText`,
  "checks/rules": "check rule suppression",
  "checks/rules/advice": "charts controllers dataLoss force ignoreRule installOnly platforms secrets",
  "checks/rules/commands": "harm simulateCommand",
  "checks/rules/deployment": `applyFails buildFails deferredApply deployerOption helmRelease ignoredEdit invalidValues projectRefuses
    references releaseOwnership sameObjectTwice sharedObject staysOutOfSync undeployedFile unmatchedIgnoreRule unusedFile unusedValue`,
  "checks/rules/lists": "duplicateItem missingMergeKey replacesList",
  "checks/rules/ownership": "applyConflict controlledObject editedByHand takesOver unreadableOwners",
  "checks/rules/removals": "losesClaims recreatesObject reinstallsRelease removesField removesObject",
  "checks/rules/retirement": "planRetirement retirementText",
  "checks/rules/validity": `generateName immutableField invalidField namespaces nullValue podAdmission serverWarning textProblems unknownField unknownKind
    wrongType`,

  "repository/catalog": "builtObjects catalog fileRenderings innerUnits keptParents model renderings unitFinder units",
  "repository/deployers": `appliedState applySequence applyUnit deployedBy deployer destination fieldHandover globs helmMajor inventory
    locatedFields objectId otherUnit policy preflight registry sourceFolders tools unitGeneration unitRuleFinding unitRun unstartedUnit`,
  "repository/deployers/helm": "command discovery hooks",
  "repository/deployers/helmfile": "discovery",
  "repository/render": "locatedValues model refusals renderer typing",
  "repository/render/helm": "disablingValue hooks lookups release sharedRuns values",
  "repository/render/kustomize": "sharedOutputs",

  "unit/analysis": "analysis commandFixes fileFixes fileObjects locations",
  "unit/builds": "buildFailures builds chartCrds clusterEvidence fileUnits sourceHover sourceLocations unitFindings",
  "unit/liveState": "chartTargets dumps environment liveAnswers releases",
  "unit/openFiles": "documentCache openFile targets unfinished",
  "unit/plan": `dataLoss fate foldProblems fragment linkedObjects listedFindings openChanges otherCluster planBuild planFile preexisting
    redactSource redactValues runUnit scope sharedCreations skipping sourceTexts summary toPlan unitLinks verdicts viewIds`,
  "unit/queries": `context exportFix fixes leaveFields liveDocuments liveObjectText plans shownFindings unowned verifications writes
    writtenLinks`,
  "unit/session": "podPolicyReads session",
  "unit/types": "changedFiles findings links plan remedies session unowned",

  "commit/explain": "explainErrors",
  "commit/migrate": "commands plan retirements scripts",
  "commit/planner": "factory ownershipService predictionCache workspaces",
  "commit/selection": "shards",
  "commit/simulation": "unknownCluster",
};

export const publicFiles: ReadonlySet<string> = new Set(
  Object.entries(namesByFolder).flatMap(([folder, names]) => names.split(/\s+/).map((name) => `server/${folder}/${name}.ts`)),
);
