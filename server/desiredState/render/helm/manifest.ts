/**
 * Renders the objects of a release and determines what is unknown about them offline. An ordinary chart needs only one
 * run of Helm.
 */

import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { hookAnnotation } from "../../../../shared/manifest/helmMetadata.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import type { NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import { storedValuesInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import type { FileRange, IdleHook, Rendering, RenderProblem } from "../model.ts";
import { throwRenderError, withDoubt } from "../refusals.ts";
import { type RenderingBaseline, rulesOutRandomValues } from "./baseline.ts";
import {
  hasUnresolvedValues,
  judgeHelmFailure,
  unansweredLookupMessage,
  unresolvedValueDoubt,
} from "./certainFailures.ts";
import {
  type Chart,
  type ChartScope,
  findChartScopesOfFile,
  findTemplate,
  isManifestTemplate,
  listChartFilesInFolder,
} from "./chart.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import { type DuplicateKey, listRepeatedKeys } from "./duplicateKey.ts";
import { explainHelmFailure, toHelmRenderError } from "./failures.ts";
import { outlineIdleHooks } from "./hookOutlines.ts";
import { selectHooks } from "./hooks.ts";
import { findLookupGuard, type LookupGuard } from "./lookupGuards.ts";
import type { HelmInputs, HelmResult, HelmRunChanges, HelmRunner, TemplateEdits } from "./model.ts";
import { markUnknownFields, type ObjectWithUnknownInputs, runHelmWithMarkers, usesRandomValues } from "./probe.ts";
import { listRereadScalars } from "./rereadScalars.ts";
import { reportSchemaReferences } from "./schemaReferences.ts";
import type { SecretChecksum } from "./secretChecksums.ts";
import { findStandInFields, markStandInFields } from "./standInFields.ts";
import { maskSecretStoredValues } from "./storedValues.ts";
import type { TaintedTemplateBody } from "./taint.ts";
import {
  describeValuesOrigin,
  disableFailAndRequiredCalls,
  disableLookupValidations,
  disableUpgradeValidations,
  findUnknownInputs,
  stubLookups,
  type UnknownChartInput,
} from "./unknownInputs.ts";
import { findUnterminatedTexts } from "./unterminatedTexts.ts";
import {
  isValuesSchemaFailure,
  isValuesSchemaFile,
  makeOfflineSchema,
  parseValuesSchemaViolations,
} from "./valuesSchema.ts";
import { confirmUnchangedFields, hasStandInAt } from "./withheldValues.ts";
import { type HelmObject, parseHelmOutput } from "./yaml.ts";

export interface ReleaseManifest extends RenderedOutput {
  readonly objects: readonly ObjectWithUnknownInputs[];
  /** The checksums that each object still has from stand-ins, for `resolveChecksums` to replace. */
  readonly checksumsPerObject: readonly (readonly SecretChecksum[])[];
  /** The keys that a map of the output has twice. */
  readonly duplicateKeys: readonly DuplicateKey[];
  readonly possibleFailures: readonly RenderProblem[];
  readonly idleHooks: readonly IdleHook[];
  readonly hookOutlines: NonNullable<Rendering["hookOutlines"]>;
}

interface RenderedOutput extends Required<Pick<Rendering, "errors" | "leftOut" | "notes">> {
  readonly output: string;
  readonly crds?: readonly string[];
  /** The template edits that were needed to render the chart offline. Every later run of Helm needs them too. */
  readonly edits: TemplateEdits;
}

/**
 * Renders a release's objects and marks the fields that depend on unknown inputs. Throws `RenderError` if Helm fails.
 * `firstResult` is the result of the run that `describeFirstRun` describes, if the caller has it already.
 */
