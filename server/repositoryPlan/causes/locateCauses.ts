import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { acceptLosses, isAcceptedLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { rewordFinding, verdictsOfFailures } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { addSourceTexts, isUnitFailure, listFindings, losesData } from "../../applyPlan/plan/public.ts";
import type { LossFixes, PlanFinding, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { hasIgnoreComment, predecessorCollision, removesObject } from "../../checks/rules/public.ts";
import type { ObjectId } from "../../desiredState/deployers/public.ts";
import { tryReadText } from "../../io/files/public.ts";
import type { FormerTexts } from "../placement/unitEvidence.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { type Edit, listEdits, listSpecEdits } from "./edits.ts";
import { type Cause, type CauseFinder, type ChangeSinceBase, createCauseFinder, isAt } from "./findCause.ts";
import { createLossFixFinder, type LossFixFinder } from "./findLossFixes.ts";

/** With `offersFixes`, each loss of data also gets its fixes. */
export function createCauseLocator(
  head: UnitTree,
  change: ChangeSinceBase | undefined,
  offersFixes: boolean,
): (run: PredictedUnit) => Promise<PredictedUnit> {
  const texts = new Map<string, string>();
  const causesByDeletedObject = new Map<ObjectId, Cause | undefined>();
  const unreadableFiles = new Set<string>();
  const getFormerTexts = memoize(selectComparableTexts);
  const getEditsSinceBase = memoize(listEditsSinceBase);
  const getLossFixFinder = memoize(async (sides: ChangeSinceBase): Promise<LossFixFinder> => {
    const formerTexts = await getFormerTexts(sides);
    const edits = await getEditsSinceBase(sides);
    return createLossFixFinder(sides, { root: sides.revision.root, formerTexts, texts, edits }, readText);
  });

  /** Undefined if the file is absent or unreadable. `unreadableFiles` tells which. */
  async function readText(file: string): Promise<string | undefined> {
    const knownText = texts.get(file) ?? head.inputTexts.get(file);
    if (knownText !== undefined) {
      texts.set(file, knownText);
      return knownText;
    }
    const read = await tryReadText(file, maxFileBytes.causeSearch);
    if (read.kind === "unreadable") unreadableFiles.add(file);
    if (read.kind !== "text") return undefined;
    texts.set(file, read.text);
    return read.text;
  }

  /**
   * Leaves out the files that cannot be read now. They would look deleted, and a quick fix that restores them would
   * overwrite them.
   */
  async function selectComparableTexts({ formerTexts }: ChangeSinceBase): Promise<FormerTexts> {
    for (const file of formerTexts.keys()) await readText(file);
    return new Map([...formerTexts].filter(([file]) => !unreadableFiles.has(file)));
  }

  async function listEditsSinceBase(sides: ChangeSinceBase): Promise<readonly Edit[]> {
    const formerTexts = await getFormerTexts(sides);
    return [...formerTexts].flatMap(([file, formerText]) => listEdits(file, formerText, texts.get(file)));
  }

  async function listEditsSinceSync({
    unit: { declaredAt, deployer },
    deployment,
  }: PredictedUnit): Promise<readonly Edit[]> {
    if (deployer === undefined || deployment?.liveSpec === undefined) return [];
    const text = await readText(declaredAt.file);
    if (text === undefined) return [];
    const edits = listSpecEdits(declaredAt.file, text, declaredAt.range.start, deployment.liveSpec);
    // Keep only the edits that the built deployer object has too. The file can differ from the built object: it may
    // hold the generator of that object, or a parent unit may patch the object.
    const isAsBuilt = ({ keys, after }: Edit): boolean =>
      keys.includes("sources") || equalValues(valueAt(deployer.value, ...keys) ?? null, after ?? null);
    return edits.filter(
      (edit) => stringAt(edit.document, "kind") === stringAt(deployer.value, "kind") && isAsBuilt(edit),
    );
  }

  async function findLossFixes(
    run: PredictedUnit,
    findCause: CauseFinder,
  ): Promise<ReadonlyMap<PlanFinding, LossFixes>> {
    const lossFixesByFinding = new Map<PlanFinding, LossFixes>();
    if (!offersFixes || change === undefined) return lossFixesByFinding;
    const findLossFixesOf = await getLossFixFinder(change);
    for (const planned of [undefined, ...run.objects])
      for (const finding of (planned ?? run).findings.filter(losesData)) {
        const cause = hasCause(finding) ? findCause(finding, planned) : undefined;
        const lossFixes = await findLossFixesOf(run, finding, planned, cause);
        lossFixesByFinding.set(finding, { ...lossFixes, removed: cause?.removed, deletedFile: cause?.deletedFile });
      }
    return lossFixesByFinding;
  }

  return async (run) => {
    if (!listFindings([run]).some((finding) => hasCause(finding) || losesData(finding))) return run;
    const edits = await (change ? getEditsSinceBase(change) : listEditsSinceSync(run));
    if (run.unit.declaration !== undefined) await readText(run.unit.declaredAt.file);
    const findCause = await createCauseFinder(run, { change, edits, texts, causesByDeletedObject });
    for (const { file } of listFindings([run]).filter(hasCause)) await readText(file);
    const lossFixesByFinding = await findLossFixes(run, findCause);
    const causeFiles = new Set<string>();
    /** Undefined if a comment at the blamed line ignores the finding. A loss of data is then accepted. */
    function locate<F extends PlanFinding>(predicted: F, planned?: PlannedObject): F | undefined {
      const lossFixes = lossFixesByFinding.get(predicted);
      const finding = lossFixes === undefined ? predicted : { ...predicted, lossFixes };
      const cause =
        hasCause(finding) || (planned?.removal && finding.severity === "warning")
          ? findCause(finding, planned)
          : undefined;
      const blamed = cause ?? finding;
      if (!isAcceptedLoss(finding) && hasIgnoreComment(texts.get(blamed.file) ?? "", finding.code, blamed.range)) {
        causeFiles.add(blamed.file);
        if (!losesData(finding)) return undefined;
        const accepted = acceptLosses(finding, planned?.object, () => ({ kind: "comment" }));
        return rewordFinding({ ...accepted, file: blamed.file, range: blamed.range }, {});
      }
      if (
        cause === undefined ||
        (cause.file === finding.file && cause.range.start === finding.range.start && !cause.note)
      )
        return finding;
      const { file, range, note } = cause;
      causeFiles.add(file);
      // When a rename loses data, the finding is attached to the new object. The new object itself loses nothing, so it
      // gets no "it affects" note.
      const isAtSuccessor = finding.code === removesObject.code && losesData(finding);
      const related: PlanFinding["related"][number][] = [];
      if (note !== undefined) related.push({ message: note, file, range });
      if (planned !== undefined && !planned.removal && !isAtSuccessor && !isAt(finding, file, range))
        related.push({
          message: `it affects ${formatObjectKey(planned.object)}`,
          file: finding.file,
          range: finding.range,
        });
      related.push(...finding.related);
      return { ...finding, file, range, related, isAtChartValue: undefined };
    }

    const gaps = [...run.gaps];
    const findings = run.findings.flatMap((finding) => {
      const located = locate(finding);
      const { detail, file, range, refusedFile } = finding;
      // If a comment ignores the failure of the whole unit, add a gap, so that the unit does not count as checked.
      if (located === undefined && isUnitFailure(finding) && !run.isSetAside)
        gaps.push({
          cause: "invalid-input",
          reason: detail,
          file,
          range,
          ...(refusedFile !== undefined && { refusedFile }),
        });
      return located ?? [];
    });
    const objects = run.objects.map((planned) => {
      const located = planned.findings.flatMap((finding) => locate(finding, planned) ?? []);
      const isWaived = planned.action === "fail" && planned.findings.some(isError) && !located.some(isError);
      const { file, range } = (planned.removal && located[0]) ?? planned;
      return { ...planned, file, range, findings: located, ...(isWaived && { isFailureWaived: true as const }) };
    });
    if (causeFiles.size === 0) return lossFixesByFinding.size === 0 ? run : { ...run, findings, objects };
    const newTexts = new Map<string, string>();
    for (const file of causeFiles) {
      const text = await readText(file);
      // An offset in an unreadable file cannot be turned into a line, so no finding is moved.
      if (unreadableFiles.has(file)) return run;
      // A deleted file has no lines.
      newTexts.set(file, text ?? "");
    }
    // If a file was saved after planning, the plan's offsets no longer fit its text, so no finding is moved.
    if ([...newTexts].some(([file, text]) => run.texts.files.includes(file) && !run.texts.isCurrent(file, text)))
      return run;
    return { ...run, findings, objects, gaps, texts: addSourceTexts(run.texts, newTexts) };
  };
}

/** Whether to look for the edit that causes a finding. A conflict or a collision stays at the contested value. */
function hasCause({ code, severity, dataLoss, verdict, managers }: PlanFinding): boolean {
  const isHarm =
    severity === "error" || dataLoss === true || code === removesObject.code || verdictsOfFailures.includes(verdict);
  return (
    isHarm &&
    managers.length === 0 &&
    code !== predecessorCollision.code &&
    (severity === "error" || severity === "warning")
  );
}

function isError({ severity }: PlanFinding): boolean {
  return severity === "error";
}
