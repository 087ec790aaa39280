/**
 * Any chart value may end up in a Secret, so a code frame shows only the values that findings are about. That holds for values files and for
 * values inside other documents. Invariant: every character keeps its offset.
 */
import path from "node:path";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { kustomizationNames } from "../files/kustomization.ts";
import type { PlannedFinding } from "../model/plan.ts";
import { redactSecrets } from "./redactSource.ts";

type FindingRange = Pick<PlannedFinding, "range" | "object" | "code">;

/** The text of a file as code frames may show it, given the findings in it. */
export function redactForFrames(file: string, text: string, findings: readonly FindingRange[]): string {
  let end = 0;
  const documents = splitDocuments(text).map(({ text: document }) => {
    const start = end;
    end += document.length;
    const own = findings.filter(({ range }) => start <= range.start && range.start < end);
    // A kustomization is not an object either, but only `valuesInline` holds values there.
    const { kind, objects } = parseDocument(document);
    const isValuesFile = kind === "other" && !kustomizationNames.includes(path.basename(file));
    const feedsOthers = own.some(({ object }) => objects.length > 0 && objects.every(({ kind }) => kind !== object.kind));
    if (isValuesFile)
      return showMarkedValues(
        document,
        start,
        own.filter((finding) => isAboutValue(finding, text)),
      );
    return feedsOthers || inlineValues.test(document) ? showMarkedValues(redactSecrets(document), start, own) : redactSecrets(document);
  });
  // The user part of an address may be a token.
  return documents.join("").replace(/(?<=:\/\/)[^\s/]+(?=@)/g, (user) => "•".repeat(user.length));
}

/** A finding that no value causes stands at the top of the values file, whatever is written there. */
function isAboutValue({ range, code }: FindingRange, text: string): boolean {
  if (range.start === range.end) return false;
  // Only a value that switches an object off can cause a deletion.
  return (
    code !== "removes-object" ||
    /^[^\n:]{0,200}: {0,9}(?:false|0|null|""|\[\]|\{\})? {0,9}(?:[#,}\r\n]|$)/.test(text.slice(range.start, range.start + 300))
  );
}

/** Kinds and keys under which deployers and kustomize take values or variables. */
const inlineValues = /\b(?:HelmRelease|HelmChart|HelmChartConfig|ApplicationSet)\b|\b(?:helm|valuesInline|substitute|values\.ya?ml)["']?:/;

function showMarkedValues(text: string, offset: number, findings: readonly FindingRange[]): string {
  let next = offset;
  const lines = text.split("\n").map((line) => {
    const start = next;
    next += line.length + 1;
    const own = findings.filter(({ range }) => start <= range.start && range.start < next);
    if (own.length === 0 || own.some(({ object }) => object.kind === "Secret")) return line.replace(/\S/g, " ");
    return showEntriesAt(
      line,
      own.map(({ range }) => range.start - start),
    );
  });
  return lines.join("\n");
}

/** A line holds several values where it has a flow collection, an escaped document or a comment. */
function showEntriesAt(line: string, columns: readonly number[]): string {
  if (!/[{[,#\\]/.test(line)) return line;
  const shown = columns.map((start) => ({ start, end: start + (scalarEntry.exec(line.slice(start))?.[0].length ?? 0) }));
  return line.replace(/\S/g, (character, at: number) => (shown.some(({ start, end }) => start <= at && at < end) ? character : "•"));
}

/** A key, with its value if that is one word. */
const scalarEntry = /^"?[\w./-]+"?(?::(?: ?"?[\w./:@-]+"?(?= *(?:[,}\]#\r]|$)))?)?/;