export async function renderManifest(
  inputs: HelmInputs,
  runHelm: HelmRunner,
  firstResult?: HelmResult,
  baseline?: RenderingBaseline,
): Promise<ReleaseManifest> {
  const candidateInputs = findUnknownInputs(inputs);
  const rendering = renderOutput(inputs, candidateInputs, runHelm, firstResult).then((result) => {
    const { output, notes, idleHooks } = selectHooks(result.output, inputs.release);
    // Record the idle hooks only if Helm itself deploys the chart. Helm keeps hooks out of the release, so an upgrade
    // deletes an object that has become a hook.
    const locatedHooks = (inputs.release.includeHooks ? [] : idleHooks).map((hook) => toIdleHook(inputs.chart, hook));
    return {
      ...result,
      output,
      notes: [...result.notes, ...notes],
      idleHooks: locatedHooks,
      printedHooks: idleHooks,
      ...parseHelmOutput(output),
    };
  });
  // Further runs would fail like the first, so they wait for the edits that its retries find.
  if (firstResult !== undefined && "stderr" in firstResult) await rendering;
  const objectsPromise = rendering.then(({ objects }) => objects);
  const [{ objects, unparsableTemplates, printedHooks, ...renderedOutput }, { probe, standInFields }] =
    await Promise.all([
      rendering,
      runAlongsideFirstHelmRun(inputs, rendering, runHelm, async (run) => {
        const standInFields = await findStandInFields(inputs, run, objectsPromise);
        const mayBeRandom =
          standInFields?.some(({ unexplained }) => unexplained.length > 0) ??
          !(baseline && usesRandomValues(inputs) && rulesOutRandomValues(baseline, (await rendering).output, inputs));
        const probe = await runHelmWithMarkers(inputs, candidateInputs, run, objectsPromise, mayBeRandom);
        return { probe, standInFields };
      }),
      objectsPromise,
    ]);
  const markedObjects = markUnknownFields(objects, probe, inputs).map((object, index) => {
    const fields = standInFields?.[index];
    return fields ? confirmUnchangedFields(markStandInFields(object, fields, inputs), inputs) : object;
  });
  const probedObjects = maskSecretStoredValues(markedObjects, inputs.layers);
  const unterminatedTexts = findUnterminatedTexts(objects);
  const { declaredAt } = inputs.chart;
  const guard = await findLookupGuard(inputs, probe.taintedInputs, probedObjects, renderedOutput.edits, runHelm);
  const possibleFailures = await reportSchemaReferences(inputs, listSchemas(inputs), describeFirstRun(inputs), runHelm);
  return {
    ...renderedOutput,
    possibleFailures,
    objects: probedObjects.map((object, index) => {
      const unterminatedText = unterminatedTexts[index];
      const rereadScalars = objects[index] ? listRereadScalars(objects[index]) : [];
      return {
        ...object,
        ...(unterminatedText && { unterminatedText }),
        ...(rereadScalars.length > 0 && { rereadScalars }),
      };
    }),
    checksumsPerObject: standInFields?.map(({ checksums }) => checksums) ?? [],
    duplicateKeys: listRepeatedKeys(objects),
    hookOutlines: outlineIdleHooks(printedHooks, inputs.chart, probe),
    leftOut: [
      ...renderedOutput.leftOut,
      ...unparsableTemplates.map((template) =>
        createRenderGap(declaredAt, `the output of ${template} cannot be parsed`),
      ),
      ...listConditionalObjectGaps(inputs, probe.taintedInputs, probedObjects),
      ...(guard === undefined || renderedOutput.leftOut.length > 0 ? [] : [createLookupGuardGap(inputs, guard)]),
      ...reportUnservedLookup(inputs),
    ],
  };
}

/**
 * Locates a hook that this operation does not run. Such hooks are not traced, so the annotation is searched for in the
 * template's text.
 */
function toIdleHook(chart: Chart, { locatedValue: { value }, template }: HelmObject): IdleHook {
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const kind = stringAt(value, "kind") ?? "";
  const namespace = stringAt(value, "metadata", "namespace");
  const name = stringAt(value, "metadata", "name") ?? "";
  const source = findTemplate(chart, template);
  const start = source === undefined ? -1 : getChartFileText(source.file).search(/helm\.sh\/hook(?!-)/);
  const annotationRange = start < 0 ? { start: 0, end: 0 } : { start, end: start + hookAnnotation.length };
  const { file, range } = locateInTemplate(chart, source?.name ?? "", annotationRange);
  return { key: { apiVersion, kind, namespace, name }, file, range };
}

