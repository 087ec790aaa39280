/** Reports the render problems on which the real tool fails too. */

import { valueAt } from "../../../shared/fieldpath/value.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { buildFails, releaseBlocked } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  getToolProfile,
  type SourceLocation,
  type UnitDecision,
  type UnitFindingDraft,
} from "../../desiredState/deployers/public.ts";
import type { RenderProblem } from "../../desiredState/render/public.ts";
import { explainPatchFailure } from "./patches/stalePatches.ts";

/** Lists the reasons why objects are missing from the rendering. */
export function listRenderProblems({ rendering }: RenderedUnit): readonly RenderProblem[] {
  const { refusal, leftOut = [] } = rendering;
  return refusal === undefined ? leftOut : [refusal, ...leftOut];
}

/** Lists all problems that the user is told of, as findings or as gaps. */
export function listReportedProblems(renderedUnit: RenderedUnit): readonly RenderProblem[] {
  return [...listRenderProblems(renderedUnit), ...(renderedUnit.rendering.possibleFailures ?? [])];
}

/** Locates a problem in a file. One that names only a folder is reported where the unit is declared. */
export function locateRenderProblem({ declaredAt }: ApplyUnit, { file, range }: RenderProblem): SourceLocation {
  return /\.\w+$|Kustomization$/.test(file) ? { file, range } : declaredAt;
}

/**
 * Creates a finding for each render problem on which the real tool fails too. `isNamed` says whether the user asked for
 * this unit. If not, the failure of an overlay that has no known deployer is only a warning.
 */
export function listBuildFailures(
  renderedUnit: RenderedUnit,
  isNamed = true,
  decision?: UnitDecision,
): readonly UnitFindingDraft[] {
  const { unit, name, rendering } = renderedUnit;
  const condition = findFailureCondition(unit, isNamed, decision);
  return listReportedProblems(renderedUnit).flatMap((problem): UnitFindingDraft | readonly never[] => {
    if (problem.failure === undefined) return [];
    const patchFailure = explainPatchFailure(renderedUnit, problem);
    const { detail = problem.message } = patchFailure ?? problem.failure;
    const { file, range } = patchFailure?.location ?? locateRenderProblem(unit, problem);
    return {
      rule: problem.failure.isGuard ? releaseBlocked : buildFails,
      unitName: name,
      operation: nameOperation(renderedUnit),
      ...(condition === undefined
        ? { verdict: "fails", detail }
        : { verdict: "failsIf", detail: `${condition}: ${detail}`, severity: "warning" }),
      causeTexts: listCauseTexts(problem),
      identity: JSON.stringify([condition, withoutPositions(detail)]),
      advice: patchFailure?.advice ?? formatNextStep(problem.nextStep ?? "Correct this and check again"),
      ...(problem.refusedFile !== undefined && { refusedFile: problem.refusedFile }),
      ...(patchFailure?.fixes && { fixes: patchFailure.fixes }),
      file,
      range:
        range.end > range.start && patchFailure === undefined
          ? range
          : widenToLine(rendering.files.get(file) ?? "", range.start),
    };
  });
}

function listCauseTexts({ code, message, failure = {} }: RenderProblem): readonly string[] {
  const { detail = message, missingObject, missingPath } = failure;
  // A problem that no tool reports is found in the sources, and so is located at its cause already.
  const toolError = code === "failed" ? detail : undefined;
  return [toolError, missingObject?.kind, missingObject?.name, missingPath].filter((text) => text !== undefined);
}

/** Removes the positions that tools and parsers quote in their errors: "web.yaml:5:17", "line 5" and "column 17". */
export function withoutPositions(toolError: string): string {
  return toolError.replace(/(?<=\.(?:ya?ml|json|tpl|txt|gotmpl)):\d{1,7}(?::\d{1,7})?|\b(?:line|column) \d{1,7}/g, "");
}

function findFailureCondition(
  { source, declaration, deployer, isBootstrap }: ApplyUnit,
  isNamed: boolean,
  decision: UnitDecision | undefined,
): string | undefined {
  if (decision?.cause === "suspended" || valueAt(deployer?.value, "spec", "suspend") === true)
    return "once it is resumed";
  if (decision?.cause === "unchanged" && decision.isChartEditable) return "once the chart version or the values change";
  return isNamed || declaration !== undefined || isBootstrap || source.kind === "chart"
    ? undefined
    : "if it is deployed";
}

function nameOperation({ unit, release }: RenderedUnit): UnitFindingDraft["operation"] {
  const { operation } = getToolProfile(unit);
  if (operation !== undefined) return operation;
  if (unit.source.kind !== "chart" || release?.operation === "template") return "Apply";
  return release?.operation === "install" ? "Install" : "Upgrade";
}

/** Returns the range from `start` to the end of its line, since the editor draws no squiggle for an empty range. */
function widenToLine(text: string, start: number): SourceLocation["range"] {
  return { start, end: start + (/^[^\r\n]*/.exec(text.slice(start))?.[0].length ?? 0) };
}
