/**
 * Redacts Helm chart values in code frames, the source lines that are printed around a finding. Any chart value may end
 * up in a Secret, so only the values that findings refer to are shown. This applies to values files and to values that
 * are embedded in other documents.
 *
 * Invariant: every character keeps its offset.
 */

import { splitDocuments } from "../manifest/documents.ts";
import { kustomizationNames } from "../manifest/kustomizationNames.ts";
import type { Range } from "../manifest/model.ts";
import { parseDocument } from "../manifest/parseDocument.ts";
import { redactSecrets } from "./redactSource.ts";

/** What redaction needs to know of a finding. */
export interface FindingRange {
  readonly range: Range;
  readonly object: { readonly kind: string };
  readonly code: string;
  /**
   * Set if the finding reports an object's deletion and points at the chart value that causes the deletion. `empty`
   * means that Helm treats the value as false. A `set` value may be secret.
   */
  readonly causeValue?: "set" | "empty" | undefined;
}

/** The text of a file as code frames may show it, given the findings in it. */
export function redactForCodeFrames(file: string, text: string, findings: readonly FindingRange[]): string {
  let end = 0;
  const documents = splitDocuments(text).map(({ text: document }) => {
    const start = end;
    end += document.length;
    const documentFindings = findings.filter(({ range }) => start <= range.start && range.start < end);
    // Like a values file, a kustomization is not a Kubernetes object, but it holds chart values only under
    // `valuesInline`.
    const { kind, objects } = parseDocument(document);
    // An unparsable document may be a Helm values file. So may a template outside `templates/`, since values can
    // contain template expressions.
    const mayBeValues =
      kind === "other" || kind === "broken" || (kind === "template" && !/[\\/]templates[\\/]/.test(file));
    const isValuesFile = mayBeValues && !kustomizationNames.includes(getFileName(file));
    const configuresOtherObjects = documentFindings.some(
      ({ object }) => objects.length > 0 && objects.every(({ kind }) => kind !== object.kind),
    );
    const shownFindings = documentFindings.filter(({ causeValue }) => causeValue !== "set");
    if (isValuesFile) return redactExceptFindings(document, start, shownFindings.filter(isCausedByValueAtRange));
    return configuresOtherObjects || inlineValuesPattern.test(document)
      ? redactExceptFindings(redactSecrets(document), start, shownFindings)
      : redactSecrets(document);
  });
  // Hide the userinfo part of URLs, which may be a token.
  return documents.join("").replace(/(?<=:\/\/)[^\s/]+(?=@)/g, (user) => "•".repeat(user.length));
}

/** The last segment of a path. A backslash separates segments only if the path does not start with a slash. */
function getFileName(file: string): string {
  return file.split(file.startsWith("/") ? "/" : /[\\/]/).at(-1) ?? file;
}

/**
 * Whether the source line that is shown for an edit at this key path may hold a secret. The line is known to be safe
 * only if its key is an identifier such as `name` or `path`, outside of Helm values. A removal is never known to be
 * safe, because a neighbouring line is shown in place of the removed line.
 */
export function mayBeSecretEdit(keys: readonly string[], isRemoval: boolean): boolean {
  const isIdentity = !isRemoval && /^(?:name|namespace|path|releaseName|targetNamespace)$/.test(keys.at(-1) ?? "");
  return !isIdentity || keys.some((key) => /values|helm/.test(key));
}

/**
 * Whether a finding is caused by the value at its range. Other findings are placed at the top of the values file and
 * must not reveal the value there.
 */
function isCausedByValueAtRange({ range, code, causeValue }: FindingRange): boolean {
  return range.start !== range.end && (code !== "removes-object" || causeValue === "empty");
}

/** Kinds and keys under which deployers and kustomize take values or variables. */
export const inlineValuesPattern: RegExp =
  /\b(?:HelmRelease|HelmChart|HelmChartConfig|ApplicationSet)\b|\b(?:helm|valuesInline|substitute|values\.ya?ml)["']?:/;

function redactExceptFindings(text: string, offset: number, findings: readonly FindingRange[]): string {
  let nextLineStart = offset;
  const lines = text.split("\n").map((line) => {
    const start = nextLineStart;
    nextLineStart += line.length + 1;
    const lineFindings = findings.filter(({ range }) => start <= range.start && range.start < nextLineStart);
    if (lineFindings.length === 0 || lineFindings.some(({ object }) => object.kind === "Secret"))
      return line.replace(/\S/g, " ");
    return redactExceptEntriesAt(
      line,
      lineFindings.map(({ range }) => range.start - start),
    );
  });
  return lines.join("\n");
}

/**
 * Redacts a line except for the entries that start at `columns`. A line can hold several values if it has a flow
 * collection, an escaped document or a comment.
 */
function redactExceptEntriesAt(line: string, columns: readonly number[]): string {
  if (!/[{[,#\\]/.test(line)) return line;
  const shownRanges = columns.map((start) => ({
    start,
    end: start + (scalarEntryPattern.exec(line.slice(start))?.[0].length ?? 0),
  }));
  return line.replace(/\S/g, (character, column: number) =>
    shownRanges.some(({ start, end }) => start <= column && column < end) ? character : "•",
  );
}

/** Matches a YAML key, and also its value if the value is a single word. */
const scalarEntryPattern = /^"?[\w./-]+"?(?::(?: ?"?[\w./:@-]+"?(?= *(?:[,}\]#\r]|$)))?)?/;
