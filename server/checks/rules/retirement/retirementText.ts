/**
 * Words a retirement: as the advice and command of a finding, and as the preview that the editor and `migrate --retire`
 * show.
 */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import type { Advice, AdvisedCommand, GuidePage } from "../../../../shared/ownership/model/finding.ts";
import type { RetirableUnit, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isBookkeepingField, isDeployerMetadata } from "../../../../shared/ownership/owners/deployers.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { describeRemovals, type RemovedField } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { buildPatchCommand, composeCommandLine } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { capitalize, formatCount, formatList, pluralize, truncate } from "../../../../shared/util/text.ts";
import { isChartCrdInstaller } from "../advice/chartCrds.ts";
import { nameGuide } from "../advice/guides.ts";
import type { Consequence } from "../consequences/consequences.ts";
import type { Retirement, RetirementStep } from "./planRetirement.ts";

/**
 * Names a former deployer. If it is the same tool as the current one, as with Flux's kustomize-controller and
 * helm-controller, uses the field manager's name to tell them apart.
 */
export function nameFormerDeployer({ names, policy }: Snapshot, owner: ManagedFieldsEntry): string {
  const name = getManagerDisplayName(owner, names);
  return name === policy?.tool ? owner.manager : name;
}

/**
 * Names the other deployers of a retirement. Undefined if all its entries are the applier's own old entries or
 * anonymous.
 */
function nameRetiredDeployers(snapshot: Snapshot, retirement: Retirement): string | undefined {
  const names = listRetiredDeployers(snapshot, retirement);
  return names.length === 0 ? undefined : formatList(names);
}

function listRetiredDeployers(snapshot: Snapshot, { entries }: Retirement): readonly string[] {
  const names = entries.flatMap((entry) =>
    getManagerRole(snapshot, entry) === "deployer" ? nameFormerDeployer(snapshot, entry) : [],
  );
  return [...new Set(names)];
}

/**
 * The advice and command for a finding that old managedFields entries cause. Undefined if the retirement has no step.
 */
export function adviseRetirement(snapshot: Snapshot, retirement: Retirement): Advice | undefined {
  const { step } = retirement;
  if (step === undefined) return undefined;
  const deployerNames = nameRetiredDeployers(snapshot, retirement);
  // Leave the old deployer's tracking labels out of the advice, since every retirement removes them. The preview still
  // lists them.
  const removals = describeRemovals(
    snapshot,
    step.removed.filter(({ path }) => !isTrackingField(snapshot, path)),
    "s",
  );
  const deployerCount = listRetiredDeployers(snapshot, retirement).length;
  const handOver =
    deployerCount === 0
      ? "merge the old entry into the current one"
      : `take over ${pluralize(deployerCount, "its", "their")} fields`;
  const restartsPods = step.immediate.some(({ category }) => category === "restart");
  const action =
    step.method === "remove"
      ? `remove ${formatFieldPaths(step.removed)} from the live object${restartsPods ? ", which restarts the pods" : ""}`
      : `${handOver}${removals.length === 0 ? "" : `: the next apply then ${formatList(removals)}`}`;
  const activeUnits = listOtherUnits(snapshot, retirement).filter(({ presence }) => presence !== "unknown");
  const sentences: string[] = [];
  if (deployerNames === undefined) sentences.push(capitalize(action));
  else if (activeUnits.length === 0)
    sentences.push(`If ${deployerNames} no longer ${pluralize(deployerCount, "deploys", "deploy")} this, ${action}`);
  else sentences.push(...activeUnits.map(describeFirstStep), `Then ${action}`);
  const command = getCommandBuilder(snapshot)(retirement);
  if (command === undefined) sentences.push("kubectl ownership migrate --retire writes the script for that");
  return { advice: sentences.join(". "), guide: activeUnits.length > 0 ? firstStepGuide : undefined, command };
}

function isTrackingField({ object }: Snapshot, path: RemovedField["path"]): boolean {
  return isDeployerMetadata(path) || (object.kind !== "Secret" && isBookkeepingField(path));
}

/**
 * Builds a retirement's patch command. Memoized, so that all conflicts with one managedFields entry share one command
 * object, which is then simulated only once.
 */
const getCommandBuilder = memoize((snapshot: Snapshot) =>
  memoize((retirement: Retirement): AdvisedCommand | undefined => {
    const { step } = retirement;
    const command =
      step &&
      buildPatchCommand(step.target, describePurpose(snapshot, retirement, step), step.operations, step.undoOperations);
    if (command === undefined) return undefined;
    const preview = previewRetirement(snapshot, retirement);
    const { firstSteps, handOver } = preview;
    const fixedPreview = [...firstSteps];
    if (handOver !== undefined) fixedPreview.push(handOver);
    fixedPreview.push(...describeWithheldFields(retirement));
    return {
      ...command,
      prerequisites: firstSteps,
      preview: describePreview(retirement, preview),
      fixedPreview,
      previewLine: composeRetireCommand(retirement.entries),
    };
  }),
);

/** The value of `--retire` that selects every former deployer. */
export const allManagers = "all";

/**
 * The `migrate --retire` command for these entries, without its inputs. It selects `all` if they have several managers,
 * or if the name is unsafe on a command line.
 */
export function composeRetireCommand(entries: readonly Pick<ManagedFieldsEntry, "manager">[]): string {
  const [manager = allManagers, otherManager] = new Set(entries.map((entry) => entry.manager));
  const isNameUsable = otherManager === undefined && /^[^-`][^`]*$/.test(manager);
  return `kubectl ownership migrate --retire ${(isNameUsable ? composeCommandLine([manager]) : undefined) ?? allManagers}`;
}

