/** Plays a history, asks the product, and tries each resolution that it offers. */
import type { Manifest } from "../../controllers/manifest.ts";
import { findCell } from "../generate/catalog.ts";
import type { Contents } from "../generate/sources.ts";
import { secretMarker } from "../generate/subjects.ts";
import { deriveExpectation, type Expectation, isEditor, isInField, judgeAdvice } from "../judge/expectations.ts";
import type { Observation } from "../judge/findings.ts";
import type { Choice, Failure, FailureKind, Field, History, Intent, ResolveReport } from "../model.ts";
import { printPath } from "../paths.ts";
import { clearSite, createSite, type Present, playPast, restore } from "./past.ts";
import { runProduct } from "./product.ts";
import { expandSharedParts } from "./sharedParts.ts";
import type { Site, Stage } from "./site.ts";
import { playTrial, type Remark, type TrialResult } from "./trial.ts";

export interface PlayedFailure {
  readonly kind: FailureKind;
  readonly text: string;
  /** The resolutions that it counts against, each as its intent and its field. */
  readonly resolutions: readonly string[];
}

export interface JudgedField extends Expectation {
  readonly path: string;
  readonly recommended: Intent | undefined;
  readonly offered: readonly Intent[];
}

export interface PlayedHistory {
  readonly history: History;
  readonly failures: readonly PlayedFailure[];
  readonly remarks: readonly Remark[];
  readonly resolutionCount: number;
  readonly fields: readonly JudgedField[];
  /** What a history of `--hunks` gave the oracle to judge. */
  readonly observations?: readonly Observation[];
  /** What the product was given and what it said. */
  readonly evidence?: Evidence;
}

interface Evidence {
  readonly files: Contents;
  readonly objects: readonly Manifest[];
  readonly checkArguments: readonly string[];
  readonly report: object | undefined;
}

export function toEvidence({ site, files, objects }: Present, report: object | undefined): Evidence {
  return { files, objects, checkArguments: site.deployer.listCheckArguments(site), report };
}

/** An intent for each field of the report, by position. Unless `isCombined`, only one field has one. */
interface Selection {
  readonly intents: readonly (Intent | undefined)[];
  readonly isCombined: boolean;
}

/**
 * A resolution that suffices alone is tried alone. The others are tried with a choice for every field, in as few rounds
 * as cover them all. One more round takes the recommendations together.
 */
function listSelections(fields: readonly Field[]): readonly Selection[] {
  if (fields.length === 0) return [{ intents: [], isCombined: false }];
  const alone = fields.flatMap((field) =>
    field.resolutions
      .filter(({ otherConflicts }) => otherConflicts === 0)
      .map(({ intent }) => ({
        intents: fields.map((other) => (other === field ? intent : undefined)),
        isCombined: false,
      })),
  );
  const preferred = fields.map(
    ({ resolutions }) => (resolutions.find(({ recommended }) => recommended) ?? resolutions[0])?.intent,
  );
  const remaining = fields.map(({ resolutions }, index) =>
    resolutions.filter(({ intent, otherConflicts }) => otherConflicts > 0 && intent !== preferred[index]),
  );
  const rounds = Array.from({ length: Math.max(...remaining.map(({ length }) => length)) }, (_, round) =>
    remaining.map((resolutions, index) => resolutions[round]?.intent ?? preferred[index]),
  );
  const needsCombination = fields.length > 1 || alone.length < (fields[0]?.resolutions.length ?? 0);
  return [
    ...alone,
    ...(needsCombination ? [preferred, ...rounds] : []).map((intents) => ({ intents, isCombined: true })),
  ];
}

