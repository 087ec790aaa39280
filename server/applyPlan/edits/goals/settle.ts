/**
 * Fixes a field that stays OutOfSync by editing the deployer's own object, such as the Argo CD Application, so that the
 * deployer diffs server-side or ignores the field. Invariant: an edit is returned only if it removes the difference and
 * the unit still renders the same objects.
 */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import {
  findUnsettledField,
  type UnsettledField,
} from "../../../../shared/ownership/consequences/comparison/settling.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { addRemarkToTitle, fitFieldIntoTitle, fitTextIntoTitle } from "../../../checks/resolutions/public.ts";
import { findDryRunOption, hasPendingEdit } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { findDeployer, resolveApplyPolicy } from "../../../desiredState/deployers/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import type { CandidateTexts } from "../candidate.ts";
import { changesOnly } from "../compareRenderings.ts";
import type { Goal, SearchScope } from "../goal.ts";
import { renderWithEdits } from "../goal.ts";
import { searchEdit } from "../search.ts";
import { addToController, setInController } from "../strategies/controllerEdits.ts";
import { toTargetObject } from "../strategies/targets.ts";

export interface ControllerFix {
  readonly id: "server-side-diff" | "ignore-difference";
  readonly title: string;
  /** The whole new text of each edited file, and the texts that the edit was made in. */
  readonly texts: CandidateTexts;
  readonly textsBefore: CandidateTexts;
}

/**
 * Lists the edits of the deployer's own object that stop `field` from staying OutOfSync. `earlierTexts` holds the files
 * as earlier edits left them, and each fix is made on top of those texts.
 */
export async function listControllerFixes(
  knownUnit: RenderedUnit,
  snapshot: Snapshot,
  field: UnsettledField,
  earlierTexts: CandidateTexts,
): Promise<readonly ControllerFix[]> {
  if (findDeployer({ controller: knownUnit.deployer })?.listSettlingEdits === undefined) return [];
  const scope: SearchScope = { knownUnit, earlierTexts, snapshots: [], policy: "quickFix" };
  const unit = await renderWithEdits(scope, "objects");
  // An Application that manages itself differs by the edit that is tried.
  const isDeployer = ({ edited }: { readonly edited: Value }): boolean =>
    stringAt(edited, "kind") === stringAt(unit.deployer?.value, "kind");
  const goal: Goal = {
    unit,
    introduce: () => "the edit that ends the difference would also",
    isReached: ({ edited, diff }) => changesOnly(diff, isDeployer) && endsDifference(snapshot, field, edited),
    isIntended: isDeployer,
    isExact: () => true,
  };
  const fixes: ControllerFix[] = [];
  for (const { candidates, ...fix } of listProposals(unit, snapshot, field)) {
    const found = await searchEdit(
      scope,
      goal,
      candidates.slice(0, maxTrials).map((texts) => ({ texts })),
    );
    if (!("refusals" in found)) fixes.push({ ...fix, texts: found.texts, textsBefore: found.textsBefore });
  }
  return fixes;
}

const maxTrials = 4;

type ControllerFixProposal = Pick<ControllerFix, "id" | "title"> & { readonly candidates: readonly CandidateTexts[] };

function listProposals(
  unit: RenderedUnit,
  snapshot: Snapshot,
  { path, cause, differences }: UnsettledField,
): readonly ControllerFixProposal[] {
  const { deployer: controller } = unit;
  const deployer = findDeployer({ controller });
  const rendered = findSameObject(unit, snapshot.object.value) ?? { value: snapshot.object.value, sources: new Map() };
  const object = toTargetObject(unit, rendered, snapshot);
  const fields = (cause === "rewritten" ? [{ path }] : differences).map((difference) =>
    findKeys(snapshot, difference.path),
  );
  const [keys] = fields;
  if (controller === undefined || keys === undefined || !fields.every((fieldKeys) => fieldKeys !== undefined))
    return [];
  if (deployer?.listSettlingEdits === undefined) return [];
  const { dryRun, hide } = deployer.listSettlingEdits(controller.value, object, fields);
  // If another field manager keeps rewriting the field, hiding it from the diff is not enough: a sync that starts for
  // any other reason would still reset the value. Such a field must be handed over to that manager.
  const handover = hasPendingEdit(snapshot, path)
    ? undefined
    : deployer.handOverField?.(controller.value, { ...object, keys });
  const ignore = cause === "rewritten" ? handover?.ignore : hide;
  const dryRunOption = cause === "rewritten" ? undefined : findDryRunOption(snapshot);
  const isGenerated = unit.unit.deployer?.generatedBy !== undefined;
  const target = isGenerated ? "all of the set" : `the ${deployer?.kind}`;
  const ruleOwner = stringAt(unit.unit.deployer?.generatedBy, "kind") ?? deployer.kind;
  const ignoreTitle = fitFieldIntoTitle(
    path,
    (name) => `Ignore ${cause === "defaulted" ? "defaults of " : ""}${name} in the ${ruleOwner}`,
  );
  const noEdit = { instruction: "", texts: new Map() };
  return [
    {
      id: "server-side-diff",
      title: fitTextIntoTitle(target, (text) => `Turn on ${dryRunOption} for ${text}`),
      candidates: dryRun === undefined || dryRunOption === undefined ? [] : setInController(unit, dryRun),
    },
    {
      id: "ignore-difference",
      title: cause === "mutated" || cause === "kept" ? addRemarkToTitle([ignoreTitle], "hides edits") : ignoreTitle,
      candidates: (ignore === undefined ? [] : addToController(unit, noEdit, "", ignore)).flatMap(({ texts }) =>
        texts.size > 0 ? [texts] : [],
      ),
    },
  ];
}

/**
 * Returns the key path of a field in the manifest. The field itself may be missing, as long as the manifest has its
 * parent map.
 */
function findKeys({ object, kind }: Snapshot, path: FieldPath): KeyPath | undefined {
  const parentKeys = toKeyPath(object.value, path.slice(0, -1), kind.type);
  const lastElement = path.at(-1);
  return lastElement?.kind === "field" && parentKeys !== undefined
    ? [...parentKeys, lastElement.name]
    : toKeyPath(object.value, path, kind.type);
}

function endsDifference(snapshot: Snapshot, { path }: UnsettledField, { deployer }: RenderedUnit): boolean {
  const { applier, object, live, policy } = snapshot;
  const editedPolicy = resolveApplyPolicy(applier, {
    controller: deployer,
    manifest: object.value,
    live: "live" in live ? live.live : undefined,
  });
  if (
    policy?.comparison === undefined ||
    editedPolicy?.comparison === undefined ||
    editedPolicy.comparison.unmodelled !== undefined
  )
    return false;
  const comparison = { ...editedPolicy.comparison, reportedState: policy.comparison.reportedState };
  return (
    findUnsettledField({ ...snapshot, policy: { ...policy, ignore: editedPolicy.ignore, comparison } }, path) ===
    undefined
  );
}
