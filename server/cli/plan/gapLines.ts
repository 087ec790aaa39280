/** Names the objects and the other effects that were not checked, once for each reason, with what to do about it. */

import { describeScopeFlag, formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { describeUnit, explainUncheckedObject } from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { nameObjects } from "../../checks/printers/public.ts";
import type { FindingLayout } from "./findingLines.ts";
import { formatProse } from "./layout.ts";
import { createObjectNamer } from "./objectNames.ts";

interface GapLine {
  readonly sign: string;
  readonly text: string;
  readonly step: string | undefined;
}

/** The steps are worded for the editor too, so these lack their flag. */
const flagsByCause: Partial<Record<Gap["cause"], string>> = {
  "unknown-applier": "--field-manager NAME",
  "no-schema": "--crds FILE",
};

export function formatGaps(plans: readonly Plan[], layout: FindingLayout): readonly string[] {
  const maxCount = layout.isVerbose ? Number.POSITIVE_INFINITY : undefined;
  const lines = [...listUncheckedObjects(plans, maxCount, layout), ...listOtherGaps(plans, maxCount, layout)];
  const steps = lines.map(({ step }) => step);
  return lines.flatMap(({ sign, text, step }, index) => {
    // A step that closes several gaps follows the last of them.
    const hasStep = step !== undefined && steps.lastIndexOf(step) === index;
    return [...formatProse(`${sign} `, text, layout), ...(hasStep ? formatProse("    ", step, layout) : [])];
  });
}

function listUncheckedObjects(
  plans: readonly Plan[],
  maxCount: number | undefined,
  { savedLivePath }: FindingLayout,
): readonly GapLine[] {
  function explain(planned: PlannedObject): string | undefined {
    const { live, notChecked } = planned;
    if (live?.state !== "off" || notChecked?.cause !== "no-live-object") return explainUncheckedObject(planned);
    return savedLivePath === undefined ? live.message : `not in the dump ${savedLivePath}`;
  }
  const unchecked = plans.flatMap((plan) =>
    plan.objects.flatMap((planned) => (planned.action === "notChecked" ? { plan, planned } : [])),
  );
  const nameObject = createObjectNamer(unchecked.length === 0 ? [] : plans);
  return [...groupBy(unchecked, ({ planned }) => explain(planned))].map(([reason, group]) => {
    const objects = group.map(({ plan, planned }) => nameObject(plan, planned));
    const text = `${nameObjects(objects, maxCount)}: not checked${reason === undefined ? "" : `: ${reason}`}`;
    return { sign: "?", text, step: describeStep(group.map(({ planned }) => planned)) };
  });
}

/** This includes the documents that no apply sends. */
function listOtherGaps(
  plans: readonly Plan[],
  maxCount: number | undefined,
  layout: FindingLayout,
): readonly GapLine[] {
  const nameSubject = (plan: Plan, { file, range }: Pick<Gap, "file" | "range">): string | undefined => {
    const { source, deployer, declaredAt } = plan.unit;
    if (file === declaredAt.file && (source.kind !== "files" || deployer !== undefined))
      return plans.length > 1 ? describeUnit(plan) : undefined;
    return `${layout.getFileName(file)}:${plan.texts.positionAt(file, range.start).line + 1}`;
  };
  const gaps = plans.flatMap((plan) =>
    [
      ...plan.gaps.map((gap) => ({
        ...gap,
        step: gap.nextStep && formatNextStep(gap.nextStep),
        sign: "?",
        label: "checked",
      })),
      ...listUncomparedDocuments(plan).map((document) => ({
        ...document,
        step: undefined,
        sign: "i",
        label: "compared",
      })),
    ].map((gap) => ({ ...gap, subject: nameSubject(plan, gap) })),
  );
  return [...groupBy(gaps, ({ reason }) => reason)].map(([reason, group]) => {
    const [{ sign, label, step }] = group;
    const subjects = formatList([...new Set(group.flatMap(({ subject }) => subject ?? []))], maxCount);
    return { sign, text: `${subjects === "" ? "Not" : `${subjects}: not`} ${label}: ${reason}`, step };
  });
}

function listUncomparedDocuments({ leftOut, objects }: Plan): readonly Pick<Gap, "reason" | "file" | "range">[] {
  return [
    ...leftOut.filter(({ broken }) => !broken),
    ...objects.flatMap(({ unnamed, hook, action, file, range }) =>
      unnamed === undefined || hook || action === "notChecked" ? [] : { reason: unnamed, file, range },
    ),
  ];
}

/** The objects have one reason. A role often lacks a permission by design. */
function describeStep(objects: readonly PlannedObject[]): string | undefined {
  const { cause, nextStep } = objects[0]?.notChecked ?? {};
  if (cause === undefined || nextStep === undefined) return undefined;
  const step = formatNextStep(nextStep);
  if (cause === "not-permitted" && objects[0]?.live?.state === "denied")
    return `${step}, or pass ${describeScopeFlag(...new Set(objects.map(({ object }) => object.kind)))}`;
  return cause in flagsByCause ? `${step}: ${flagsByCause[cause]}` : step;
}
