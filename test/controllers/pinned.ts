/**
 * Scenarios that each run without `--seed` plays before the random ones, so that CI and the recordings cover each kind
 * of decision.
 */
export const pinnedSteps: Readonly<Record<string, readonly string[]>> = {
  helm3: [
    "pending-revision,bump-image",
    "removed-api-in-release,bump-image",
    "hook-becomes-object",
    "definition-becomes-template",
    "drop-short-names,read-release",
    "add-kind-with-definition",
    "claim-kept,remove-claim",
    "autoscaled,drop-replicas,read-release",
    "job,bump-image",
  ],
  helm4: [
    "autoscaled,bump-image",
    "force-conflicts,bump-image",
    "add-field-with-definition",
    "hook,rename-claim",
    "lookup-guard",
    "take-ownership",
    "installed-by-helm3,env-added-by-hand,bump-image",
    "failed-revision,remove-definition",
  ],
  "kustomize-controller": [
    "force,shrink-claim",
    "force,invalid-label",
    "port-edited-by-hand,nothing",
    "misspell-field",
    "omit-namespace,remove-claim",
    "add-field-with-definition",
    "apps-suspended,remove-claim",
    "extras-after-apps,move-claim",
    "remove-unit,claim",
    "remove-namespace",
    "no-prune,remove-claim",
    "claim-not-pruned,remove-claim",
    "claim-labelled-not-pruned,remove-claim",
    "claim-unreconciled-by-hand,remove-claim",
    "claim-relabelled-by-hand,remove-claim",
    "rename-role",
    "merge-deployment,env-added-by-hand,config-created-once,config-patched,job-forced,bump-job,replicas-ignored,autoscaled,change-port",
    "extras-after-apps,port-edited-by-hand,move-application",
    "move-claim-to-component,files-before-spec",
    "move-claim-to-component,spec-before-files",
  ],
  "helm-controller": [
    "claim,move-release",
    "claim,rename-chart",
    "claim,release-becomes-manifests",
    "forget-chart-version,remove-claim",
    "repeat-key",
    "add-field-with-definition",
    "drift-detection,image-set-by-hand,nothing",
    "release-suspended,bump-image",
    "claim,manifests-become-release",
    "client-side,force-upgrade,env-added-by-hand,bump-image",
    "drift-detection,claim-grown-by-hand,nothing",
    "drift-detection,port-edited-by-hand,nothing",
    "port-edited-by-hand,manifests-become-release",
    "forget-chart-version,bump-image",
    "forget-chart-version,repeat-key",
    "apps-suspended,port-edited-by-hand,bump-image",
    "claim,remove-unit",
  ],
  "argo-cd": [
    "move-folder-without-claim,sync-hook",
    "server-side,adopt-from-kubectl",
    "server-side,migrates-creator,add-existing-object",
    "remove-confirmed-claim",
    "edit-ignored-field",
    "self-heal,keep-password",
    "claim,pin-earlier-tag",
    "self-heal,resized-by-operator,bump-image",
    "resized-by-operator,bump-image",
    "kustomize,no-prune,edit-generated-config",
    "rename-application",
    "server-side-diff-off,force-claim",
    "chart,hook-becomes-object",
    "app-of-apps,no-prune,edit-readme",
    "claim,extras,set-loses-go-template",
    "server-side-diff,port-edited-by-hand,remove-claim",
    "object-becomes-hook",
    "claim-only-labelled,edit-readme",
    "server-side,force-claim",
  ],
};

const renamesSwitch = "rename-switch,set-renamed-value,drop-value";

/**
 * Commits that change a spec and its files, in both orders, and the commits that we advise instead. They follow the
 * random ones, by seed.
 */
export const pinnedRaces: Readonly<Record<string, Readonly<Record<number, string>>>> = {
  "kustomize-controller": {
    70000: "done:second-source,move-claim-from-component,spec-before-files",
  },
  "helm-controller": {
    70000: "default-on,drop-value,spec-before-files",
    70001: "default-on,drop-value,files-before-spec",
    70002: `${renamesSwitch},files-before-spec`,
    70003: `${renamesSwitch},spec-before-files`,
    70004: "default-on",
    70005: "done:default-on,drop-value",
  },
  "argo-cd": {
    70000: `done:values-in-child,${renamesSwitch},files-before-spec`,
    70001: `done:values-in-child,${renamesSwitch},spec-before-files`,
  },
};
