/** Accounts for the units and files that yield no planned object, so that none of them goes unreported. */

import path from "node:path";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { createUnitFinding } from "../../applyPlan/builds/public.ts";
import { assemblePlan, createRefusalFinding } from "../../applyPlan/plan/public.ts";
import type { Gap, InputFileText, Plan, RuleSettings, UnitFinding } from "../../applyPlan/types/public.ts";
import { unusedFile } from "../../checks/rules/public.ts";
import { getUnitEntryFile, type RenderedUnit, type Workspace } from "../../desiredState/catalog/public.ts";
import {
  getRepositoryRelativeName,
  locateFileStart,
  type SourceLocation,
} from "../../desiredState/deployers/public.ts";
import { describeUnexpectedError } from "../../desiredState/render/public.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";
import type { UnitSelection } from "./selectUnits.ts";
import { findDisabledEntry, isStaticPod } from "./unappliedInputs.ts";

/**
 * Returns an error plan if the unit's `.field-ownership.yaml` is invalid. The unit is then not rendered, since that
 * file could name any cluster or release. Plain manifests report the error themselves.
 */
export function createConfigErrorPlan(files: WorkspaceFiles, { unit }: UnitSelection): Plan | undefined {
  if (unit.source.kind === "files") return undefined;
  for (const file of [getUnitEntryFile(unit), unit.declaredAt.file]) {
    const reason = path.isAbsolute(file) ? files.getRules(file)?.error : undefined;
    if (reason !== undefined)
      return assemblePlan(unit, [{ leftOut: [{ ...locateFileStart(file), reason, broken: true }] }]);
  }
  return undefined;
}

/** Creates the plan of a file that no kustomization uses, which has only a note. */
export function createUnusedFilePlan(
  { unit, inputs }: UnitSelection,
  planner: Workspace & { getRuleConfig(file: string): RuleSettings },
): Plan {
  const { file } = unit.declaredAt;
  const text = inputs.find((input) => input.path === unit.declaredAt.file)?.text ?? "";
  const line = /^apiVersion:.*/m.exec(text);
  const range = { start: line?.index ?? 0, end: (line?.index ?? 0) + (line?.[0].length ?? 0) };
  const { files, catalog } = planner;
  const [entry] = [...catalog.findUnitsUsing(file), unit].flatMap((user) => findDisabledEntry(files, user) ?? []);
  const getName = (name: string): string => getRepositoryRelativeName(name, files.getWorkspaceScope().repositoryRoots);
  const subject = entry === undefined || entry.file === file ? "it" : `${getName(entry.file)}, which deploys it,`;
  function explain(): { readonly detail: string; readonly advice: string } {
    if (entry !== undefined)
      return {
        detail: `${subject} is commented out in ${getName(entry.disabledIn)}`,
        advice: "Restore that entry if it should be applied",
      };
    if (inputs.some((input) => isStaticPod(planner, input)))
      return {
        detail: "it looks like a static Pod, which no apply sends",
        advice: "Give it a manager in .field-ownership.yaml if one does",
      };
    return { detail: "no kustomization uses this file", advice: "List it if it should be applied" };
  }
  const draft = { rule: unusedFile, verdict: "notChecked", ...explain(), file, range } as const;
  const finding = createUnitFinding(draft, planner.getRuleConfig(file), text);
  return assemblePlan(unit, [{ findings: finding === undefined ? [] : [finding], texts: new Map([[file, text]]) }]);
}

/**
 * Whether the unit is a kustomize component that a folder search found, and that the user did not name. Such a
 * component is unused: if a kustomization included it, it would not be a unit of its own.
 */
export function isUnusedComponent({ unit, inputs }: UnitSelection): boolean {
  const isComponent = ({ path: file, text, isNamed }: InputFileText): boolean =>
    !isNamed && file === unit.declaredAt.file && /^kind: Component\b/m.test(text);
  return unit.deployer === undefined && inputs.some(isComponent);
}

