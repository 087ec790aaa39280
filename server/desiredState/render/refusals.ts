/** Creates refusals, which say why something is not rendered and point at the value that causes it. */

import path from "node:path";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { pathExists, type ReadRefusal } from "../../io/files/public.ts";
import { type LocatedValue, locateKey, locateValueOnly } from "./locatedValues.ts";
import { type CertainFailure, type FileRange, RenderError, type Rendering, type RenderProblem } from "./model.ts";

export function createRenderProblemAt(
  offendingValue: LocatedValue,
  reason: string,
  nextStep: NextStep,
  code: RenderProblem["code"] = "broken",
): RenderProblem {
  return { code, message: reason, nextStep, ...locateKey(offendingValue) };
}

export function throwRenderErrorAt(
  offendingValue: LocatedValue,
  reason: string,
  nextStep: NextStep,
  code?: RenderProblem["code"],
): never {
  return throwRenderError(createRenderProblemAt(offendingValue, reason, nextStep, code));
}

export function throwRenderError({
  code,
  message,
  file,
  range,
  nextStep,
  shortMessage,
  failure,
  refusedFile,
}: RenderProblem): never {
  throw new RenderError(code, message, { file, range }, { nextStep, shortMessage, failure, refusedFile });
}

/** Refuses a unit for a reason that stops the real tool too. */
export function throwFailureAt(
  offendingValue: LocatedValue,
  reason: string,
  nextStep: string,
  failure: CertainFailure = {},
): never {
  return throwRenderError({ ...createRenderProblemAt(offendingValue, reason, nextStep), failure });
}

/** Describes a read that the policy refuses, at the value that names the file or else at the start of `file`. */
export function toReadProblem(
  { file: refusedFile, message, nextStep, effect }: ReadRefusal,
  file: string,
  referrer?: LocatedValue,
): RenderProblem {
  const location = referrer ? locateValueOnly(referrer) : { file, range: { start: 0, end: 0 } };
  return { code: "outside", message, nextStep, refusedFile, ...location, ...(effect === "fails" && { failure: {} }) };
}

/**
 * Refuses a path with a backslash, for a deployer that gets its files from Git. Windows would follow it as a separator,
 * but the deployer runs on Linux. `target` is the path as this host resolves it.
 */
export async function refuseBackslash(name: string, target: string, field: LocatedValue): Promise<void> {
  if (await isMissedForBackslash(name, target))
    throwFailureAt(field, `${name} is not there: on Linux, a backslash is part of the name`, "Use forward slashes");
}

export async function isMissedForBackslash(name: string, target: string): Promise<boolean> {
  return name.includes("\\") && (path.sep === "\\" || !(await pathExists(target)));
}

export function withoutCertainty({ failure: _, ...problem }: RenderProblem): RenderProblem {
  return problem;
}

/**
 * Turns a failure into a gap, if there is a `doubt`: something that only this check has or lacks, and that may have
 * caused the failure. It is worded to follow "the cause may be".
 */
export function withDoubt(problem: RenderProblem, doubt: string | undefined): RenderProblem {
  if (doubt === undefined || problem.failure === undefined) return problem;
  return { ...withoutCertainty(problem), message: `${problem.message} (the cause may be ${doubt})` };
}

/** Names what is unknown about a chart's objects, if that may be why kustomize has refused them. */
export function findDoubtInChartOutput(
  { objects, leftOut = [] }: Rendering,
  { failure }: RenderProblem,
): string | undefined {
  const readPointers = ["/apiVersion", "/kind", "/metadata/name", "/metadata/namespace", failure?.pointer ?? []].flat();
  const isRead = (pointer: string): boolean =>
    readPointers.some((read) => `${read}/`.startsWith(`${pointer}/`) || pointer.startsWith(`${read}/`));
  const input = objects
    .flatMap(({ unknownInputs = [] }) => unknownInputs)
    .find(
      ({ fields, incomplete, decidesExistence }) => decidesExistence || incomplete.length > 0 || fields.some(isRead),
    );
  if (input !== undefined) return input.name;
  return leftOut.some(({ kinds }) => kinds?.length !== 0) ? "objects of the chart that were not rendered" : undefined;
}

/** Returns the refusal of a caught `RenderError` error, and rethrows any other error. */
export function toRenderProblem(error: unknown): RenderProblem {
  if (error instanceof RenderError) return error.refusal;
  throw error;
}

/** Describes an unexpected exception. Its message is left out, since it may quote a Secret or name a temporary file. */
export function describeUnexpectedError(
  error: unknown,
  { file, range }: FileRange,
): RenderProblem & { readonly nextStep: string } {
  const name = error instanceof Error ? ("code" in error ? String(error.code) : error.name) : "unknown";
  return {
    code: "failed",
    message: `an unexpected error occurred (${name})`,
    nextStep: "If it happens again, report it as a bug",
    file,
    range,
  };
}

export function addRenderOmissions(rendering: Rendering, gaps: readonly RenderProblem[]): Rendering {
  return gaps.length === 0 ? rendering : { ...rendering, leftOut: [...(rendering.leftOut ?? []), ...gaps] };
}

/**
 * Reads a version or revision. Refuses a number: kustomize and the schemas of Flux and Argo CD reject it, and 1.10
 * would mean 1.1.
 */
export function readVersionField(field: LocatedValue | undefined): string | undefined {
  if (field === undefined || field.value === null) return undefined;
  return typeof field.value === "string"
    ? field.value
    : throwRenderErrorAt(field, "the version is not a string", "Put it in quotes");
}

/** Resolves to undefined if the rendering is refused. */
export function ignoreRefusal<T>(rendered: Promise<T>): Promise<T | undefined> {
  return rendered.catch((error: unknown) => {
    if (error instanceof RenderError) return undefined;
    throw error;
  });
}
