import { lastAppliedAnnotation, lastAppliedPath } from "../../shared/apply/lastApplied.ts";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { has } from "../../shared/fieldpath/set.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { holdsPlaceholder } from "../../shared/manifest/placeholders.ts";
import { partChanges } from "../../shared/ownership/changeText.ts";
import { droppedFields, isPartial } from "../../shared/ownership/droppedFields.ts";
import { applyCommand, fileTarget } from "../../shared/ownership/kubectlCommands.ts";
import { forcingOf, knownManager } from "../../shared/ownership/managers.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { outcomeOf } from "../../shared/ownership/outcome.ts";
import { isApplyOf } from "../../shared/ownership/owners.ts";
import { asUnrecorded, contestedAt, type FieldConflict, predict } from "../../shared/ownership/predict.ts";
import { currentObject, type LiveObject, type Snapshot } from "../../shared/ownership/snapshot.ts";
import { counted } from "../../shared/ownership/words.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix, Proposal, SavedFile } from "./fix.ts";
import { withField, withText } from "./titles.ts";

/**
 * Takes the field over the way its deployer does, under the deployer's own name: with another name the next ordinary apply would be refused.
 * kubectl's command is that apply once more with force, so it takes every conflict of the file, and is offered only where the saved file is all
 * that this name sends for its objects. Never against an autoscaler, which writes its field again. Of a saved live object nobody knows the
 * context: the user's own command needs just the flag.
 *
 * Where a release applied all of this under another name before, that name is what is missing, not force.
 */
export const force: Fix = {
  id: "force",
  codes: ["apply-conflict", "self-conflict", "first-apply"],
  offer({ snapshot, code, path, file, conflicting, preferredOnly }) {
    const { applier, object } = snapshot;
    if (preferredOnly) return [];
    // That nothing is recorded is said of the whole object.
    const conflict = code === "first-apply" ? predict(asUnrecorded(snapshot)).conflicts[0] : contestedAt(snapshot, path)?.conflict;
    const forcing = applier.decided ? forcingOf(applier.manager) : undefined;
    if (conflict === undefined || forcing === undefined || isAutoscaled(conflict)) return [];
    const affected = [snapshot, ...((["kubectl", "helm"].includes(forcing.by) && conflicting?.()) || [])];
    const succeeds = affected.every((one) => outcomeOf(withForce(one)).verdict !== "refused");
    const common = { keepsEdit: wasJustChanged(snapshot, conflict.path), afterCommand: () => withForce(snapshot) };
    if (forcing.by !== "kubectl") {
      const isFromKubectl = conflict.managers.every(({ manager }) => manager.startsWith("kubectl"));
      const skips = forcing.by === "helm" && object.kind === "CustomResourceDefinition" && isFromKubectl ? [skipCrds] : [];
      if (!succeeds) return skips;
      return [
        ...skips,
        { ...common, title: titles[forcing.by], copies: `${forcing.text}\n`, drops: predict(snapshot).conflicts.some(dropsItems) },
      ];
    }
    const saved = succeeds ? file?.() : undefined;
    const copied = saved && forcedApply(saved);
    if (saved === undefined || copied === undefined) return formerName(snapshot, conflict);
    const [noun, copies] = copied;
    const conflicts = conflictsOf(saved);
    const more = conflicts.length - 1;
    const drops = conflicts.some(dropsItems);
    const titled = (what: string): string =>
      `Copy ${noun} to force-apply ${what}${more === 0 ? "" : ` and ${counted(more, "more field")}`}`;
    return [...formerName(snapshot, conflict), { ...common, title: withField(conflict.path, titled), copies, drops }];
  },
};

const withForce = memoize((snapshot: Snapshot): Snapshot => {
  const { applier } = snapshot;
  return applier.decided ? { ...asUnrecorded(snapshot), applier: { ...applier, force: true } } : snapshot;
});

/** Whether the user has changed the value since the file was opened, or in an export of the current live object. */
function wasJustChanged({ object, kind, live, earlier }: Snapshot, path: FieldPath): boolean {
  const [version, liveVersion] = [object.value, currentObject(live)].map((value) => stringAt(value, "metadata", "resourceVersion"));
  if (version !== undefined && version === liveVersion) return true;
  const [opened = object.value] = earlier?.() ?? [];
  return !equalValues(valueAtPath(opened, path, kind.type) ?? null, valueAtPath(object.value, path, kind.type) ?? null);
}

