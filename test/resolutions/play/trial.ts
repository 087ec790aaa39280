/**
 * Carries out one set of choices with the real tools: the steps, the apply, the other writers, the next apply, two
 * deployments with edits beside the fields, and a later edit of the fields themselves.
 */
import { listNewAccess } from "../judge/access.ts";
import { hasWrittenTo, judgeDifferences, judgeEdits, judgeNextApply, type Trial } from "../judge/outcome.ts";
import type { Choice, Failure, ResolveReport, Step } from "../model.ts";
import { concernsAccess, readAccessOfFiles, readLiveAccess } from "./access.ts";
import { playLaterEdits } from "./laterEdit.ts";
import { readLiveObjects } from "./objects.ts";
import { runProduct } from "./product.ts";
import type { Site } from "./site.ts";
import { playSourceEdits } from "./sourceEdits.ts";
import { carryOutSteps, listOptions } from "./steps.ts";
import { writeAgain } from "./writers.ts";

/** What happened without being a failure, and would hide one if it were common. */
export type Remark =
  | "refused-combination"
  | "hedged-for-idle-writer"
  | "contest-did-not-happen"
  | "later-edit-judged"
  | "source-edit-judged"
  | "access-judged"
  | "merge-judged"
  | "credential-written"
  | "refused-after-skip"
  | "not-checked";

export interface TrialResult {
  readonly failures: readonly Failure[];
  readonly remarks: readonly Remark[];
}

async function hasGaps(site: Site): Promise<boolean> {
  const { units }: { units: readonly { summary: { notChecked: number } }[] } = JSON.parse(
    (await runProduct(site, "check")).stdout,
  );
  return units.some(({ summary }) => summary.notChecked > 0);
}

/** Says why `check`, on the files and objects after the steps, contradicts a report of success. */
async function findCheckObjection(site: Site, options: readonly string[]): Promise<string | undefined> {
  const { code, stdout, stderr } = await runProduct(site, "check", [...options, "--fail-on=error"]);
  if (code === 0) return undefined;
  const findings: readonly { severity: string; message: string }[] = stdout === "" ? [] : JSON.parse(stdout).findings;
  return `check exits with ${code}: ${findings.find(({ severity }) => severity === "error")?.message ?? stderr}`;
}

/** Starts the comparison of access, if a recommendation concerns it. The result ends it, after the apply. */
async function watchAccess(
  site: Site,
  choices: readonly Choice[],
): Promise<(() => Promise<readonly Failure[]>) | undefined> {
  const concerned = choices.filter(concernsAccess);
  if (concerned.length === 0 || !concerned.every(({ resolution }) => resolution.recommended)) return undefined;
  const eitherSide = [...(await readLiveAccess(site)), ...(await readAccessOfFiles(site))];
  return async () =>
    listNewAccess(await readLiveAccess(site), eitherSide).map((text) => ({ kind: "new-access", text }));
}

export async function playTrial(
  site: Site,
  trial: Trial,
  steps: readonly Step[],
  { succeeds, resolved }: Pick<ResolveReport, "succeeds" | "resolved">,
): Promise<TrialResult> {
  const { deployer } = site;
  const { choices } = trial;
  const fail = (kind: Failure["kind"], text: string): TrialResult => ({ failures: [{ kind, text }], remarks: [] });
  const before = await readLiveObjects(site);
  // The report promises no success either if something could not be checked.
  const isUnknown = !succeeds && (await hasGaps(site));
  const gaps: readonly Remark[] = isUnknown ? ["not-checked"] : [];
  const judgeAccess = await watchAccess(site, choices);
  const stepError = await carryOutSteps(site, steps);
  if (stepError !== undefined) return fail("step-fails", stepError);
  const reportsSuccess = succeeds || resolved;
  const objection = reportsSuccess ? await findCheckObjection(site, listOptions(steps, "first")) : undefined;
  if (objection !== undefined) return fail("false-success", objection);
  const error = await deployer.deploy(site, listOptions(steps, "first"));
  if (error !== undefined && choices.length === 0) return fail("no-resolution", error);
  if (error !== undefined && (reportsSuccess || choices.every(({ resolution }) => resolution.recommended)))
    return fail("apply-fails", error);
  if (error !== undefined) return { failures: [], remarks: ["refused-combination"] };
  if (!succeeds && !isUnknown) return fail("apply-succeeds-unexpectedly", "the report says that the apply fails");

  const laterOptions = listOptions(steps, "later");
  let after = await readLiveObjects(site);
  if (choices.length === 0) return { failures: judgeEdits(trial, before, after), remarks: gaps };
  let differences = judgeDifferences(trial, before, after);
  // An announced change may take a second apply. What the first one did unannounced counts even if the second undoes
  // it.
  if (
    differences.some(({ kind }) => kind.startsWith("announced")) &&
    (await deployer.deploy(site, laterOptions)) === undefined
  ) {
    after = await readLiveObjects(site);
    const all = [
      ...differences.filter(({ kind }) => kind.startsWith("unannounced")),
      ...judgeDifferences(trial, before, after),
    ];
    differences = [...new Map(all.map((failure) => [failure.text, failure])).values()];
  }

  const newAccess = (await judgeAccess?.()) ?? [];

  const activeWriters = await writeAgain(site);
  const rewritten = activeWriters.length > 0 ? await readLiveObjects(site) : after;
  const nextError = await deployer.deploy(site, laterOptions);
  const next = { activeWriters, before: rewritten, error: nextError, after: await readLiveObjects(site) };
  const sourceEdits = await playSourceEdits(site, trial, next, laterOptions);
  const later = await playLaterEdits(site, trial, next, laterOptions);
  const hedges = choices
    .filter(({ field, resolution }) => resolution.nextApply !== "holds" && !hasWrittenTo(field, activeWriters, site.id))
    .map(
      ({ resolution }): Remark =>
        resolution.nextApply === "contested" ? "contest-did-not-happen" : "hedged-for-idle-writer",
    );
  return {
    failures: [
      ...differences,
      ...newAccess,
      ...judgeEdits(trial, before, after),
      ...judgeNextApply(trial, next),
      ...sourceEdits.failures,
      ...later.failures,
    ],
    remarks: [
      ...gaps,
      ...hedges,
      ...(judgeAccess ? (["access-judged"] as const) : []),
      ...Array<Remark>(sourceEdits.judgedCount).fill("source-edit-judged"),
      ...Array<Remark>(later.judgedCount).fill("later-edit-judged"),
    ],
  };
}
