/** Prints the proposal to leave a field to its owner as the quick fix that removes it, and any emptied parent, from the manifest. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection } from "../../../shared/fieldpath/value.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/fields/injectedFields.ts";
import { findContestedField } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatShortValue } from "../../../shared/ownership/words.ts";
import { findDefaultOfLiveField } from "../../../shared/ownership/writes/defaults.ts";
import { findFlippingField } from "../resolutions/flippingField.ts";
import type { FixResolution, IdentifiedProposal } from "./fix.ts";
import { resolutionFixIds } from "./fix.ts";
import { toWrittenPath } from "./keepLive/writeLiveValue.ts";
import {
  dropsLastingEdit,
  findResetPrevention,
  getInitialReplicas,
  keepsLiveValue,
  keepsWritingField,
  listSameFields,
  withoutManifestFields,
} from "./leaveField.ts";
import { droppedEditRemark, fitFieldIntoTitle } from "./titles.ts";

/**
 * The live object keeps the field, but the file must still create the same object on an empty cluster. The fix is therefore preferred only
 * for fields that are injected on every cluster and, on explicit request, for autoscaled replicas.
 */
export function printRemoval(resolution: FixResolution): readonly IdentifiedProposal[] {
  const { dispute, proposal, isRecommended } = resolution;
  const { snapshot, field } = dispute;
  const { path, managers } = field;
  if (proposal.liveChange !== undefined) return printRemovalAfterCommand(resolution);
  const removal = { id: resolutionFixIds.removeField, link: "Remove from file", fieldRemovals: [{ path: toWrittenPath(snapshot, path) }] };
  if (findContestedField(snapshot, path) === undefined && findFlippingField(snapshot, path) !== undefined) {
    const title = composeFlippingFieldTitle(snapshot, path);
    return [{ ...removal, title, link: title }];
  }
  const isSetOnEveryCluster = isFilledByClusterIfOmitted(snapshot, path, managers);
  const initialReplicas = isSetOnEveryCluster ? undefined : getInitialReplicas(snapshot, field);
  // Only an autoscaler is known to repair the reset at once.
  if (proposal.resetsOnce && initialReplicas === undefined && !isSetOnEveryCluster) return [];
  const composeTitle = (name: string): string => `Remove ${name} from the file`;
  if (dropsLastingEdit(snapshot, field)) {
    const title = fitFieldIntoTitle(path, (name) => composeTitle(name) + droppedEditRemark);
    return [{ ...removal, title, shortTitle: `Remove it${droppedEditRemark}` }];
  }
  const remarks = describeRemovalResult(resolution);
  if (initialReplicas !== undefined) remarks.push(`${initialReplicas} ${proposal.resetsOnce ? "at first" : "in a new cluster"}`);
  return [
    {
      ...removal,
      title: fitFieldIntoTitle(path, composeTitle, remarks),
      shortTitle: fitFieldIntoTitle(path, composeTitle),
      remarks,
      preferred: isRecommended && (isSetOnEveryCluster || (initialReplicas !== undefined && !proposal.resetsOnce)),
      isSkippedOnSave: initialReplicas !== undefined,
    },
  ];
}

/** The file holds the field at the moment, so the next apply may reset it until the other manager writes again. The title says so. */
function composeFlippingFieldTitle(snapshot: Snapshot, path: FieldPath): string {
  const defaultValue = findDefaultOfLiveField(snapshot, path);
  const reset = typeof defaultValue === "string" ? "resets it" : `resets it to ${formatShortValue(defaultValue.value, 12)}`;
  const remark = keepsLiveValue(withoutManifestFields(snapshot, [path]), path) ? "" : ` (${reset} at first)`;
  return fitFieldIntoTitle(path, (name) => `Leave ${name} to its owner${remark}`);
}

/** Never preferred: "Fix all" and saving would make the edit without the command, and the next apply would reset the field. */
function printRemovalAfterCommand({ dispute: { snapshot, code, field, habit } }: FixResolution): readonly IdentifiedProposal[] {
  const { path } = field;
  const paths = keepsWritingField(snapshot, field) ? listSameFields(snapshot, field) : [path];
  const prevention = habit === "hand" ? undefined : findResetPrevention(snapshot, ...paths);
  if (prevention === undefined) return [];
  const composeTitle = (name: string): string => `Remove ${paths.length > 1 ? `each ${name}` : name} and copy the command to run first`;
  return [
    {
      id: resolutionFixIds.removeField,
      title: fitFieldIntoTitle(paths.length > 1 ? path.slice(-1) : path, composeTitle),
      fieldRemovals: paths.map((removedPath) => ({ path: removedPath })),
      resolves: paths.map((resolvedPath) => ({ snapshot, code, path: resolvedPath })),
      copies: prevention.command.line,
      afterCommand: () => withoutManifestFields(prevention.snapshot, paths),
    },
  ];
}

/** A remark for the title, such as "5 stays". If every apply forces the field, the live value may not be the other manager's. */
function describeRemovalResult({ dispute: { kind, field }, proposal }: FixResolution): string[] {
  const { live } = field;
  if (kind === "overwrite") return ["others decide"];
  if (live === undefined || proposal.resetsOnce) return [];
  return isCollection(live) || String(live).length > 12 ? ["stays in this cluster"] : [`${formatShortValue(live)} stays`];
}
