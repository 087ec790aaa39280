/**
 * Finds the API server's errors in the output of kubectl, Helm, Flux, Argo CD, Terraform and Pulumi.
 * Only names and paths are kept: the values that an error quotes may be those of a Secret.
 */
import { stripVTControlCharacters } from "node:util";
import type { ManagerIdentity } from "../../shared/apply/model.ts";
import { type Refusal, refusals } from "./refusals.ts";

export interface ApplyError {
  readonly object: ObjectHint;
  /** The field path as kubectl prints it: `.spec.containers[name="web"].image`. */
  readonly path: string | undefined;
  readonly cause: ManagerIdentity | Refusal;
}

/** The parts of an object's identity that the error names. kubectl's conflicts name none. */
export type ObjectHint = Readonly<Partial<Record<"kind" | "namespace" | "name", string>>>;

/** A log ends with its error, so the end is kept. */
const maxLength = 1_000_000;
const maxErrors = 200;
/** How far before an error its object may be named. */
const contextLength = 800;

export function parseErrors(output: string): readonly ApplyError[] {
  const text = unwrap(output.slice(-maxLength));
  const unique = new Map<string, ApplyError>();
  for (const error of [...findConflicts(text), ...findRefusals(text)]) unique.set(JSON.stringify(error), error);
  return [...unique.values()].slice(0, maxErrors);
}

/** Undoes colours, CI timestamps, Terraform's frame, JSON and logfmt escapes, and line wrapping. */
function unwrap(output: string): string {
  const escapes: Readonly<Record<string, string>> = { n: " ", t: " ", r: " ", '"': '"', u0026: "&" };
  return stripVTControlCharacters(output)
    .replace(/^\[?\d{4}-\d\d-\d\dT[\d:.]{8,20}Z\]?/gm, "")
    .replace(/\\{1,8}(n|t|r|"|u0026)/g, (_, name: string) => escapes[name] ?? "")
    .replace(/[\s\u2502\u2577\u2575]+/g, " ");
}

const pathPattern = String.raw`(?:[^\s"\[\]]|\[[^\[\]]{0,300}\]){1,400}`;

function findConflicts(text: string): readonly ApplyError[] {
  const blocks = text.split("Apply failed with ", 10 * maxErrors);
  const heading = /conflicts? with "([^"]{0,128})"(?: with subresource "([^"]{1,64})")?(?: using ([\w./-]{1,300}))?(?: at [\dTZ:-]{20})?:/g;
  const field = new RegExp(String.raw` (?:- )?(\.${pathPattern})`, "y");
  return blocks.flatMap((block, index) => {
    const object = findObject(blocks[index - 1]?.slice(-contextLength) ?? "");
    return [...block.matchAll(heading)].flatMap(
      ({ 0: headingText, 1: manager = "", 2: subresource = "", 3: apiVersion = "", index: start }) => {
        const cause: ManagerIdentity = { manager, subresource, apiVersion, operation: apiVersion === "" ? "Apply" : "Update" };
        const errors: ApplyError[] = [];
        field.lastIndex = start + headingText.length;
        for (let match = field.exec(block); match !== null; match = field.exec(block))
          errors.push({ object, path: match[1]?.replace(/[:,.;']$/, ""), cause });
        return errors;
      },
    );
  });
}

function findRefusals(text: string): readonly ApplyError[] {
  const found = refusals.flatMap((cause) => [...text.matchAll(cause.pattern)].slice(0, maxErrors).map((match) => ({ cause, match })));
  const errors = found.map(({ cause, match }): ApplyError => {
    const end = match.index + match[0].length;
    // A validation error may quote a whole pod template between its path and its reason.
    const before = text.slice(Math.max(0, end - (cause.pathFrom === "validation" ? 20_000 : contextLength)), end);
    const path = match.groups?.path ?? findPath(cause, before, match[0].length);
    return { object: cause.isAboutFlags ? {} : findObject(before), path: path?.replace(/^\.?/, "."), cause };
  });
  // The generic reasons come last, and count only for fields without a specific one.
  const getErrorKey = ({ object, path }: ApplyError): string => JSON.stringify([object.name, object.kind, path]);
  const keys = errors.map(getErrorKey);
  return errors.filter((error, index) => error.path === undefined || keys.indexOf(getErrorKey(error)) === index);
}

function findPath({ pathFrom }: Refusal, text: string, reasonLength: number): string | undefined {
  if (pathFrom === undefined) return undefined;
  const types = [...text.matchAll(/: (?:Invalid value|Forbidden|Required value|Unsupported value|Duplicate value|Too long|Not found)/g)];
  const end = pathFrom === "schema" ? text.length - reasonLength : types.at(-1)?.index;
  return end === undefined
    ? undefined
    : new RegExp(String.raw` \[?(${pathPattern})$`).exec(` ${text.slice(Math.max(0, end - 400), end)}`)?.[1];
}

const [kind, namespace, name] = [
  String.raw`(?<kind>\w{1,63})`,
  String.raw`(?<namespace>[\w-]{0,63})`,
  String.raw`(?<name>[\w.:-]{0,252}\w)`,
];
const objectPatterns: readonly RegExp[] = [
  String.raw`object \(?${namespace}/${name};? \S{1,300} Kind=${kind}`,
  String.raw`Kind=${kind}: ${name}\) keeps changing`,
  `\\b${kind} "${name}" in namespace "${namespace}" exists`,
  String.raw`\b${kind}/${namespace}/${name} dry-run failed`,
  String.raw`\b${kind}/${name} is part of`,
  String.raw`(?:^|[ "])${kind}(?:\.[\w.-]{1,253})? "${name}"(?: is invalid|: the object has been)`,
  `(?:manifest for|reported that) "(?:${namespace}/)?${name}"`,
  `Error: (?:${namespace}/)?${name} failed to run apply`,
].map((source) => new RegExp(source, "g"));

/** The object named last, with what earlier mentions of the same name add. */
function findObject(text: string): ObjectHint {
  const mentions = objectPatterns.flatMap((pattern) => [...text.matchAll(pattern)]).sort((a, b) => a.index - b.index);
  const last = mentions.at(-1)?.groups;
  const inNamespace = mentions.findLast(({ groups }) => groups?.name === last?.name && groups?.namespace)?.groups?.namespace;
  return { ...(last?.kind && { kind: last.kind }), ...(inNamespace && { namespace: inNamespace }), ...(last?.name && { name: last.name }) };
}
