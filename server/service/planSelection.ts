/** Renders and plans one unit in a session of its own, so that a broken unit cannot affect another and its memory is freed at once. */

import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { readRegularFile } from "../files/regularFile.ts";
import { decodeText } from "../files/textEncoding.ts";
import type { LastReleaseReader } from "../live/chartTargets.ts";
import type { NamedText, Plan, PlanOptions } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { listRenderGaps } from "../plan/planBuild.ts";
import { createSourceTexts } from "../plan/sourceTexts.ts";
import { listFindings } from "../plan/summary.ts";
import { isSetIn, type RenderedObject } from "../render/model.ts";
import type { RenderContext } from "../render/renderer.ts";
import { createReleaseReads, type ReleaseReads } from "./releaseReads.ts";
import type { Selection, Workspace } from "./selectUnits.ts";
import { planCrashed, planMisconfigured, withUnusedInputs } from "./unplannedInputs.ts";

export interface Planner extends Workspace, LastReleaseReader {
  render(unit: ApplyUnit, context: Pick<RenderContext, "trace" | "signal" | "readLastRelease">): Promise<RenderedUnit>;
  openSession(rendered: RenderedUnit | undefined, options?: PlanOptions): Session;
}

export interface PlannedSelection {
  readonly plan: Plan;
  /** The units that its objects declare. */
  readonly children: readonly ApplyUnit[];
}

export async function planSelection(planner: Planner, selection: Selection, options: PlanOptions): Promise<PlannedSelection> {
  const misconfigured = planMisconfigured(planner.files, selection);
  if (misconfigured !== undefined) return { plan: misconfigured, children: [] };
  return renderAndPlan(planner, selection, options).catch((error: unknown) => ({
    plan: planCrashed(selection, error),
    children: [],
  }));
}

async function renderAndPlan(planner: Planner, selection: Selection, options: PlanOptions): Promise<PlannedSelection> {
  const { unit, inputs, isWhole } = selection;
  if (unit.source.kind === "files") return planAsWritten(planner, selection, options);

  // Manifests that the unit passes on unchanged are analyzed as written: a rendering has lost their comments and spelling.
  const written = unit.source.kind === "kustomization" ? inputs.filter((input) => isAppliedUnchanged(planner, input)) : [];
  const releases = createReleaseReads(planner, unit, options);
  const render = (trace: "objects" | "fields"): Promise<RenderedUnit> =>
    planner.render(unit, { trace, ...releases.renderContext, ...(options.signal && { signal: options.signal }) });
  const needsFields = options.locations === true || (!isWhole && written.length < inputs.length);
  const rendered = await render(needsFields ? "fields" : "objects");
  if (rendered.rendering.refusal !== undefined) return planRefused(planner, selection, rendered, options);

  const isSet = (object: RenderedObject): boolean => inputs.some(({ path = "" }) => isSetIn(object, path));
  // A patch that only deletes sets nothing, so it may concern any object.
  const coversAll = isWhole || (written.length === 0 && !rendered.rendering.objects.some(isSet));
  const isCovered = (object: RenderedObject): boolean => coversAll || isSet(object);
  const writtenPaths = new Set(written.map(({ path }) => path));
  const isRendered = (object: RenderedObject): boolean => isCovered(object) && !writtenPaths.has(object.sources.get("")?.file);

  const planned = await withSession(planner.openSession(rendered, options), written, options, async (session, uris) => {
    const planWith = (one: RenderedUnit, planOptions: PlanOptions): Promise<Plan> =>
      settleAndPlan(session, unit, [...uris, session.openRendered(one, isRendered)], planOptions, releases);
    if (needsFields) return planWith(rendered, options);
    const { onDryRun, ...withoutDryRuns } = options;
    const first = await planWith(rendered, withoutDryRuns);
    // Tracing each field costs more runs of the tool, and only findings need it.
    if (listFindings([first]).every(({ file }) => writtenPaths.has(file))) return onDryRun ? planWith(rendered, options) : first;
    const traced = await render("fields");
    return planWith(traced.rendering.refusal === undefined ? traced : rendered, options);
  });
  const plan = withUnusedInputs(
    planned,
    rendered,
    inputs.filter(({ path }) => !writtenPaths.has(path)),
  );
  const covered = { ...rendered, rendering: { ...rendered.rendering, objects: rendered.rendering.objects.filter(isCovered) } };
  return {
    plan: options.snapshots && rendered.release !== undefined ? { ...plan, release: rendered.release } : plan,
    children: await planner.catalog.findChildUnits(coversAll ? rendered : covered),
  };
}

