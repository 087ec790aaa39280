/** The sections of the index of rules. A rule that is not listed here appears under "Other". */
export const ruleCodesByTopic: Readonly<Record<string, readonly string[]>> = {
  "Conflicts and overwritten changes": [
    ...["apply-conflict", "self-conflict", "takes-over", "replaces-list", "edited-by-hand", "contested-field", "image-rollback"],
    ...["controlled-object", "injected-placeholder", "shared-field", "over-claimed"],
  ],
  "Deletions and leftovers": [
    "removes-object",
    "recreates-object",
    "reinstalls-release",
    "loses-claims",
    "removes-field",
    "keeps-field",
    "left-behind",
    "write-only-field",
    "being-deleted",
  ],
  "What the API server refuses": [
    ...["invalid-field", "immutable-field", "excluded-field", "unknown-field", "wrong-type", "unknown-kind", "namespace-missing"],
    ...["namespace-terminating", "namespace-mismatch", "namespace-required", "stale-resource-version", "unreadable-owners", "apply-fails"],
  ],
  "Helm, kustomize, Flux and Argo CD": [
    ...[
      "build-fails",
      "unused-file",
      "deferred-apply",
      "invalid-values",
      "random-value",
      "release-ownership",
      "unpatched-field",
      "unset-variable",
      "ignored-field",
      "ignored-edit",
      "project-refuses",
      "deployer-option",
      "stays-out-of-sync",
    ],
    ...["release-blocked", "removed-api", "drops-values", "skipped-crds", "existing-hook", "shared-object", "same-object-twice"],
  ],
  Lists: ["duplicate-item", "missing-merge-key", "partial-key", "lost-item", "moved-item", "reorders-list"],
  "Apply methods": [
    "who-applies",
    "first-apply",
    "annotation-too-large",
    "unreadable-last-applied",
    "secret-in-annotation",
    "generate-name",
  ],
  CustomResourceDefinitions: ["crd-ownership-change", "crd-list-type"],
  "YAML and values": [
    ...["yaml-problem", "yaml-duplicate-key", "yaml-1.1-value", "text-after-document-end", "null-value", "spelling", "server-set-field"],
    "status-ignored",
  ],
};
