/**
 * Finds the API server's errors in the output of kubectl, Helm, Flux, Argo CD, Terraform and Pulumi.
 * Only names and paths are kept: the values that an error quotes may be those of a Secret.
 */
import { stripVTControlCharacters } from "node:util";
import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import { deploymentFailures } from "./deploymentFailures.ts";
import { createCommandIdentifier, type FailedCommand } from "./failedCommand.ts";
import type { KnownApplyError } from "./knownError.ts";
import { objectRefusals } from "./refusals.ts";
import { relatedObjectErrors } from "./relatedObjects.ts";

export interface ApplyError {
  readonly object: PartialObjectIdentity;
  /** The field path as kubectl prints it: `.spec.containers[name="web"].image`. */
  readonly path: string | undefined;
  readonly cause: ManagerIdentity | KnownApplyError;
  readonly command: FailedCommand;
}

/** The errors of one response, which are all about the same object: its field conflicts, or one other error. */
export interface ApplyFailure {
  readonly errors: readonly ApplyError[];
  /** How often the output has this failure. Several objects can fail with the same text if it names none of them. */
  readonly count: number;
}

/** The parts of an object's identity that the error text mentions. kubectl's conflict errors mention none. */
export type PartialObjectIdentity = Readonly<Partial<Record<"kind" | "namespace" | "name", string>>>;

/** Longer output is truncated from the start, because the error is at the end of a log. */
const maxOutputLength = 1_000_000;
const maxErrors = 200;
/** How many characters before an error are searched for the name of its object. */
const objectNameLookbehindLength = 800;

export const knownApplyErrors: readonly KnownApplyError[] = [
  ...relatedObjectErrors,
  ...objectRefusals,
  ...deploymentFailures,
];

export function parseApplyFailures(output: string): readonly ApplyFailure[] {
  const text = stripPatchInputs(stripLogFormatting(output.slice(-maxOutputLength)));
  const failuresByText = new Map<string, ApplyFailure>();
  let remainingErrorCount = maxErrors;
  const identifyCommand = createCommandIdentifier(text);
  const otherErrors = parseNonConflictErrors(text, identifyCommand);
  for (const allErrors of [...parseConflictErrors(text, identifyCommand), ...otherErrors.map((error) => [error])]) {
    const key = JSON.stringify(allErrors.slice(0, maxErrors));
    const { errors, count } = failuresByText.get(key) ?? { errors: allErrors.slice(0, remainingErrorCount), count: 0 };
    if (count === 0) remainingErrorCount -= errors.length;
    if (errors.length > 0) failuresByText.set(key, { errors, count: count + 1 });
  }
  return [...failuresByText.values()];
}