function describePurpose(snapshot: Snapshot, retirement: Retirement, { method }: RetirementStep): string {
  const deployerNames = nameRetiredDeployers(snapshot, retirement);
  if (method === "remove") return "remove these fields from the cluster";
  return deployerNames === undefined ? "merge the old entry" : `take over from ${truncate(deployerNames, 28)}`;
}

/**
 * The preview of one object's retirement. The parts are separate, so that a report on several objects can print a part
 * that they share only once.
 */
export interface RetirementPreview {
  /** What must be done before the command. */
  readonly firstSteps: readonly string[];
  /** Such as `12 fields pass from "helm" to "ci"`. */
  readonly handOver: string | undefined;
  readonly immediate: readonly Consequence[];
  readonly ofNextApply: readonly Consequence[];
  /** Sentences about the fields that stay with the old manager, and about what still blocks the next apply. */
  readonly caveats: readonly string[];
}

export function previewRetirement(snapshot: Snapshot, retirement: Retirement): RetirementPreview {
  const { step } = retirement;
  const { applier } = snapshot;
  const managerNames = formatManagerNames(retirement);
  const passedCount = step?.passedPaths.length ?? 0;
  const conflicts = (step?.conflictPaths ?? []).map((path) => ({ path }));
  const caveats = describeWithheldFields(retirement);
  if (conflicts.length > 0)
    caveats.push(
      `The next apply still conflicts on ${formatFieldPaths(conflicts)}, and changes nothing until that is resolved`,
    );
  if (step !== undefined && step.ofNextApply === undefined) caveats.push("What the next apply changes is not known");
  return {
    firstSteps: listOtherUnits(snapshot, retirement).map(describeFirstStep),
    handOver:
      passedCount > 0 && applier.decided
        ? `${formatCount(passedCount, "field")} ${pluralize(passedCount, "passes", "pass")} from ${managerNames} to "${applier.manager}"`
        : undefined,
    immediate: step?.immediate ?? [],
    ofNextApply: step?.ofNextApply ?? [],
    caveats,
  };
}

function formatManagerNames({ entries }: Retirement): string {
  return formatList([...new Set(entries.map(({ manager }) => `"${manager}"`))]);
}

/** Says which fields stay with the old manager, and what harm taking them would do. */
function describeWithheldFields(retirement: Retirement): string[] {
  const managerNames = formatManagerNames(retirement);
  return [...groupBy(retirement.withheld, ({ harm }) => harm)].map(
    ([harm, fields]) =>
      `${formatFieldPaths(fields)} ${pluralize(fields.length, "stays", "stay")} with ${managerNames}: taking ${pluralize(fields.length, "it", "them")} would ${harm}`,
  );
}

/**
 * Words a retirement's preview as sentences: the steps to take first, the fields that change their owner, the values
 * that change (most severe first), and the caveats.
 */
export function describeRetirement(snapshot: Snapshot, retirement: Retirement): readonly string[] {
  return describePreview(retirement, previewRetirement(snapshot, retirement));
}

function describePreview(retirement: Retirement, preview: RetirementPreview): readonly string[] {
  const { firstSteps, handOver, immediate, ofNextApply, caveats } = preview;
  const changes = [
    ...describeConsequences("The command", immediate),
    ...describeConsequences("The next apply then", ofNextApply),
  ];
  const changesNothing = changes.length === 0 && retirement.step?.ofNextApply !== undefined;
  const sentences = [...firstSteps];
  if (handOver !== undefined) sentences.push(handOver);
  if (changesNothing) sentences.push("No value changes");
  return [...sentences, ...changes, ...caveats];
}

function describeConsequences(subject: string, consequences: readonly Consequence[]): readonly string[] {
  const bookkeeping = consequences.filter(({ category }) => category === "bookkeeping");
  const verb = bookkeeping.every(({ change }) => change?.after === undefined) ? "deletes" : "changes";
  const sentences = consequences
    .filter(({ category }) => category !== "bookkeeping")
    .map(({ text }) => `${subject} ${text}`);
  if (bookkeeping.length > 0) sentences.push(`${subject} ${verb} ${formatFieldPaths(bookkeeping, 12)}`);
  return sentences;
}

/**
 * Lists the former deployers' units that may still deploy the object. Terraform and Pulumi are always listed, because
 * their state is outside the cluster and cannot be checked.
 */
function listOtherUnits(snapshot: Snapshot, { entries }: Retirement): readonly RetirableUnit[] {
  const managers = entries.filter(
    (entry) => getManagerRole(snapshot, entry) === "deployer" && !isChartCrdInstaller(snapshot, entry),
  );
  const knownUnits = (snapshot.otherUnits ?? []).filter((unit) =>
    managers.some(({ manager }) => unit.managers.includes(manager)),
  );
  const statefulTools = [...new Set(managers.map((entry) => getManagerDisplayName(entry, { aliases: {} })))].flatMap(
    (tool) => {
      return toolsWithState.includes(tool)
        ? { name: `${tool}'s state`, managers: [], presence: "unknown" as const }
        : [];
    },
  );
  return [...knownUnits, ...statefulTools];
}

const toolsWithState: readonly string[] = ["Terraform", "Pulumi"];

const firstStepGuide: GuidePage = "move-between-tools";

function describeFirstStep({ name, presence }: RetirableUnit): string {
  const condition = {
    lists: `${capitalize(name)} still lists this object. First`,
    exists: `${capitalize(name)} is still installed. If it lists this object, first`,
    unknown: `If ${name} still lists this object, first`,
  }[presence];
  return `${condition} make it let go without deleting the object: do not uninstall or prune it. ${nameGuide(firstStepGuide)}`;
}