/** A fault of the product that ends a history. */
export class ProductFailure extends Error {
  readonly kind: FailureKind;
  constructor(kind: FailureKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

export function toFailure(error: unknown): Failure {
  return error instanceof ProductFailure
    ? { kind: error.kind, text: error.message }
    : { kind: "not-played", text: String((error as Error).stack) };
}

export function assertNoSecretShown(output: string): void {
  const markers = [secretMarker, Buffer.from(secretMarker).toString("base64")];
  const line = output.split("\n").find((text) => markers.some((marker) => text.includes(marker)));
  if (line !== undefined) throw new ProductFailure("secret-shown", line);
}

export async function askForResolutions(site: Site, flags: readonly string[] = []): Promise<ResolveReport> {
  const { code, stdout, stderr } = await runProduct(site, "resolve", flags);
  if (code > 1 || !stdout.startsWith("{"))
    throw new ProductFailure("resolve-fails", `exit code ${code} with [${flags.join(" ")}]: ${stderr}`);
  assertNoSecretShown(stdout + stderr);
  const report = expandSharedParts(JSON.parse(stdout));
  if (report.resolved !== (code === 0) || (report.resolved && report.open > 0))
    throw new ProductFailure(
      "false-success",
      `exit code ${code} with ${report.open} open fields, and resolved: ${report.resolved}`,
    );
  return report;
}

function listChoices(fields: readonly Field[], { intents }: Selection): readonly Choice[] {
  return fields.flatMap((field, index) =>
    field.resolutions.filter(({ intent }) => intent === intents[index]).map((resolution) => ({ field, resolution })),
  );
}

async function playSelection(site: Site, report: ResolveReport, selection: Selection): Promise<TrialResult> {
  const { fields } = report;
  const choices = listChoices(fields, selection);
  if (choices.length !== selection.intents.filter(Boolean).length)
    throw new ProductFailure("resolve-fails", "it offers other resolutions for the same history");
  const flags = choices.map(({ field, resolution }) =>
    resolution.recommended ? "--yes" : `--choose=${field.id}=${resolution.intent}`,
  );
  const alone = choices[0] && { ...choices[0].resolution, succeeds: true, resolved: false };
  const { steps, consequences, succeeds, resolved } = selection.isCombined
    ? await askForResolutions(site, [...new Set(flags)])
    : (alone ?? report);
  return playTrial(site, { id: site.id, history: site.history, fields, choices, consequences }, steps, {
    succeeds,
    resolved,
  });
}

export function nameChoice({ field, resolution }: Choice): string {
  return `${resolution.intent}${resolution.recommended ? " (recommended)" : ""} of ${field.code} at ${field.object.kind} ${field.path}`;
}

/** The fields of the report, and those of writers' edits that turned out to need a resolution and have none. */
function listJudgedFields(
  { history, id }: Site,
  { fields }: ResolveReport,
  failures: readonly PlayedFailure[],
): readonly JudgedField[] {
  const missed = history.writers
    .filter(isEditor)
    .map(({ cell }) => findCell(cell))
    .filter((cell) => !fields.some((field) => isInField(cell, field, id)))
    .filter(({ ownedPath }) =>
      failures.some(({ kind, text }) => kind === "no-resolution" && text.includes(printPath(ownedPath))),
    );
  return [
    ...fields.map((field) => ({
      ...deriveExpectation(history, (cell) => isInField(cell, field, id)),
      path: field.path,
      recommended: field.resolutions.find(({ recommended }) => recommended)?.intent,
      offered: field.resolutions.map(({ intent }) => intent),
    })),
    ...[...new Set(missed.map(({ ownedPath }) => ownedPath))].map((path) => ({
      ...deriveExpectation(history, ({ ownedPath }) => ownedPath === path),
      path: printPath(path),
      recommended: undefined,
      offered: [],
    })),
  ];
}

export async function playHistory(stage: Stage, history: History): Promise<PlayedHistory> {
  const sites: Site[] = [];
  const playAnew = (): Promise<Present> => {
    const site = createSite(stage, history);
    sites.push(site);
    return playPast(site);
  };
  const failures: PlayedFailure[] = [];
  const remarks: Remark[] = [];
  const record = (found: readonly Failure[], choices: readonly Choice[]): void => {
    for (const { kind, text, choice } of found) {
      const blamed = kind === "no-resolution" ? [] : choices;
      failures.push({ kind, text, resolutions: (choice ? [choice] : blamed).map(nameChoice) });
    }
  };
  let first: Present | undefined;
  let firstReport: ResolveReport | undefined;
  try {
    first = await playAnew();
    firstReport = await askForResolutions(first.site);
    const { id } = first.site;
    for (const field of firstReport.fields) {
      const expectation = deriveExpectation(history, (cell) => isInField(cell, field, id));
      record(judgeAdvice(field, expectation), []);
    }
    let present = first;
    let report = firstReport;
    for (const [index, selection] of listSelections(firstReport.fields).entries()) {
      const isRestored = index === 0 || (await restore(present));
      if (!isRestored) present = await playAnew();
      // A command may be tied to the version of the object that it was printed for.
      const hasCommand = listChoices(report.fields, selection).some(({ resolution }) =>
        resolution.steps.some(({ kind }) => kind === "command"),
      );
      if (!isRestored || (index > 0 && hasCommand && !selection.isCombined))
        report = await askForResolutions(present.site);
      const result = await playSelection(present.site, report, selection);
      record(result.failures, listChoices(report.fields, selection));
      remarks.push(...result.remarks);
    }
  } catch (error) {
    const offered = (firstReport?.fields ?? []).flatMap((field) =>
      field.resolutions.map((resolution) => ({ field, resolution })),
    );
    record([toFailure(error)], offered);
  }
  for (const site of sites) await clearSite(site);
  const evidence = first && toEvidence(first, firstReport);
  return {
    history,
    failures: [...new Map(failures.map((failure) => [JSON.stringify(failure), failure])).values()],
    remarks,
    resolutionCount: firstReport?.fields.flatMap(({ resolutions }) => resolutions).length ?? 0,
    fields: first && firstReport ? listJudgedFields(first.site, firstReport, failures) : [],
    ...(evidence && { evidence }),
  };
}