/** kubectl's flag with the name under which all of the object was applied before, and would be again without this conflict. */
function formerName(snapshot: Snapshot, { path, managers }: FieldConflict): readonly Proposal[] {
  const { applier, live } = snapshot;
  const [owner] = managers;
  const isRelease = owner?.operation === "Apply" && knownManager(owner)?.kind === "release";
  if (!isRelease || managers.length > 1 || !applier.decided || live.state !== "live") return [];
  if (live.live.managedFields.some((entry) => isApplyOf(applier.manager, entry))) return [];
  const again: Snapshot = { ...snapshot, applier: { ...applier, manager: owner.manager } };
  if (contestedAt(again, path) !== undefined || !sendsAll(again)) return [];
  const title = withText(owner.manager, (name) => `Copy --field-manager=${name}, the name used before`);
  return [{ title, preferred: true, copies: `--field-manager=${owner.manager}\n`, afterCommand: () => again }];
}

function conflictsOf({ objects }: SavedFile): readonly FieldConflict[] {
  return objects.flatMap((snapshot) => predict(snapshot).conflicts);
}

/** The deployer's apply of the file once more, with force; undefined where it would do anything else than take the conflicts. */
function forcedApply(file: SavedFile): readonly [noun: "command" | "flag", copies: string] | undefined {
  const [first] = file.objects;
  if (first === undefined || !first.applier.decided) return undefined;
  const { manager } = first.applier;
  if (!file.objects.every((snapshot) => isWhole(snapshot, manager)) || conflictsOf(file).some(isAutoscaled)) return undefined;
  if (file.objects.every(({ live }) => "source" in live && live.source.from === "file")) return ["flag", "--force-conflicts\n"];
  const target = fileTarget(file.objects);
  const copies = target && applyCommand(target, { manager, force: true, source: file.source });
  return copies === undefined ? undefined : ["command", copies];
}

/** Whether the file is applied by kubectl under this name, and holds all that the name sends for the object. */
function isWhole(snapshot: Snapshot, manager: string): boolean {
  const { applier, live, object, duplicates } = snapshot;
  if (!applier.decided || applier.manager !== manager || applier.with !== "server-side" || duplicates !== undefined) return false;
  // What a chart was rendered to is applied by Helm.
  if (holdsPlaceholder(object) || stringAt(object.value, "metadata", "labels", "app.kubernetes.io/managed-by") === "Helm") return false;
  return sendsAll(snapshot) && !(live.state === "live" && migratesByItself(live.live));
}

/** Whether an apply would be taken but for conflicts, and removes nothing that the same name sent before. */
function sendsAll(snapshot: Snapshot): boolean {
  const isJudged = !["refused", "undecided"].includes(predict(snapshot).verdict);
  return isJudged && !isPartial(snapshot) && droppedFields(snapshot).removed.length === 0;
}

function isAutoscaled({ managers }: FieldConflict): boolean {
  return managers.some((owner) => knownManager(owner)?.kind === "autoscaler");
}

/** Whether items of a list, or keys of a map, would be gone that others put there and don't put back. */
function dropsItems({ live, sent, managers }: FieldConflict): boolean {
  const isKept = managers.every((owner) => knownManager(owner)?.returns === "yes");
  return !isKept && (partChanges(live, sent)?.lacks.length ?? 0) > 0;
}

/** For CustomResourceDefinitions of a chart that came by kubectl: Helm then leaves them alone. */
const skipCrds: Proposal = { title: "Copy Helm's flag to skip the chart's crds folder", copies: "--skip-crds\n", declares: true };

/** Of the ways that others than kubectl force. */
const titles = {
  helm: "Copy Helm's force flags (whole release)",
  pulumi: "Copy Pulumi's annotation to force this object",
  terraform: "Copy Terraform's option to force this object",
} as const;

/**
 * kubectl, applying server-side under whatever name, makes the records of client-side applies that name's own, and the apply then drops
 * what they held. Whoever has no record at all gets one that holds the annotation too.
 */
function migratesByItself({ object, managedFields }: LiveObject): boolean {
  if (stringAt(object, "metadata", "annotations", lastAppliedAnnotation) === undefined) return false;
  const owners = managedFields.filter((entry) => has(entry.fields, lastAppliedPath));
  return owners.length === 0 || owners.some(({ operation }) => operation === "Update");
}