function createLookupGuardGap({ chart, lookups }: HelmInputs, { template, action }: LookupGuard): RenderProblem {
  const { name, ...location } = locateInTemplate(chart, template, { start: action.start, end: action.end });
  return {
    ...createRenderGap(location, `Helm may fail: a check in ${name} depends on a lookup that was not answered`),
    kinds: [],
    ...(lookups?.lacksOnlySecrets && { isSecretDenied: true }),
  };
}

/**
 * Reports a `lookup` in an API version that the cluster does not serve. The failure is certain unless an unknown input
 * may keep the real Helm from reaching the call.
 */
function reportUnservedLookup(inputs: HelmInputs): readonly RenderProblem[] {
  const { chart, lookups, layers } = inputs;
  if (lookups?.unserved === undefined) return [];
  const { apiVersion, kind, template, range } = lookups.unserved;
  const { name, ...location } = locateInTemplate(chart, template, range);
  const detail = `${name} looks up ${kind} in ${apiVersion}, which the cluster does not serve`;
  const [group = ""] = apiVersion.split("/");
  const isInChartCrds = [...listChartFilesInFolder(chart, "crds/").values()].some(({ content }) =>
    content.includes(`.${group}`),
  );
  const mayBeSkipped =
    chart.leftOut.length > 0 ||
    hasUnresolvedValues(inputs) ||
    layers.some(({ unknown }) => unknown !== undefined) ||
    findUnknownInputs(inputs).some(
      (input) => input.kind === "lookup" && input.bodies.some((body) => body.name === template),
    );
  const gap = createRenderGap(
    location,
    `Helm may fail: ${detail}`,
    "Install its CRD first, or guard the lookup with .Capabilities.APIVersions.Has",
  );
  const failure = { detail, isGuard: true, missingKind: { apiVersion, kind, isInChartCrds } } as const;
  return [{ ...gap, kinds: [], ...(isInChartCrds && { isUpgradeOnly: true }), ...(!mayBeSkipped && { failure }) }];
}

/**
 * Locates a range in a template. For a packed or fetched chart, returns the place where that chart is declared. `name`
 * is relative to the template's own chart or subchart.
 */
function locateInTemplate(chart: Chart, template: string, range: Range): FileRange & { readonly name: string } {
  const [scope] = findChartScopesOfFile(chart, template);
  const file = chart.files.get(template);
  const location = file === undefined || scope?.isReadOnly ? (scope ?? chart).declaredAt : { file: file.file, range };
  return { ...location, name: template.slice(scope?.folder.length) };
}

/**
 * Lists the template edits for the first run of Helm. If that run fails, its retries add further edits, which end up in
 * `ReleaseManifest.edits`.
 */
function listInitialTemplateEdits(inputs: HelmInputs): TemplateEdits {
  return disableLookupValidations(findUnknownInputs(inputs));
}

/**
 * Starts `work`, which runs Helm further times, without waiting for the first run of Helm to finish. If the first run
 * turns out to need more than the initial template edits, `work` is repeated with all the edits.
 */
export async function runAlongsideFirstHelmRun<T>(
  inputs: HelmInputs,
  firstRun: Promise<Pick<ReleaseManifest, "edits">>,
  runHelm: HelmRunner,
  work: (run: HelmRunner) => Promise<T>,
): Promise<T> {
  const runWithEdits = (edits: TemplateEdits): Promise<T> =>
    work((changes) => runHelm({ ...changes, edits: [...(changes.edits ?? []), ...edits] }));
  const initialEdits = listInitialTemplateEdits(inputs);
  const [{ edits }, result] = await Promise.all([firstRun, runWithEdits(initialEdits)]);
  return edits.length === initialEdits.length ? result : runWithEdits(edits);
}

/** Describes the run of Helm that prints the release's objects. */
export function describeFirstRun(
  inputs: HelmInputs,
): Required<Pick<HelmRunChanges, "edits" | "validatesSchema" | "listsExtras">> {
  const validatesSchema = listSchemas(inputs).length > 0 && inputs.layers.every((layer) => layer.unknown === undefined);
  return { edits: listInitialTemplateEdits(inputs), validatesSchema, listsExtras: true };
}

function listSchemas({ chart, release }: HelmInputs): readonly ChartFile[] {
  if (release.skipSchemaValidation) return [];
  return [...chart.files].filter(([name]) => isValuesSchemaFile(name)).map(([, file]) => file);
}