/** Undoes colours, CI timestamps, Terraform's frame, JSON and logfmt escapes, and line wrapping. */
function stripLogFormatting(output: string): string {
  const escapes: Readonly<Record<string, string>> = { n: " ", t: " ", r: " ", '"': '"', u0026: "&" };
  return stripVTControlCharacters(output)
    .replace(/^\[?\d{4}-\d\d-\d\dT[\d:.]{8,20}Z\]?/gm, "")
    .replace(/warning: error calculating patch from openapi.*/g, "")
    .replace(/\\{1,8}(n|t|r|"|u0026)/g, (_, name: string) => escapes[name] ?? "")
    .replace(/[\s\u2502\u2577\u2575]+/g, " ");
}

/**
 * Removes the three whole objects that kubectl prints between an object's name and the reason why it could not compute
 * its patch.
 */
function stripPatchInputs(text: string): string {
  const [start = "", ...parts] = text.split("creating patch with: original:");
  return start + parts.map((part) => part.slice(Math.max(0, part.indexOf("} for: ")))).join("");
}

const pathPattern = String.raw`(?:[^\s"\[\]]|\[[^\[\]]{0,300}\]){1,400}`;

type CommandIdentifier = (offset: number) => FailedCommand;

const conflictPrefix = "Apply failed with ";

/** Returns the conflicts of each response. */
function parseConflictErrors(text: string, identifyCommand: CommandIdentifier): readonly (readonly ApplyError[])[] {
  const blocks = text.split(conflictPrefix, 10 * maxErrors);
  let nextOffset = 0;
  const headingPattern =
    /conflicts? with "([^"]{0,128})"(?: with subresource "([^"]{1,64})")?(?: using ([\w./-]{1,300}))?(?: at [\dTZ:-]{20})?:/g;
  const fieldPattern = new RegExp(String.raw` (?:- )?(\.${pathPattern})`, "y");
  return blocks.map((block, index) => {
    const object = findLastNamedObject(blocks[index - 1]?.slice(-objectNameLookbehindLength) ?? "");
    const command = identifyCommand(Math.max(0, nextOffset - conflictPrefix.length));
    nextOffset += block.length + conflictPrefix.length;
    const conflicts = [...block.matchAll(headingPattern)].flatMap(
      ({ 0: headingText, 1: manager = "", 2: subresource = "", 3: apiVersion = "", index: start }) => {
        const cause: ManagerIdentity = {
          manager,
          subresource,
          apiVersion,
          operation: apiVersion === "" ? "Apply" : "Update",
        };
        const errors: ApplyError[] = [];
        fieldPattern.lastIndex = start + headingText.length;
        for (let match = fieldPattern.exec(block); match !== null; match = fieldPattern.exec(block))
          errors.push({ object, path: match[1]?.replace(/[:,.;']$/, ""), cause, command });
        return errors;
      },
    );
    return [...new Map(conflicts.map((conflict) => [JSON.stringify(conflict), conflict])).values()];
  });
}

function parseNonConflictErrors(text: string, identifyCommand: CommandIdentifier): readonly ApplyError[] {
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
    const { groups = {} } = match;
    const path = groups.path ?? findErrorFieldPath(cause, precedingText, match[0].length);
    return {
      object:
        cause.isSentence || groups.name !== undefined ? toPartialIdentity(groups) : findLastNamedObject(precedingText),
      path: path?.replace(/^\.?/, "."),
      cause: { ...cause, reason: cause.reason.replace(/\{(\w+)\}/g, (_, group: string) => groups[group] ?? "") },
      command: identifyCommand(end),
    };
  });
  // Keep only the first error for each field. Generic refusals are listed last, so a specific one wins.
  const getErrorKey = ({ object, path }: ApplyError): string => JSON.stringify([object.name, object.kind, path]);
  const keys = errors.map(getErrorKey);
  return errors.filter((error, index) => error.path === undefined || keys.indexOf(getErrorKey(error)) === index);
}

function findErrorFieldPath(
  { fieldPathFormat }: KnownApplyError,
  text: string,
  reasonLength: number,
): string | undefined {
  if (fieldPathFormat === undefined) return undefined;
  const errorTypeMatches = [
    ...text.matchAll(
      /: (?:Invalid value|Forbidden|Required value|Unsupported value|Duplicate value|Too long|Too many|Not found)/g,
    ),
  ];
  const end = fieldPathFormat === "schema" ? text.length - reasonLength : errorTypeMatches.at(-1)?.index;
  return end === undefined
    ? undefined
    : new RegExp(String.raw` \[?(${pathPattern})$`).exec(` ${text.slice(Math.max(0, end - 400), end)}`)?.[1];
}

const kindPattern = String.raw`(?<kind>\w{1,63})`;
const namespacePattern = String.raw`(?<namespace>[\w-]{0,63})`;
const namePattern = String.raw`(?<name>[\w.:-]{0,252}\w)`;
const objectMentionPatterns: readonly RegExp[] = [
  String.raw`object \(?${namespacePattern}/${namePattern};? \S{1,300} Kind=${kindPattern}`,
  String.raw`Kind=${kindPattern}: ${namePattern}\) keeps changing`,
  `\\b${kindPattern} "${namePattern}" in namespace "${namespacePattern}" exists`,
  String.raw`\b${kindPattern}/${namespacePattern}/${namePattern} dry-run failed`,
  String.raw`\b${kindPattern}/${namePattern} is part of`,
  `Kind=${kindPattern}" Name: "${namePattern}", Namespace: "${namespacePattern}"`,
  `cannot patch "${namePattern}" with kind ${kindPattern}`,
  String.raw`(?:^|[ "])${kindPattern}(?:\.[\w.-]{1,253})? "${namePattern}"(?: is invalid|: the object has been)`,
  `(?:manifest for|reported that) "(?:${namespacePattern}/)?${namePattern}"`,
  `Error: (?:${namespacePattern}/)?${namePattern} failed to run apply`,
].map((source) => new RegExp(source, "g"));

/** Returns the last object that the text mentions. Its namespace may come from an earlier mention of the same name. */
function findLastNamedObject(text: string): PartialObjectIdentity {
  const mentions = objectMentionPatterns
    .flatMap((pattern) => [...text.matchAll(pattern)])
    .sort((a, b) => a.index - b.index);
  const lastMention = mentions.at(-1)?.groups;
  const mentionedNamespace = mentions.findLast(({ groups }) => groups?.name === lastMention?.name && groups?.namespace)
    ?.groups?.namespace;
  return toPartialIdentity({ ...lastMention, namespace: mentionedNamespace });
}

function toPartialIdentity({
  kind,
  namespace,
  name,
}: Readonly<Record<string, string | undefined>>): PartialObjectIdentity {
  return { ...(kind && { kind }), ...(namespace && { namespace }), ...(name && { name }) };
}
