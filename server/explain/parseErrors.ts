/**
 * Finds the API server's errors in the output of kubectl, Helm, Flux, Argo CD, Terraform and Pulumi.
 * Only names and paths are kept: the values that an error quotes may be those of a Secret.
 */
import { stripVTControlCharacters } from "node:util";
import type { ManagerIdentity } from "../../shared/apply/model.ts";
import { type KnownApplyError, knownApplyErrors } from "./refusals.ts";

export interface ApplyError {
  readonly object: PartialObjectIdentity;
  /** The field path as kubectl prints it: `.spec.containers[name="web"].image`. */
  readonly path: string | undefined;
  readonly cause: ManagerIdentity | KnownApplyError;
}

/** The parts of an object's identity that the error text mentions. kubectl's conflict errors mention none. */
export type PartialObjectIdentity = Readonly<Partial<Record<"kind" | "namespace" | "name", string>>>;

/** Longer output is truncated from the start, because the error is at the end of a log. */
const maxOutputLength = 1_000_000;
const maxErrors = 200;
/** How many characters before an error are searched for the name of its object. */
const objectNameLookbehindLength = 800;

export function parseApplyErrors(output: string): readonly ApplyError[] {
  const text = stripLogFormatting(output.slice(-maxOutputLength));
  const uniqueErrors = new Map<string, ApplyError>();
  for (const error of [...parseConflictErrors(text), ...parseNonConflictErrors(text)]) uniqueErrors.set(JSON.stringify(error), error);
  return [...uniqueErrors.values()].slice(0, maxErrors);
}

/** Undoes colours, CI timestamps, Terraform's frame, JSON and logfmt escapes, and line wrapping. */
function stripLogFormatting(output: string): string {
  const escapes: Readonly<Record<string, string>> = { n: " ", t: " ", r: " ", '"': '"', u0026: "&" };
  return stripVTControlCharacters(output)
    .replace(/^\[?\d{4}-\d\d-\d\dT[\d:.]{8,20}Z\]?/gm, "")
    .replace(/\\{1,8}(n|t|r|"|u0026)/g, (_, name: string) => escapes[name] ?? "")
    .replace(/[\s\u2502\u2577\u2575]+/g, " ");
}

const pathPattern = String.raw`(?:[^\s"\[\]]|\[[^\[\]]{0,300}\]){1,400}`;

function parseConflictErrors(text: string): readonly ApplyError[] {
  const blocks = text.split("Apply failed with ", 10 * maxErrors);
  const headingPattern =
    /conflicts? with "([^"]{0,128})"(?: with subresource "([^"]{1,64})")?(?: using ([\w./-]{1,300}))?(?: at [\dTZ:-]{20})?:/g;
  const fieldPattern = new RegExp(String.raw` (?:- )?(\.${pathPattern})`, "y");
  return blocks.flatMap((block, index) => {
    const object = findLastNamedObject(blocks[index - 1]?.slice(-objectNameLookbehindLength) ?? "");
    return [...block.matchAll(headingPattern)].flatMap(
      ({ 0: headingText, 1: manager = "", 2: subresource = "", 3: apiVersion = "", index: start }) => {
        const cause: ManagerIdentity = { manager, subresource, apiVersion, operation: apiVersion === "" ? "Apply" : "Update" };
        const errors: ApplyError[] = [];
        fieldPattern.lastIndex = start + headingText.length;
        for (let match = fieldPattern.exec(block); match !== null; match = fieldPattern.exec(block))
          errors.push({ object, path: match[1]?.replace(/[:,.;']$/, ""), cause });
        return errors;
      },
    );
  });
}

function parseNonConflictErrors(text: string): readonly ApplyError[] {
  const refusalMatches = knownApplyErrors.flatMap((cause) =>
    [...text.matchAll(cause.pattern)].slice(0, maxErrors).map((match) => ({ cause, match })),
  );
  const errors = refusalMatches.map(({ cause, match }): ApplyError => {
    const end = match.index + match[0].length;
    // A validation error may quote a whole pod template between its path and its reason.
    const precedingText = text.slice(
      Math.max(0, end - (cause.fieldPathFormat === "validation" ? 20_000 : objectNameLookbehindLength)),
      end,
    );
    const path = match.groups?.path ?? findErrorFieldPath(cause, precedingText, match[0].length);
    return { object: cause.isAboutFlags ? {} : findLastNamedObject(precedingText), path: path?.replace(/^\.?/, "."), cause };
  });
  // Keep only the first error for each field. Generic refusals are listed last, so a specific one wins.
  const getErrorKey = ({ object, path }: ApplyError): string => JSON.stringify([object.name, object.kind, path]);
  const keys = errors.map(getErrorKey);
  return errors.filter((error, index) => error.path === undefined || keys.indexOf(getErrorKey(error)) === index);
}

function findErrorFieldPath({ fieldPathFormat }: KnownApplyError, text: string, reasonLength: number): string | undefined {
  if (fieldPathFormat === undefined) return undefined;
  const errorTypeMatches = [
    ...text.matchAll(/: (?:Invalid value|Forbidden|Required value|Unsupported value|Duplicate value|Too long|Not found)/g),
  ];
  const end = fieldPathFormat === "schema" ? text.length - reasonLength : errorTypeMatches.at(-1)?.index;
  return end === undefined
    ? undefined
    : new RegExp(String.raw` \[?(${pathPattern})$`).exec(` ${text.slice(Math.max(0, end - 400), end)}`)?.[1];
}

const [kindPattern, namespacePattern, namePattern] = [
  String.raw`(?<kind>\w{1,63})`,
  String.raw`(?<namespace>[\w-]{0,63})`,
  String.raw`(?<name>[\w.:-]{0,252}\w)`,
];
const objectMentionPatterns: readonly RegExp[] = [
  String.raw`object \(?${namespacePattern}/${namePattern};? \S{1,300} Kind=${kindPattern}`,
  String.raw`Kind=${kindPattern}: ${namePattern}\) keeps changing`,
  `\\b${kindPattern} "${namePattern}" in namespace "${namespacePattern}" exists`,
  String.raw`\b${kindPattern}/${namespacePattern}/${namePattern} dry-run failed`,
  String.raw`\b${kindPattern}/${namePattern} is part of`,
  String.raw`(?:^|[ "])${kindPattern}(?:\.[\w.-]{1,253})? "${namePattern}"(?: is invalid|: the object has been)`,
  `(?:manifest for|reported that) "(?:${namespacePattern}/)?${namePattern}"`,
  `Error: (?:${namespacePattern}/)?${namePattern} failed to run apply`,
].map((source) => new RegExp(source, "g"));

/** Returns the last object that the text mentions. Its namespace may come from an earlier mention of the same name. */
function findLastNamedObject(text: string): PartialObjectIdentity {
  const mentions = objectMentionPatterns.flatMap((pattern) => [...text.matchAll(pattern)]).sort((a, b) => a.index - b.index);
  const lastMention = mentions.at(-1)?.groups;
  const mentionedNamespace = mentions.findLast(({ groups }) => groups?.name === lastMention?.name && groups?.namespace)?.groups?.namespace;
  return {
    ...(lastMention?.kind && { kind: lastMention.kind }),
    ...(mentionedNamespace && { namespace: mentionedNamespace }),
    ...(lastMention?.name && { name: lastMention.name }),
  };
}
