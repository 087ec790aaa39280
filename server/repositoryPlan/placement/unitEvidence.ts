/**
 * Reads what a cluster has of a unit. The cluster runs the files as they were before the change under review, so those
 * are compared with it: otherwise an edit would make the cluster's own overlay look like another environment's.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { UnitEvidence } from "../../applyPlan/builds/public.ts";
import { isForOtherCluster } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { isNoFileError, openRevision, type Revision, readTextFile, toMountPath } from "../../io/files/public.ts";
import { type Planner, planSelectedUnit } from "../planner/planSelection.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";

/** The earlier text of each changed file; undefined for a new file. */
export type FormerTexts = ReadonlyMap<string, string | undefined>;

export interface EvidenceReading extends UnitEvidence {
  /** Reads the same evidence with the files as they were before the change. */
  readBeforeChange(): Promise<UnitEvidence>;
}

export async function readEvidence(
  planner: Planner,
  selection: UnitSelection,
  loadFormerTexts: () => Promise<FormerTexts>,
): Promise<EvidenceReading> {
  // While the user types, the unit's own plan has just analyzed the same objects.
  const { plan } = await planSelectedUnit(planner, selection, { ...probeOptions, borrowsSession: selection.isWhole });
  const evidence = toEvidence(plan);
  const files = plan.texts.files;
  let formerEvidence: Promise<UnitEvidence> | undefined;

  async function readFormerEvidence(): Promise<UnitEvidence> {
    const formerTexts = await loadFormerTexts();
    if (!files.some((file) => formerTexts.get(file) !== undefined)) return evidence;
    const open = selectExistingTexts(formerTexts);
    const inputs = selection.inputs.map((input) => ({ ...input, text: open.get(input.path ?? "") ?? input.text }));
    const formerPlanner: Planner = {
      ...planner,
      render: (unit, context) => planner.catalog.render(unit, { ...context, open }),
    };
    const planFormerTexts = async (): Promise<UnitEvidence> =>
      toEvidence((await planSelectedUnit(formerPlanner, { ...selection, inputs }, probeOptions)).plan);
    // If the former texts replace every changed file, no edit bears on the result, and the editor keeps it.
    const isOfBaseAlone = [...formerTexts.keys()].every((file) => open.has(file) && files.includes(file));
    const { id, declaration, deployer } = selection.unit;
    const request = [
      "evidence",
      id,
      declaration?.value,
      deployer?.value,
      selection.isWhole,
      inputs.map(({ name }) => name),
    ];
    const kept = isOfBaseAlone ? planner.keptSessions : undefined;
    const former = await (kept?.getOrComputeForBase(request, planFormerTexts) ?? planFormerTexts());
    return former.objects.length > 0 ? former : evidence;
  }
  return { ...evidence, readBeforeChange: () => (formerEvidence ??= readFormerEvidence()) };
}

const probeOptions = { snapshots: true, objectFindings: false } as const;

/** Memoized, because renders that get the same map share their parents' renderings. */
const selectExistingTexts = memoize(
  (texts: FormerTexts) =>
    new Map([...texts].flatMap(([file, text]) => (text === undefined ? [] : [[file, text] as const]))),
);

export function toEvidence(plan: Plan): UnitEvidence {
  return {
    deployer: plan.unit.deployer,
    isOtherCluster: isForOtherCluster(plan),
    isUpToDate: plan.objects.every(({ action }) => action === "unchanged"),
    objects: plan.objects.flatMap(({ snapshot }) =>
      snapshot ? { value: snapshot.object.value, live: snapshot.live } : [],
    ),
  };
}

/** Whether the change under review adds the unit. */
export function isNewUnit({ declaredAt, deployer }: ApplyUnit, formerTexts: FormerTexts): boolean {
  const formerText = formerTexts.get(declaredAt.file);
  if (formerText === undefined) return formerTexts.has(declaredAt.file);
  return deployer !== undefined && deployer.generatedBy === undefined && !formerText.includes(deployer.name);
}

const maxChangedFiles = 2_000;

/** Reads the committed texts of the files that have uncommitted changes. Empty outside a Git repository. */
export async function readCommittedVersions(roots: readonly string[]): Promise<FormerTexts> {
  const textsByFile = new Map<string, string | undefined>();
  for (const root of roots) {
    const revision = await openRevision(root, "HEAD", { roots, env: process.env });
    if ("problem" in revision) continue;
    for (const [file, text] of await readFormerTexts(revision)) textsByFile.set(file, text);
    revision.close();
  }
  return textsByFile;
}

export async function readFormerTexts(revision: Revision): Promise<FormerTexts> {
  const textsByFile = new Map<string, string | undefined>();
  for (const file of revision.changedFiles.slice(0, maxChangedFiles)) {
    try {
      textsByFile.set(file, await readTextFile(toMountPath(revision, file), maxFileBytes.formerText));
    } catch (error) {
      // An entry without a text marks a new file, so a file that exists but cannot be read gets no entry.
      if (isNoFileError(error)) textsByFile.set(file, undefined);
    }
  }
  return textsByFile;
}