function isAppliedUnchanged({ catalog, files }: Planner, { path = "" }: NamedText): boolean {
  return files.getRole(path).kind === "manifest" && catalog.findUnitsUsing(path).length <= 1;
}

async function planAsWritten(planner: Planner, { unit, inputs }: Selection, options: PlanOptions): Promise<PlannedSelection> {
  const plan = await withSession(planner.openSession(undefined, options), inputs, options, (session, uris) =>
    settleAndPlan(session, unit, uris, options, createReleaseReads(planner, unit, options)),
  );
  const manifests = inputs.filter(({ path }) => path === undefined || planner.files.getRole(path).kind === "manifest");
  const declared = await Promise.all(manifests.map(({ name, path = name, text }) => planner.catalog.findUnitsDeclaredIn(path, text)));
  return { plan: markSyntaxErrors(plan, inputs), children: declared.flat() };
}

/** A document that looks like no object may be no YAML at all, and kubectl refuses the whole file for that. */
function markSyntaxErrors(plan: Plan, inputs: readonly NamedText[]): Plan {
  const withObjects = new Set(plan.objects.map(({ file }) => file));
  const applied = new Map(
    inputs.flatMap(({ name, path = name, text, isNamed }) => (isNamed || withObjects.has(path) ? [[path, text]] : [])),
  );
  const leftOut = plan.leftOut.map((document) => {
    const { file, range, broken } = document;
    const { kind, problems } = parseDocument(applied.get(file)?.slice(range.start, range.end) ?? "");
    const [first] = problems;
    if (broken || kind !== "broken" || first === undefined) return document;
    const { line } = plan.texts.positionAt(file, range.start + first.range.start);
    return { ...document, broken: true, reason: `line ${line + 1}: ${first.message}` };
  });
  return { ...plan, leftOut };
}

/** A unit that cannot be rendered is a gap. Its plain manifests are still checked, and its syntax errors reported. */
async function planRefused(
  planner: Planner,
  selection: Selection,
  rendered: RenderedUnit,
  options: PlanOptions,
): Promise<PlannedSelection> {
  const inputs = selection.inputs.filter(({ path = "" }) => planner.files.getRole(path).kind !== "template");
  const { plan, children } = await planAsWritten(planner, { ...selection, inputs }, options);
  const gaps = listRenderGaps(rendered);
  const texts = new Map([...rendered.rendering.files, ...selection.inputs.map(({ name, path = name, text }) => [path, text] as const)]);
  for (const { file, range } of gaps)
    if (range.end > 0 && !texts.has(file)) texts.set(file, await readRegularFile(file, maxBytes).then(decodeText, () => ""));
  const leftOut = plan.leftOut.filter(({ broken }) => broken);
  return { plan: { ...plan, gaps, leftOut, texts: createSourceTexts(texts, plan.objects) }, children };
}

const maxBytes = 10 * 1024 * 1024;

async function withSession(
  session: Session,
  inputs: readonly NamedText[],
  { signal }: PlanOptions,
  use: (session: Session, uris: readonly string[]) => Promise<Plan>,
): Promise<Plan> {
  const stop = (): void => session.dispose();
  signal?.addEventListener("abort", stop);
  try {
    for (const { name, ...input } of inputs) session.open({ ...input, uri: name, version: 1 });
    return await use(
      session,
      inputs.map(({ name }) => name),
    );
  } finally {
    signal?.removeEventListener("abort", stop);
    stop();
  }
}

async function settleAndPlan(
  session: Session,
  unit: ApplyUnit,
  uris: readonly string[],
  options: PlanOptions,
  releases: ReleaseReads,
): Promise<Plan> {
  const settle = (): Promise<unknown> => Promise.all(uris.map((uri) => session.settled(uri)));
  await settle();
  await releases.readManifests(session, uris);
  // The field managers found in the first round may require further reads.
  await settle();
  return session.planUnit(unit, uris, options);
}
