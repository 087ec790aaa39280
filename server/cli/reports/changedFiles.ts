/**
 * Lists the changed files that were not checked, and the changes that no apply carries out, for each format of the
 * report.
 */
import { createHash } from "node:crypto";
import { groupBy } from "../../../shared/util/collections.ts";
import {
  describeFileChange,
  describeUnappliedChange,
  selectListedFiles,
  selectUncountedFiles,
} from "../../applyPlan/plan/public.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type CiAnnotation, notCheckedCode, toRepositoryPath } from "./annotations.ts";
import { type MarkdownSection, toCodeSpan } from "./markdownText.ts";

/** The most changed files that the plan lists. The JSON report lists all of them. */
const maxTextLines = 30;

/** The block of the plan; none if there is no such file. */
export function printChangedFiles({ changedFiles, getFileName }: PlanRun): readonly string[] {
  const listedFiles = selectListedFiles(changedFiles);
  if (listedFiles.length === 0) return [];
  const lines = [...groupBy(listedFiles.slice(0, maxTextLines), ({ reason }) => reason)].flatMap(([reason, group]) => [
    `Not checked: ${reason}`,
    ...group.map((entry) => `  ${getFileName(entry.file)} (${describeFileChange(entry, getFileName)})`),
  ]);
  if (listedFiles.length > maxTextLines) lines.push(`and ${listedFiles.length - maxTextLines} more; -o json lists all`);
  return [lines.map(sanitizeLine).join("\n")];
}

export function listChangedFileSections({ plans, changedFiles, repositoryRoots }: PlanRun): readonly MarkdownSection[] {
  const getName = (file: string): string => toRepositoryPath(file, repositoryRoots);
  const sentences = new Set(plans.flatMap(({ unapplied = [] }) => unapplied.map(describeUnappliedChange)));
  const groups = [...groupBy(selectListedFiles(changedFiles), ({ reason = "" }) => reason)];
  const fileItems = groups.flatMap(([reason, group]) =>
    group.map((entry, index) => {
      const explanation = index === 0 ? toCodeSpan(reason) : "As above";
      return `- ${toCodeSpan(`${getName(entry.file)} (${describeFileChange(entry, getName)})`)}<br>${explanation}`;
    }),
  );
  return [
    { title: "Changed in the files only", items: Array.from(sentences, (sentence) => `- ${toCodeSpan(sentence)}`) },
    { title: "Changed files that were not checked", items: fileItems },
  ];
}

/** Removes the notes that `listChangedFileSections` shows. */
export function withoutUnappliedNotes(run: PlanRun): PlanRun {
  const plans = run.plans.map((plan) => {
    const shownNotes = new Set(plan.unapplied?.map(({ note }) => note));
    return shownNotes.size === 0
      ? plan
      : { ...plan, notes: (plan.notes ?? []).filter((note) => !shownNotes.has(note)) };
  });
  return { ...run, plans };
}

export function listChangedFileAnnotations({ changedFiles, repositoryRoots }: PlanRun): readonly CiAnnotation[] {
  const getName = (file: string): string => toRepositoryPath(file, repositoryRoots);
  const start = { line: 1, column: 1 };
  return selectUncountedFiles(changedFiles).map((entry) => {
    const file = getName(entry.file);
    const message = sanitizeLine(`${file} (${describeFileChange(entry, getName)}) was not checked: ${entry.reason}`);
    const fingerprint = createHash("sha256").update(`changed file ${file}`).digest("hex");
    return {
      code: notCheckedCode,
      severity: "information",
      message,
      file,
      start,
      end: start,
      fingerprint,
      isDeletion: false,
    };
  });
}
