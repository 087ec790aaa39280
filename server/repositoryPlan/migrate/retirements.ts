/**
 * Plans the retirement of former deployers for many objects: what it does to each, its commands, and those that undo
 * it. Nothing is run.
 */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import { isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import type { PatchCommand } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { getManagerRole } from "../../../shared/ownership/owners/roles.ts";
import { buildPatchCommand, toPatchCommand } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { describeUnknownApplier } from "../../../shared/ownership/wording/words.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { createPredictionHider, type Hidden } from "../../applyPlan/masking/public.ts";
import type { Consequence } from "../../checks/rules/public.ts";
import {
  allManagers,
  describeRetirement,
  findCommandHarm,
  isAnonymous,
  isRetirable,
  isStillWriting,
  planRetirement,
  previewRetirement,
  type RetirementPreview,
} from "../../checks/rules/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

/** What a retirement does to one object. Holds no live object, since there may be thousands. */
export interface RetiredObject {
  readonly file: string;
  readonly object: ObjectKey;
  /** The field managers that are retired. */
  readonly managers: readonly string[];
  /** The preview, as sentences. */
  readonly summary: readonly string[];
  /**
   * The fields that pass to the current deployer, those that are then deleted or reset, and those that stay with the
   * old manager.
   */
  readonly passed: readonly string[];
  readonly removed: readonly string[];
  readonly withheld: readonly string[];
  /**
   * What the command changes, and then what the next apply changes. Each part has its most serious consequence first.
   */
  readonly consequences: readonly RetirementConsequence[];
  /** The fields on which the next apply still conflicts. */
  readonly conflicts: readonly string[];
  readonly preview?: RetirementPreview;
  /** Why there is no command, although something is left to retire. */
  readonly problem?: string;
  /** The command with its patch inline. Absent if that is too long for a command line. */
  readonly command?: string;
  readonly patch?: PatchCommand;
}

interface RetirementConsequence extends Pick<Consequence, "category" | "text"> {
  readonly cause: "command" | "apply";
  readonly path: string;
}

/** Undefined if the object has no entry of that manager which can be retired. */
export function planObjectRetirement(
  file: string,
  snapshot: Snapshot,
  managerName: string,
  masking?: Masking,
): Hidden<RetiredObject> | undefined {
  const retired = toRetiredObject(file, snapshot, managerName, masking);
  // The preview is redacted by its fields. This also covers the other sentences, such as the problem.
  return retired && createPredictionHider(snapshot, masking).redact(retired);
}

function toRetiredObject(
  file: string,
  givenSnapshot: Snapshot,
  managerName: string,
  masking: Masking | undefined,
): RetiredObject | undefined {
  const snapshot = withDeployerRole(givenSnapshot, managerName);
  const { applier, live } = snapshot;
  if (live.state !== "live") return undefined;
  const { apiVersion, kind, namespace, name = "" } = snapshot.object;
  const namedEntries = live.live.managedFields.filter(
    (entry) => entry.subresource === "" && isNamed(entry, managerName),
  );
  const withoutCommand = (entries: readonly ManagedFieldsEntry[], problem: string): RetiredObject => ({
    file,
    object: { apiVersion, kind, namespace, name },
    managers: listManagerNames(entries),
    summary: [],
    passed: [],
    removed: [],
    withheld: [],
    consequences: [],
    conflicts: [],
    problem: toSanitizedLine(problem),
  });
  if (live.live.problems.length > 0)
    return withoutCommand([], `its managedFields cannot be read (${live.live.problems[0]})`);
  if (!applier.decided)
    return namedEntries.length === 0 || applier.isExempt
      ? undefined
      : withoutCommand(namedEntries, `${describeUnknownApplier(applier)}. Name it with --field-manager`);
  // The plan for a manager that is named says why it cannot be retired.
  const entries = namedEntries.filter(
    (entry) => isRetirable(snapshot, entry) || (managerName !== allManagers && isStillWriting(snapshot, entry)),
  );
  if (entries.length === 0) {
    const isTakenForApplier =
      managerName !== allManagers &&
      !isDeployerDeclared(applier) &&
      namedEntries.some(({ manager }) => manager === applier.manager);
    return isTakenForApplier
      ? withoutCommand(
          namedEntries,
          `"${applier.manager}" still seems to apply it. Name the new manager with --field-manager`,
        )
      : undefined;
  }
  const retirement = planRetirement(snapshot, entries);
  const { step, withheld, obstacle } = retirement;
  if (step === undefined && withheld.length === 0 && obstacle === undefined) return undefined;
  const { redact, hideConsequence, mayWrite } = createPredictionHider(snapshot, masking);
  const { immediate, ofNextApply, ...sentences } = previewRetirement(snapshot, retirement);
  const removedPaths = (step?.removed ?? []).map(({ path }) => path);
  const preview = {
    ...redact(sentences, removedPaths),
    immediate: immediate.map(hideConsequence),
    ofNextApply: ofNextApply.map(hideConsequence),
  };
  const planned: RetiredObject = {
    file,
    object: { apiVersion, kind, namespace, name },
    managers: listManagerNames(entries),
    summary: redact(describeRetirement(snapshot, retirement), removedPaths).map(toSanitizedLine),
    passed: (step?.passedPaths ?? []).map((path) => printPath(path)),
    removed: removedPaths.map((path) => printPath(path)),
    withheld: withheld.map(({ path }) => printPath(path)),
    consequences: [
      ...preview.immediate.map(toConsequenceOf("command")),
      ...preview.ofNextApply.map(toConsequenceOf("apply")),
    ],
    conflicts: (step?.conflictPaths ?? []).map((path) => printPath(path)),
    preview,
  };
  if (step === undefined) return { ...planned, ...(obstacle !== undefined && { problem: obstacle }) };
  const harm = findCommandHarm({ kind: "jsonPatch", operations: step.operations }, snapshot);
  if (harm !== undefined) return withoutCommand(entries, `removing that manager would ${harm}`);
  const patch = toPatchCommand(step.target, step.operations, step.undoOperations);
  if (patch === undefined) return withoutCommand(entries, "its name is not safe on a command line");
  if (!mayWrite(patch)) return withoutCommand(entries, "its patch would hold a hidden value");
  const line = buildPatchCommand(step.target, "remove the old manager", step.operations)?.line;
  return { ...planned, ...(line !== undefined && { command: line }), patch };
}

function toConsequenceOf(cause: RetirementConsequence["cause"]): (consequence: Consequence) => RetirementConsequence {
  return ({ category, path, text }) => ({ cause, category, path: printPath(path), text: toSanitizedLine(text) });
}

/**
 * Treats the manager that the user named as a deployer, even if its entry has little in common with the file. A manager
 * that counts as a controller or as a manual edit first needs the deployer role in `.field-ownership.yaml`.
 */
function withDeployerRole(snapshot: Snapshot, managerName: string): Snapshot {
  const { live, names } = snapshot;
  if (managerName === allManagers || live.state !== "live") return snapshot;
  const namedEntries = live.live.managedFields.filter(
    (entry) =>
      isNamed(entry, managerName) &&
      ["deployer", "unknown"].includes(getManagerRole(snapshot, entry)) &&
      !isAnonymous(snapshot, entry),
  );
  const roles = Object.fromEntries(namedEntries.map(({ manager }) => [manager, "deployer" as const]));
  return { ...snapshot, names: { ...names, roles: { ...names.roles, ...roles } } };
}

/** A tool's name, such as "flux" or "argocd", matches all of that tool's field managers. */
function isNamed(entry: ManagedFieldsEntry, managerName: string): boolean {
  const normalize = (name: string): string => name.toLowerCase().replace(/[ -]/g, "");
  const toolName = getManagerDisplayName(entry, { aliases: {} }).replace(/^kubectl (?:apply|create)$/, "kubectl");
  return managerName === allManagers || entry.manager === managerName || normalize(toolName) === normalize(managerName);
}

function listManagerNames(entries: readonly ManagedFieldsEntry[]): readonly string[] {
  return [...new Set(entries.map(({ manager }) => manager))];
}
