/** A check's findings for people: `file:line:column: severity: message [code]`, a code frame, notes, and one line in sum. */
import { styleText } from "node:util";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import type { Severity } from "../../shared/ownership/finding.ts";
import { commonest, counted, keyName } from "../../shared/ownership/words.ts";
import type { LocatedFinding, ObjectReport } from "../model/session.ts";
import { codeFrame } from "./codeFrame.ts";
import { type CheckedFile, type CheckedObject, failingObjects, reasonsNotChecked, tally } from "./model.ts";
import { printable } from "./printable.ts";

/** The whole output. Hints are for editors and machines: people see what is above them. */
export function textReport(files: readonly CheckedFile[], colored: boolean): string {
  const paint = paintFor(colored);
  const byName = new Map(files.map((file) => [file.name, file]));
  const blocks = files.flatMap((file) => fileBlocks(file, byName, paint));
  return `${[...blocks, summaryLine(files, paint)].join("\n\n")}\n`;
}

/** Each object's findings in the order of the text, then what the API server would answer to it. */
function fileBlocks(file: CheckedFile, byName: ReadonlyMap<string, CheckedFile>, paint: Paint): string[] {
  const shown = file.findings.filter(({ severity }) => severity !== "hint");
  const answered = file.objects.filter(({ serverMessage }) => serverMessage !== undefined);
  const verified = file.objects.filter((object) => object.verified !== undefined);
  return [
    ...shown.map((finding) => ({ at: finding.range.start, text: findingText(file, finding, byName, paint) })),
    ...answered.map((report) => ({ at: report.range.end, text: answerText(report) })),
    ...verified.map((report) => ({ at: report.range.end, text: verifiedText(report) })),
  ]
    .sort((a, b) => a.at - b.at)
    .map(({ text }) => text);
}

function answerText({ object, serverMessage = "" }: ObjectReport): string {
  const lines = serverMessage.split("\n").map((line) => `  ${printable(line)}`);
  return [`${printable(keyName(object))}: kubectl will answer:`, ...lines].join("\n");
}

function verifiedText({ object, verified }: CheckedObject): string {
  const lines = (verified?.details ?? []).map((line) => `  ${printable(line)}`);
  return [`${printable(keyName(object))}: ${printable(verified?.summary ?? "")}`, ...lines].join("\n");
}

function findingText(file: CheckedFile, finding: LocatedFinding, byName: ReadonlyMap<string, CheckedFile>, paint: Paint): string {
  const { code, severity, message, range } = finding;
  const head = `${paint.strong(`${place(file, range.start)}:`)} ${paint.severity(severity, `${severity}:`)}`;
  const frame = codeFrame(file.lines, range, { gutter: paint.faint, squiggle: (text) => paint.severity(severity, text) });
  const notes = finding.related.map(({ uri, range: at, message: note }) => {
    const where = (uri === undefined ? undefined : byName.get(uri)) ?? file;
    return `${place(where, at.start)}: note: ${printable(note)}`;
  });
  const subject = printable(`${keyName(finding.object)} ${printPath(finding.path)}`);
  return [`${head} ${paint.strong(printable(message))} ${paint.faint(`[${code}]`)}`, paint.faint(`  ${subject}`), ...frame, ...notes].join(
    "\n",
  );
}

function place(file: CheckedFile, offset: number): string {
  const { line, column } = file.lines.positionAt(offset);
  return `${printable(file.name)}:${line + 1}:${column + 1}`;
}

function summaryLine(files: readonly CheckedFile[], paint: Paint): string {
  const { files: count, objects, errors, warnings, information } = tally(files);
  const failing = failingObjects(files).length;
  const found = [
    errors > 0 ? paint.severity("error", counted(errors, "error")) : [],
    warnings > 0 ? paint.severity("warning", counted(warnings, "warning")) : [],
    information > 0 ? paint.severity("information", counted(information, "note")) : [],
    notJudgedText(files),
  ].flat();
  const fails = objects === 1 ? "Apply will fail" : `Apply will fail for ${failing} of ${objects} objects`;
  const head = failing === 0 ? `${counted(objects, "object")} in ${counted(count, "file")}` : fails;
  return `${head}: ${found.join(", ") || "no findings"}`;
}

/** How many objects could not be checked, and why; the commonest reason stands for all. */
function notJudgedText(files: readonly CheckedFile[]): string[] {
  const reasons = reasonsNotChecked(files);
  const { text: first, count } = commonest(reasons);
  if (count === 0) return [];
  const others = reasons.length - count;
  return [printable(`${reasons.length} not checked (${first}${others === 0 ? "" : `; ${others} for other reasons`})`)];
}

/** Colours of the text output; without colour each returns its text. */
interface Paint {
  strong(text: string): string;
  faint(text: string): string;
  severity(severity: Severity, text: string): string;
}

function paintFor(colored: boolean): Paint {
  const style = (format: Format, text: string): string => (colored ? styleText(format, text, { validateStream: false }) : text);
  return {
    strong: (text) => style("bold", text),
    faint: (text) => style("dim", text),
    severity: (severity, text) => style(severityFormats[severity], text),
  };
}

type Format = Parameters<typeof styleText>[0];

const severityFormats: Record<Severity, Format> = {
  error: ["bold", "red"],
  warning: ["bold", "yellow"],
  information: ["bold", "blue"],
  hint: ["bold", "cyan"],
};
