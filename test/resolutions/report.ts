/** Prints the failures and the figures of a run. */
import { printShare } from "../controllers/report.ts";
import { describeHistory } from "./generate/history.ts";
import type { Observation } from "./judge/findings.ts";
import { type ScenarioName, scenarioNames } from "./model.ts";
import type { JudgedField, PlayedHistory } from "./play/history.ts";
import type { Remark } from "./play/trial.ts";

/** The fields whose history decides the answer, and for which nothing is recommended. */
export function listUnadvisedFields({ fields }: PlayedHistory): readonly JudgedField[] {
  return fields.filter(({ intents = [], recommended }) => intents.length > 0 && recommended === undefined);
}

export function describeCase(played: PlayedHistory, maxLength = 400): string {
  const { history, failures } = played;
  const unadvised = listUnadvisedFields(played).map(
    ({ path, situation }) => `  no recommendation for ${path}, although ${situation}`,
  );
  const lines = failures.map(({ kind, text, resolutions }) => {
    const cause = resolutions.length > 0 ? `\n      after ${resolutions.join(" + ")}` : "";
    return `  ${kind}: ${text.replace(/\s+/g, " ").slice(0, maxLength)}${cause}`;
  });
  return [describeHistory(history), ...lines, ...unadvised].join("\n");
}

function describeGroups<T>(
  items: readonly T[],
  toKey: (item: T) => string,
  describe: (group: readonly T[]) => string,
): readonly string[] {
  return [...new Set(items.map(toKey))]
    .sort()
    .map((key) => `  ${key}: ${describe(items.filter((item) => toKey(item) === key))}`);
}

function describeHolding(played: readonly PlayedHistory[]): string {
  const offered = played.reduce((total, { resolutionCount }) => total + resolutionCount, 0);
  const broken = played.reduce(
    (total, { failures }) => total + new Set(failures.flatMap(({ resolutions }) => resolutions)).size,
    0,
  );
  return printShare(offered - broken, offered);
}

function describeRecommended(fields: readonly JudgedField[]): string {
  return printShare(
    fields.filter(({ intents, recommended }) => recommended && intents?.includes(recommended)).length,
    fields.length,
  );
}

function describeFailures(played: readonly PlayedHistory[]): readonly string[] {
  const failures = played.flatMap(({ history, failures: own }) => own.map(({ kind }) => ({ kind, history })));
  return [
    `Failures: ${failures.length}`,
    ...describeGroups(
      failures,
      ({ kind }) => kind,
      (group) => `${group.length} in ${new Set(group.map(({ history }) => history)).size} histories`,
    ),
  ];
}

const claimTitles: Readonly<Record<Observation["claim"], string>> = {
  overwrite: "Overwritten changes of other writers that have a finding",
  "lost-edit": "Edits that do not arrive and have a finding",
  refusal: "Refused applies that have an error",
  "kept-edit": "Edits that the recommendations keep",
  creation: "Repositories that still install after the recommended edits",
};

/** The figures of `--hunks`. */
export function describeClaims(played: readonly PlayedHistory[]): string {
  const observations = played.flatMap((one) => one.observations ?? []);
  const countWith = (name: ScenarioName): number =>
    played.filter(({ history }) => history.scenarios?.includes(name)).length;
  const describeClaim = ([claim, title]: readonly [string, string]): readonly string[] => {
    const own = observations.filter((observation) => observation.claim === claim);
    return [
      `${title}: ${printShare(own.filter(({ holds }) => holds).length, own.length)}`,
      ...describeGroups(
        own,
        ({ group }) => group,
        ({ length }) => String(length),
      ),
    ];
  };
  return [
    `Histories: ${played.length}`,
    ...scenarioNames.map((name) => `  ${name}: ${countWith(name)}`),
    ...Object.entries(claimTitles).flatMap(describeClaim),
    ...describeFailures(played),
  ].join("\n");
}

function countRemarksIn(played: readonly PlayedHistory[], wanted: Remark): number {
  return played.flatMap(({ remarks }) => remarks).filter((remark) => remark === wanted).length;
}

/** The figures of `--credentials`. */
export function describeWholeChanges(played: readonly PlayedHistory[]): string {
  return [
    `Histories: ${played.length}`,
    `Choices that hold: ${describeHolding(played)}`,
    ...describeGroups(played, ({ history }) => history.tool, describeHolding),
    `Merges that were compared with git merge-file: ${countRemarksIn(played, "merge-judged")}`,
    `Histories in which a named choice wrote their credential: ${countRemarksIn(played, "credential-written")}`,
    `Applies that were refused after a skipped step: ${countRemarksIn(played, "refused-after-skip")}`,
    `Histories with a field that stayed open: ${countRemarksIn(played, "refused-combination")}`,
    ...describeFailures(played),
  ].join("\n");
}

export function describeFigures(played: readonly PlayedHistory[]): string {
  const failures = played.flatMap((one) => one.failures);
  const fields = played.flatMap((one) => one.fields);
  const decided = fields.filter(({ intents = [] }) => intents.length > 0);
  const withAnswerOffered = decided.filter(({ intents, offered }) =>
    offered.some((intent) => intents?.includes(intent)),
  );
  const countRemarks = (wanted: Remark): number => countRemarksIn(played, wanted);
  return [
    `Histories: ${played.length}, of which ${played.filter((one) => one.fields.length > 0).length} have ${fields.length} contested fields`,
    `Unannounced differences: ${failures.filter(({ kind }) => kind.startsWith("unannounced")).length}`,
    `Resolutions that hold: ${describeHolding(played)}`,
    ...describeGroups(played, ({ history }) => history.tool, describeHolding),
    `Fields whose history decides the answer, and that get it recommended: ${describeRecommended(decided)}`,
    ...describeGroups(
      decided,
      ({ situation, hasUnknownManager }) =>
        `${situation}, under ${hasUnknownManager ? "an unknown" : "a well-known"} name`,
      describeRecommended,
    ),
    `  without those whose answer is not on offer, as for a required field: ${describeRecommended(withAnswerOffered)}`,
    `  of these, under well-known names: ${describeRecommended(withAnswerOffered.filter(({ hasUnknownManager }) => !hasUnknownManager))}`,
    `Edits of the values or the base that were judged: ${countRemarks("source-edit-judged")}`,
    `Later edits that were judged: ${countRemarks("later-edit-judged")}`,
    `Recommendations whose access was compared with kubectl auth can-i: ${countRemarks("access-judged")}`,
    `Applies without a promise of success, because something was not checked: ${countRemarks("not-checked")}`,
    `Combinations that were said to fail, and did: ${countRemarks("refused-combination")}`,
    `Although the writer never wrote again: ${countRemarks("hedged-for-idle-writer")} times "contestedIfRewritten", ${countRemarks("contest-did-not-happen")} times "contested"`,
    ...describeFailures(played),
  ].join("\n");
}
