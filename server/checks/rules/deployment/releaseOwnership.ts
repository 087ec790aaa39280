import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import {
  hookAnnotation,
  managedByLabel,
  readHookEvents,
  readReleaseAnnotations,
} from "../../../../shared/manifest/helmMetadata.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { type AdviceText, composeAdvice, warn } from "../../../../shared/ownership/model/finding.ts";
import { isReleaseMissing } from "../../../../shared/ownership/model/releaseState.ts";
import type { LiveObject, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  findHelmOwnershipMismatches,
  type HelmReleaseMetadataEntry,
} from "../../../../shared/ownership/owners/releaseOwnership.ts";
import { classifyManager } from "../../../../shared/ownership/owners/roles.ts";
import {
  composeKubectlCommand,
  formatResourceArgument,
  type KubectlObjectTarget,
  toAdvisedCommand,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { getShellSyntax } from "../../../../shared/util/shellQuoting.ts";
import type { Rule } from "../rule.ts";

/**
 * The chart adds an object that exists already and does not belong to this release. Helm stops with "invalid ownership
 * metadata" before it applies anything. An object belongs to a release if it has the label
 * `app.kubernetes.io/managed-by: Helm` and the annotations `meta.helm.sh/release-name` and
 * `meta.helm.sh/release-namespace`. Flux skips this check unless `disableTakeOwnership` is set.
 *
 * Helm checks only objects that are new to the release. An object that has lost this metadata, for example to an
 * operator that replaced it, is upgraded as usual. If that seems to have happened and the last release was not read,
 * the object counts as not checked. If the cluster has no Secret of the release, the apply is an install, which checks
 * every object. If Helm keeps the release elsewhere (`HELM_DRIVER`), pass `--released FILE`.
 *
 * A hook never gets the metadata, so this error also follows when a chart turns a hook into an ordinary object.
 *
 * What to do: adopt the object with the finding's command, or pass `--take-ownership` to Helm (3.17 or newer) and to
 * the check. If another release has the object, rename it in one of them. To move it instead, annotate it with
 * `helm.sh/resource-policy: keep` and remove it from the other release first, which would delete it otherwise.
 *
 * If Argo CD or Flux applied the object, there is no release, and no command is offered. Check the repository with its
 * Application or Kustomization instead of the chart.
 *
 * If you pipe `helm template` into kubectl, there is no release: pipe it into `check -- kubectl apply -f -` too.
 */
export const releaseOwnership: Rule = {
  code: "release-ownership",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live, policy, object } = snapshot;
    const errors = findHelmOwnershipMismatches(snapshot);
    if (errors.length === 0 || !("live" in live)) return;
    const otherRelease = errors.some(({ section }) => section === "annotations")
      ? readReleaseAnnotations(live.live.object)
      : undefined;
    const wasHook = readHookEvents(live.live.object) !== undefined && readHookEvents(object.value) === undefined;
    const ownershipText =
      otherRelease === undefined
        ? describeMissingMembership(snapshot, errors, wasHook)
        : `belongs to release ${otherRelease.name} in namespace ${otherRelease.namespace}`;
    // A client-side upgrade would leave the hook annotation on the adopted object.
    const edits: MetadataEdit[] = [...errors];
    if (wasHook) edits.push({ section: "annotations", key: hookAnnotation, value: null });
    const line = buildReleaseAdoptionCommand(
      { ...live, namespace: stringAt(live.live.object, "metadata", "namespace") },
      edits,
    );
    const adoptionAdvice = `${policy?.advice?.takeOwnership}, or adopt it by setting Helm's label and annotations`;
    const finding = {
      path: fieldPath("kind"),
      verdict: "fails",
      detail: `${object.kind} ${object.name} ${ownershipText} (invalid ownership metadata)`,
    } as const;
    const patch = edits.reduce<Value>(
      (root, { section, key, value }) => withValueAtKeyPath(root, ["metadata", section, key], value),
      new Map(),
    );
    const command = toAdvisedCommand(live.source, "adopt it into this release", line, { kind: "mergePatch", patch });
    const moveAdvice = composeAdvice(
      "Rename it",
      warn(
        `To move it here instead, first upgrade release ${otherRelease?.name} with "helm.sh/resource-policy: keep" on the object, then without the object, or that release will delete it`,
      ),
    );
    const reconcilerAdvice = otherRelease === undefined ? adviseOnReconciler(snapshot, live.live) : undefined;
    report({
      ...finding,
      // While a reconciler deploys the object, adopting it would give it two deployers.
      ...(reconcilerAdvice ?? { command, ...composeAdvice(otherRelease && moveAdvice, adoptionAdvice) }),
    });
  },
};

function describeMissingMembership(
  snapshot: Snapshot,
  mismatches: readonly HelmReleaseMetadataEntry[],
  wasHook: boolean,
): string {
  const release = `release ${snapshot.policy?.release?.name}`;
  if (wasHook) return `was created as a hook, and so is not part of ${release}`;
  if (mismatches.some(({ section }) => section === "annotations")) return `exists and is not part of ${release}`;
  const reason = isReleaseMissing(snapshot) ? `${release} is not installed` : `is new to ${release}`;
  return `exists without the label ${managedByLabel}: Helm, and ${reason}`;
}

/** Undefined unless Argo CD, Flux or their like has applied the object. */
function adviseOnReconciler(snapshot: Snapshot, { managedFields }: LiveObject): AdviceText | undefined {
  const reconcilers = managedFields.filter((entry) => {
    const { role, kind } = classifyManager(snapshot, entry);
    return role === "deployer" && kind === "deployer";
  });
  if (reconcilers.length === 0) return undefined;
  const name = formatOwnerNames(snapshot, reconcilers);
  return composeAdvice(
    warn(`${name} applied it, without a Helm release`),
    `If ${name} still deploys it, check the repository instead of the chart: kubectl ownership check -f . -R`,
    `To move it to Helm, first have ${name} let go of it without pruning`,
    snapshot.policy?.advice?.takeOwnership,
  );
}

/** A label or annotation to set on the live object. A null value removes it. */
type MetadataEdit = Omit<HelmReleaseMetadataEntry, "value"> & { readonly value: string | null };

/**
 * Builds the kubectl commands that add the release's labels and annotations; undefined if a name is unsafe on a command
 * line.
 */
function buildReleaseAdoptionCommand(
  target: KubectlObjectTarget,
  entries: readonly MetadataEdit[],
): string | undefined {
  const commands: (string | undefined)[] = [];
  for (const [section, verb] of Object.entries({ labels: "label", annotations: "annotate" })) {
    const pairs = entries
      .filter((entry) => entry.section === section)
      .map(({ key, value }) => (value === null ? `${key}-` : `${key}=${value}`));
    if (pairs.length > 0)
      commands.push(composeKubectlCommand(target, [verb, "--overwrite", formatResourceArgument(target), ...pairs]));
  }
  return commands.every((command) => command !== undefined) ? getShellSyntax().joinSteps(commands) : undefined;
}