async function renderOutput(
  inputs: HelmInputs,
  taintedInputs: readonly UnknownChartInput[],
  runHelm: HelmRunner,
  firstResult: HelmResult | undefined,
): Promise<RenderedOutput> {
  const run: HelmRunner = (changes) => runHelm({ ...changes, listsExtras: true });
  const { chart, release } = inputs;
  const schemas = listSchemas(inputs);
  const firstRun = describeFirstRun(inputs);
  const { edits, validatesSchema } = firstRun;
  const notes: string[] = [];
  if (schemas.length > 0 && !validatesSchema) notes.push("values.schema.json was not checked: some values are unknown");

  let result = firstResult ?? (await runHelm(firstRun));
  let errors: RenderedOutput["errors"] = [];
  if ("stderr" in result && validatesSchema && isValuesSchemaFailure(result.stderr)) {
    errors = parseValuesSchemaViolations(result.stderr, inputs);
    if (errors.length === 0 && schemas.every((file) => makeOfflineSchema(file).isUnchanged)) {
      const message = "Helm cannot validate the values against values.schema.json";
      const nextStep = "Run helm lint for the reason, and correct the file";
      throwRenderError({ code: "failed", message, ...chart.declaredAt, nextStep, failure: { precedesValues: true } });
    }
    if (errors.length === 0) notes.push("values.schema.json was not checked: Helm cannot use it offline");
    errors = errors.filter(({ keys }) => !hasStandInAt(keys, inputs));
    const unvalidatedResult = await run({ edits });
    const [firstError] = errors;
    if ("stderr" in unvalidatedResult && firstError !== undefined) {
      const { message, file, range } = firstError;
      const problem = { code: "failed", message, file, range, nextStep: "Correct or remove the value" } as const;
      throwRenderError(
        withDoubt({ ...problem, failure: {} }, hasUnresolvedValues(inputs) ? unresolvedValueDoubt : undefined),
      );
    }
    result = unvalidatedResult;
  }
  if ("output" in result) return { ...result, edits, errors, notes, leftOut: [] };
  if (result.notRunReason !== undefined) throw toHelmRenderError(result, inputs);

  // Helm may have failed only because an input is unknown offline. Retry with fewer checks: if that works, the objects
  // are checked and the failure is reported as a gap.
  const areSecretsKnown =
    inputs.lookups?.secretEntries !== undefined &&
    taintedInputs.every(({ kind }) => kind !== "lookup" && kind !== "values");
  const demandsPassword =
    !areSecretsKnown &&
    /password|secret|credential/i.test(result.stderr) &&
    (release.operation ?? "upgrade") === "upgrade";
  const installLikeEdits = [...edits, ...(demandsPassword ? disableUpgradeValidations(inputs) : [])];
  const disabledCheckEdits = disableFailAndRequiredCalls(taintedInputs.flatMap(({ bodies }) => bodies));
  const relaxedEdits = [...installLikeEdits, ...disabledCheckEdits];
  const lookupStubEdits = stubLookups(taintedInputs);
  const attempts: TemplateEdits[] = [];
  if (installLikeEdits.length > edits.length) attempts.push(installLikeEdits);
  if (disabledCheckEdits.length > 0) attempts.push(relaxedEdits);
  const stubbedEdits = [...relaxedEdits, ...lookupStubEdits];
  if (lookupStubEdits.length > 0) attempts.push(stubbedEdits);
  let lastFailure = result;
  for (const attemptEdits of attempts) {
    const retryResult = await run({ edits: attemptEdits });
    if ("stderr" in retryResult) {
      lastFailure = retryResult;
      continue;
    }
    const reason =
      attemptEdits === installLikeEdits
        ? "the upgrade may fail"
        : "the chart demands something that is only known at apply time";
    const message =
      attemptEdits === stubbedEdits
        ? unansweredLookupMessage
        : `${reason}; ${explainHelmFailure(result.stderr, inputs).message}`;
    const isSecretDenied = inputs.lookups?.lacksOnlySecrets && taintedInputs.every(({ kind }) => kind === "lookup");
    const gap = { ...createRenderGap(chart.declaredAt, message), ...(isSecretDenied && { isSecretDenied }) };
    const leftOut = [{ ...gap, kinds: [], ...(attemptEdits === installLikeEdits && { isUpgradeOnly: true as const }) }];
    return { ...retryResult, edits: attemptEdits, errors, notes, leftOut };
  }
  return throwRenderError(judgeHelmFailure(result, lastFailure, inputs, taintedInputs));
}

