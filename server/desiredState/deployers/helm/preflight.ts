/**
 * What Helm checks or discards before it applies any object of a release. Counterpart in Go: `prepareUpgrade` and
 * `performUpgrade`.
 */

import { readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import type { CommandEffect } from "../../../../shared/ownership/model/commandEffect.ts";
import { type AdvisedCommand, composeAdvice } from "../../../../shared/ownership/model/finding.ts";
import { composeCommandLine, getCommandContext } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { dropsValues, releaseBlocked, releaseTooLarge, removedApi } from "../../../checks/rules/public.ts";
import { startsWithKeys } from "../../render/public.ts";
import { isSameTrackingOwner } from "../deployer.ts";
import type { PreflightRequest } from "../preflight.ts";
import type { UnitRuleFinding } from "../unitRuleFinding.ts";
import { checkInstalledCrds, findSkippedCrds } from "./chartCrds.ts";
import { findRefusedFlags } from "./refusedFlags.ts";
import { describeUnknownRollbackEffects, listRolledBackObjects } from "./rollback.ts";

export function runHelmPreflight(request: PreflightRequest): readonly UnitRuleFinding[] {
  return [
    findRefusedFlags,
    findWrongAction,
    findBlockedRelease,
    findRemovedApis,
    findOversizedRecord,
    findDroppedValues,
    findSkippedCrds,
    checkInstalledCrds,
  ].flatMap((check) => check(request));
}

/** Counterparts in Go: `Install.availableName`, and the first lookup of `prepareUpgrade`. */
function findWrongAction(request: PreflightRequest): readonly UnitRuleFinding[] {
  const { revisions, release, source } = request;
  const { requiredRelease } = request.upgradeFlags;
  // A simulated or saved cluster does not show whether the release exists where the command will run.
  if (requiredRelease === undefined || revisions === undefined || source?.from !== "cluster" || source.isSimulated)
    return [];
  const isUninstalled = revisions.at(-1)?.status === "uninstalled";
  // If the real command has a storage driver that we do not know of, only its objects show that a release exists.
  const hasObjects = request.listLiveObjects().some(({ live }) => {
    const owner = readReleaseAnnotations(live);
    return owner !== undefined && isSameTrackingOwner(owner, release);
  });
  const isMissing = isUninstalled || (revisions.length === 0 && (request.rendering.hasNamedDriver || !hasObjects));
  if (requiredRelease === "absent" ? revisions.length === 0 : !isMissing) return [];
  const state = isUninstalled
    ? "is uninstalled, and its history is kept"
    : isMissing
      ? "is not installed"
      : "exists already";
  return [
    {
      rule: releaseBlocked,
      verdict: "fails",
      operation: requiredRelease === "absent" ? "Install" : "Upgrade",
      detail: `the release ${state}, in namespace ${release.namespace}`,
      advice: "Use helm upgrade --install, or correct the name or the namespace",
    },
  ];
}

function findBlockedRelease(request: PreflightRequest): readonly UnitRuleFinding[] {
  const { revisions = [], release } = request;
  const lastRevision = revisions.at(-1);
  if (lastRevision === undefined) return [];
  const { number, status } = lastRevision;
  const deployedRevision = revisions.findLast((revision) => revision.status === "deployed");
  const block = (
    detail: string,
    advice: string,
    purpose: string,
    rollbackNumber: number,
  ): readonly UnitRuleFinding[] => {
    const objects = listRolledBackObjects(request, lastRevision, rollbackNumber);
    const effect = { kind: "rollBackRelease", objects, dataKinds: request.dataKinds } as const;
    const command = buildHelmCommand(request, purpose, effect, ["rollback", release.name, String(rollbackNumber)]);
    const fullAdvice = composeAdvice(advice, describeUnknownRollbackEffects(objects, number, rollbackNumber));
    return [{ rule: releaseBlocked, verdict: "fails", operation: "Upgrade", detail, ...fullAdvice, command }];
  };
  if (["pending-install", "pending-upgrade", "pending-rollback"].includes(status)) {
    // Without a deployed revision, roll back to the pending revision itself, which also clears the pending status. An
    // uninstall is not advised, since it would delete the release's PersistentVolumeClaims.
    const rollbackNumber = deployedRevision?.number ?? number;
    const advice = `If no Helm command is running, roll back to revision ${rollbackNumber}`;
    return block(
      `revision ${number} is still ${status} (another operation is in progress)`,
      advice,
      "roll back",
      rollbackNumber,
    );
  }
  if (deployedRevision !== undefined || (status !== "uninstalling" && status !== "unknown")) return [];
  const advice = `If no Helm command is running, finish the uninstall, or keep the release by rolling back to revision ${number}`;
  return block(
    `revision ${number} is ${status}, so the release has no deployed revision`,
    advice,
    "keep the release",
    number,
  );
}

/**
 * Reports the API versions in the last release that the cluster no longer serves. Also used for Flux, which embeds
 * Helm.
 */
export function findRemovedApis(request: PreflightRequest, storageNamespace?: string): readonly UnitRuleFinding[] {
  const { unservedObjects, release } = request;
  if (unservedObjects.length === 0) return [];
  const names = unservedObjects.map(({ apiVersion, kind }) => `${apiVersion} ${kind}`);
  const hasCustomKind = unservedObjects.some(
    ({ apiVersion }) => apiVersion.includes(".") && !apiVersion.includes(".k8s.io/"),
  );
  return [
    {
      rule: removedApi,
      verdict: "fails",
      operation: "Upgrade",
      detail: `the last release has ${formatList(names)}, which the cluster no longer serves`,
      ...(hasCustomKind
        ? {
            advice:
              "Serve that version for one more upgrade, or rewrite the stored release with helm mapkubeapis --mapfile",
          }
        : {
            advice: "Rewrite the stored release with the mapkubeapis plugin",
            command: buildHelmCommand(
              request,
              "rewrite the stored release",
              { kind: "rewriteStoredRelease" },
              ["mapkubeapis", release.name],
              storageNamespace,
            ),
          }),
    },
  ];
}

/** Reports a release that does not fit into Helm's release Secret. Also used for Flux, which embeds Helm. */
export function findOversizedRecord({ rendering: { oversizedRelease } }: PreflightRequest): readonly UnitRuleFinding[] {
  if (oversizedRelease === undefined) return [];
  const { bytes, isCertain, parts } = oversizedRelease;
  const formatSize = (size: number): string => `${Math.round(size / 1024)} KiB`;
  const largestParts = formatList(parts.map((part) => `${part.name} (${formatSize(part.bytes)})`));
  const isStrayFile = parts[0]?.isFile && !/^(?:templates|crds)\//.test(parts[0].name);
  return [
    {
      rule: releaseTooLarge,
      ...(isCertain ? { verdict: "fails" } : { verdict: "possiblyFails", severity: "warning" }),
      operation: "Upgrade",
      detail: `the release needs about ${formatSize(bytes)}, and Helm's Secret holds 1 MiB. Largest: ${largestParts}`,
      advice: isStrayFile
        ? "List the files that no template needs in .helmignore"
        : "Split the release, and list unused files in .helmignore",
    },
  ];
}

/** A stored value that the user has removed from the files is their own change, whose rows show what it does. */
function findDroppedValues({ rendering, listCommittedRenderings }: PreflightRequest): readonly UnitRuleFinding[] {
  const { keyPaths = [], storedAt } = rendering.droppedValues ?? {};
  // Older commits prove nothing, since the value may have moved to a flag before the last upgrade.
  const committed = storedAt === undefined || keyPaths.length === 0 ? [] : listCommittedRenderings(storedAt);
  const wasInFiles = (keys: readonly string[]): boolean =>
    committed.some(
      ({ droppedValues: earlier }) =>
        earlier?.storedAt === storedAt &&
        earlier?.changedKeyPaths.every((other) => !startsWithKeys(keys, other) && !startsWithKeys(other, keys)),
    );
  return [...groupBy(keyPaths, wasInFiles)].map(([isOwnRemoval, group]) => {
    const noun = pluralize(group.length, "value", "values");
    const pronoun = pluralize(group.length, "it", "them");
    const names = group.map((keys) => keys.join("."));
    const reason = isOwnRemoval ? `you removed ${pronoun} from your files` : "Helm keeps only the values that you pass";
    return {
      rule: dropsValues,
      ...(isOwnRemoval && { severity: "hint" }),
      verdict: "changes",
      operation: "Upgrade",
      detail: `drop the stored ${noun} ${formatList(names, 5)}: ${reason}`,
      advice: `To keep ${pronoun}, pass --reset-then-reuse-values or add ${pronoun} to your values. To confirm, pass --reset-values`,
    };
  });
}

function buildHelmCommand(
  { source, release }: PreflightRequest,
  purpose: string,
  effect: CommandEffect,
  args: readonly string[],
  namespace = release.namespace,
): AdvisedCommand | undefined {
  const { kubeconfig, context } = getCommandContext(source);
  const words = ["helm", ...args, `--namespace=${namespace}`];
  if (kubeconfig !== undefined) words.push(`--kubeconfig=${kubeconfig}`);
  if (context !== undefined) words.push(`--kube-context=${context}`);
  const line = composeCommandLine(words);
  return line === undefined || release.name.startsWith("-")
    ? undefined
    : { line, purpose, effect, lacksContext: context === undefined };
}