export function createCrashPlan({ unit }: UnitSelection, error: unknown): Plan {
  const { message, nextStep, file, range } = describeUnexpectedError(error, locateFileStart(unit.declaredAt.file));
  return assemblePlan(unit, [{ gaps: [{ cause: "internal-error", reason: message, nextStep, file, range }] }]);
}

/**
 * Adds to the plan the explicitly named files that a kustomization does not read, and a gap or note if it renders no
 * objects.
 */
export function withUnusedInputs(
  plan: Plan,
  { unit, rendering }: RenderedUnit,
  inputs: readonly InputFileText[],
): Plan {
  if (unit.source.kind !== "kustomization") return plan;
  const unusedInputs = inputs.flatMap(({ name, path: file = name, isNamed }) =>
    isNamed && !rendering.files.has(file)
      ? { ...locateFileStart(file), reason: `${unit.name} does not apply this file`, broken: false }
      : [],
  );
  const leftOut = [...plan.leftOut, ...unusedInputs];
  if (inputs.length === 0 || rendering.objects.length + plan.objects.length + plan.gaps.length > 0)
    return { ...plan, leftOut };
  const reason = `${unit.name} renders no objects`;
  // A component that only patches has nothing to apply until a kustomization uses it.
  const isComponent = inputs.some(({ text, isNamed }) => !isNamed && /^kind: Component\b/m.test(text));
  // kubectl rejects an empty apply, so that is a gap. For a GitOps controller an empty folder is a common placeholder,
  // so it only gets a note.
  return unit.deployer === undefined && !isComponent
    ? {
        ...plan,
        leftOut,
        gaps: [{ ...unit.declaredAt, cause: "invalid-input", reason, nextStep: "List its manifests under resources" }],
      }
    : { ...plan, leftOut, notes: [...(plan.notes ?? []), reason] };
}

/**
 * Whether no input holds more than comments and document separators. kubectl rejects such an apply, and the usual cause
 * is a command that failed.
 */
export function areAllInputsEmpty(inputs: readonly InputFileText[]): boolean {
  return inputs.length > 0 && inputs.every(({ text }) => !/^\ufeff?[ \t]*(?!---[ \t]*$)[^\s#]/m.test(text));
}

export function withEmptyInputGap(plan: Plan): Plan {
  if (plan.unit.source.kind !== "files") return plan;
  const gap: Gap = {
    ...plan.unit.declaredAt,
    cause: "invalid-input",
    reason: "it holds no objects",
    nextStep: "Check the command that wrote it",
  };
  return { ...plan, gaps: [...plan.gaps, gap] };
}

export function withRefusedDocuments(
  plan: Plan,
  namedManifests: readonly InputFileText[],
  getConfig: (file: string) => RuleSettings,
): Plan {
  const textsByFile = new Map(namedManifests.map(({ name, path = name, text }) => [path, text]));
  const findings: UnitFinding[] = [];
  /** Reports the document as an error if the user named its file. Returns whether it did. */
  function report({ file, range }: SourceLocation, detail: string, advice: string | undefined): boolean {
    const text = textsByFile.get(file);
    if (text === undefined) return false;
    const finding = createRefusalFinding({ file, range }, text, { detail, advice }, getConfig(file));
    if (finding !== undefined) findings.push(finding);
    return finding?.severity === "error";
  }
  const gaps = plan.gaps.filter(
    (gap) => gap.cause !== "invalid-input" || !report(gap, gap.reason, gap.nextStep && formatNextStep(gap.nextStep)),
  );
  const leftOut = plan.leftOut.filter(
    (document) =>
      !document.isNoObject ||
      !report(
        document,
        "this is not a Kubernetes object",
        "Leave the file out. If it holds a chart's values, give it to --helm with --values",
      ),
  );
  return findings.length === 0 ? plan : { ...plan, findings: [...plan.findings, ...findings], gaps, leftOut };
}