/** One gap for each unknown input that may add or remove objects. */
function listConditionalObjectGaps(
  { chart, layers }: HelmInputs,
  taintedInputs: readonly UnknownChartInput[],
  objects: ReleaseManifest["objects"],
): readonly RenderProblem[] {
  const origins = objects.map(({ template, unknownInputs = [] }) => ({
    ...findTemplate(chart, template),
    unknownInputs,
  }));
  const renderedScopes = new Set(origins.map(({ scope }) => scope));

  /**
   * Whether all of a template's conditional objects were rendered. If so, no gap is needed, since each object itself
   * reports that the real apply may omit it.
   */
  function areAllObjectsRendered(
    { name, conditionalObjectLines, allActions }: TaintedTemplateBody,
    scope: ChartScope,
    input: string,
  ): boolean {
    const renderedObjects = origins.filter(
      (origin) =>
        origin.name === name &&
        origin.scope === scope &&
        origin.unknownInputs.some((unknownInput) => unknownInput.name === input && unknownInput.decidesExistence),
    );
    const isCountable =
      [...conditionalObjectLines].every(({ textWithActionsBlanked }) => textWithActionsBlanked.startsWith("kind:")) &&
      !allActions().some(({ code }) => /\brange\b/.test(code));
    return isCountable && renderedObjects.length === conditionalObjectLines.size;
  }

  const unreadSources = layers.flatMap(({ unknown: values }) => (values && values.paths === undefined ? values : []));
  return taintedInputs.flatMap(({ name, nextStep, bodies, variation }) => {
    // With a realistic value, the chart has rendered the objects that the real apply gets.
    if (variation !== undefined) return [];
    const source = unreadSources.find(({ unknown }) => describeValuesOrigin(unknown) === name);
    if (source !== undefined)
      return {
        ...createRenderGap(chart.declaredAt, `${name} are not read, and may change what the chart renders`, nextStep),
        // The plan names the objects whose deletion depends on stored values, and says nothing if there are none.
        ...(source.unknown === storedValuesInputName && { kinds: [] }),
        ...(source.isSecretDenied && { isSecretDenied: true as const }),
      };
    const conditionalTemplates = bodies.flatMap((body) => {
      const { name: template, isTopLevel, conditionalObjectLines } = body;
      const [line] = conditionalObjectLines;
      if (!isTopLevel || line === undefined || !isManifestTemplate(template)) return [];
      const scope = findChartScopesOfFile(chart, template).find(
        (candidate) =>
          (!candidate.canBeDisabledByValues || renderedScopes.has(candidate)) &&
          !areAllObjectsRendered(body, candidate, name),
      );
      const file = chart.files.get(template);
      return scope && file ? { template, line, scope, file } : [];
    });
    if (conditionalTemplates[0] === undefined) return [];
    const { template, line, scope, file } = conditionalTemplates[0];
    const location = scope.isReadOnly
      ? scope.declaredAt
      : { file: file.file, range: { start: line.start, end: line.end } };
    const gap = createRenderGap(
      location,
      `objects may be left out: ${template.slice(scope.folder.length)} depends on ${name}`,
      nextStep,
    );
    const kinds = conditionalTemplates.flatMap((conditionalTemplate) =>
      conditionalTemplate.line.textWithActionsBlanked.startsWith("kind:") ? listKinds(conditionalTemplate.file) : "",
    );
    return kinds.every((kind) => /^\w+$/.test(kind) && !kind.endsWith("List")) ? { ...gap, kinds } : gap;
  });
}

/** Lists a template's kinds as written, template actions included. */
function listKinds(template: ChartFile): readonly string[] {
  return [...getChartFileText(template).matchAll(/^kind:(.*)/gm)].map(([, kind = ""]) => kind.trim());
}

function createRenderGap({ file, range }: FileRange, message: string, nextStep?: NextStep): RenderProblem {
  return { code: "helm", message, file, range, nextStep: nextStep ?? "Compare with helm upgrade --dry-run=server" };
}
