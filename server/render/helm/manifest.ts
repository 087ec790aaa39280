/** Renders the objects of a release and determines what is unknown about them offline. An ordinary chart needs only one run of Helm. */
import { memoize } from "../../../shared/ownership/memoize.ts";
import { type Refusal, Refused, type Rendering } from "../model.ts";
import { type ChartScope, findScopes, findTemplate, isManifestTemplate } from "./chart.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import { createRefusal, describeFailure } from "./failures.ts";
import { separateHooks } from "./hooks.ts";
import type { HelmInputs, HelmRun, TemplateEdits } from "./model.ts";
import { markUnknownFields, type ProbedObject, runProbe } from "./probe.ts";
import type { Declaration } from "./release.ts";
import { hideStoredValues } from "./storedValues.ts";
import type { TaintedBody } from "./taint.ts";
import {
  describeValuesOrigin,
  disableChecks,
  disableLookupChecks,
  disableUpgradeChecks,
  findUnknownInputs,
  stubLookups,
  type TaintedInput,
} from "./unknownInputs.ts";
import { isSchemaFailure, isSchemaFile, makeOfflineSchema, parseViolations } from "./valuesSchema.ts";
import { type HelmObject, parseOutput } from "./yaml.ts";

export interface Manifest extends RenderedOutput {
  readonly objects: readonly (ProbedObject & Pick<HelmObject, "template">)[];
}

interface RenderedOutput extends Required<Pick<Rendering, "errors" | "leftOut" | "notes">> {
  readonly output: string;
  readonly crds?: readonly string[];
  /** The template edits that were needed to render the chart offline. Every later run of Helm needs them too. */
  readonly edits: TemplateEdits;
}

/** Renders a release's objects and marks the fields that depend on unknown inputs. Throws `Refused` if Helm fails. */
export async function renderManifest(inputs: HelmInputs, runHelm: HelmRun): Promise<Manifest> {
  const candidateInputs = findUnknownInputsCached(inputs);
  const rendering = renderOutput(inputs, candidateInputs, runHelm).then((result) => {
    const { output, notes } = separateHooks(result.output, inputs.release);
    return { ...result, output, notes: [...result.notes, ...notes], ...parseOutput(output) };
  });
  const objectsPromise = rendering.then(({ objects }) => objects);
  const [{ objects, unparsableTemplates, ...renderedOutput }, probe] = await Promise.all([
    rendering,
    runBesideFirstRun(inputs, rendering, runHelm, (run) => runProbe(inputs, candidateInputs, run, objectsPromise)),
    objectsPromise,
  ]);
  const probedObjects = hideStoredValues(markUnknownFields(objects, probe, inputs), inputs.layers);
  const { declaredAt } = inputs.chart;
  const objectsWithTemplate = probedObjects.map((object, index) => ({ ...object, template: objects[index]?.template ?? "" }));
  return {
    ...renderedOutput,
    objects: objectsWithTemplate,
    leftOut: [
      ...renderedOutput.leftOut,
      ...unparsableTemplates.map((template) => createGap(declaredAt, `the output of ${template} cannot be parsed`)),
      ...listConditionalObjectGaps(inputs, probe.taintedInputs, objectsWithTemplate),
    ],
  };
}

/** The template edits for the first run of Helm. `Manifest.edits` has more only if that run fails. */
function listInitialEdits(inputs: HelmInputs): TemplateEdits {
  return disableLookupChecks(findUnknownInputsCached(inputs));
}

const findUnknownInputsCached = memoize(findUnknownInputs);

/** Starts further runs of Helm without waiting for the first. They are repeated if it turns out to need more than the initial edits. */
export async function runBesideFirstRun<T>(
  inputs: HelmInputs,
  firstRun: Promise<Pick<Manifest, "edits">>,
  runHelm: HelmRun,
  work: (run: HelmRun) => Promise<T>,
): Promise<T> {
  const workWith = (edits: TemplateEdits): Promise<T> =>
    work((changes) => runHelm({ ...changes, edits: [...(changes.edits ?? []), ...edits] }));
  const initialEdits = listInitialEdits(inputs);
  const [{ edits }, result] = await Promise.all([firstRun, workWith(initialEdits)]);
  return edits.length === initialEdits.length ? result : workWith(edits);
}

async function renderOutput(inputs: HelmInputs, taintedInputs: readonly TaintedInput[], runHelm: HelmRun): Promise<RenderedOutput> {
  const run: HelmRun = (changes) => runHelm({ ...changes, listsExtras: true });
  const { chart, release, layers } = inputs;
  const schemas = release.skipSchemaValidation ? [] : [...chart.files].filter(([name]) => isSchemaFile(name));
  const validate = schemas.length > 0 && layers.every((layer) => layer.unknown === undefined);
  const notes: string[] = [];
  if (schemas.length > 0 && !validate) notes.push("values.schema.json was not checked: some values are unknown");
  else if (schemas.some(([, file]) => !makeOfflineSchema(file).isComplete))
    notes.push("values.schema.json was not fully checked: the schemas that it refers to are not fetched");

  const edits = listInitialEdits(inputs);
  let result = await run({ edits, validate });
  let errors: RenderedOutput["errors"] = [];
  if ("stderr" in result && validate && isSchemaFailure(result.stderr)) {
    errors = parseViolations(result.stderr, inputs);
    if (errors.length === 0) notes.push("values.schema.json was not checked: Helm cannot use it offline");
    const unvalidatedResult = await run({ edits });
    const [firstError] = errors;
    if ("stderr" in unvalidatedResult && firstError !== undefined)
      throw new Refused("failed", firstError.message, firstError.file, firstError.range);
    result = unvalidatedResult;
  }
  if ("output" in result) return { ...result, edits, errors, notes, leftOut: [] };
  if (result.notRunReason !== undefined) throw createRefusal(result, inputs);

  // Helm may have failed only because an input is unknown offline. Retry with fewer checks: if that works, the objects are checked and the
  // failure is reported as a gap.
  const demandsPassword = /password|secret|credential/i.test(result.stderr) && (release.operation ?? "upgrade") === "upgrade";
  const installLikeEdits = [...edits, ...(demandsPassword ? disableUpgradeChecks(inputs) : [])];
  const disabledCheckEdits = disableChecks(taintedInputs.flatMap(({ bodies }) => bodies));
  const relaxedEdits = [...installLikeEdits, ...disabledCheckEdits];
  const lookupStubEdits = stubLookups(taintedInputs);
  const attempts = [
    ...(installLikeEdits.length > edits.length ? [installLikeEdits] : []),
    ...(disabledCheckEdits.length > 0 ? [relaxedEdits] : []),
    ...(lookupStubEdits.length > 0 ? [[...relaxedEdits, ...lookupStubEdits]] : []),
  ];
  for (const attemptEdits of attempts) {
    const retryResult = await run({ edits: attemptEdits });
    if ("stderr" in retryResult) continue;
    const reason =
      attemptEdits === installLikeEdits ? "the upgrade may fail" : "the chart demands something that is only known at apply time";
    const gap = createGap(chart.declaredAt, `${reason}; ${describeFailure(result.stderr, inputs)}`);
    return {
      ...retryResult,
      edits: attemptEdits,
      errors,
      notes,
      leftOut: [{ ...gap, kinds: [], ...(attemptEdits === installLikeEdits && { isUpgradeOnly: true }) }],
    };
  }
  throw createRefusal(result, inputs);
}

/** One gap for each unknown input that may add or remove objects. */
function listConditionalObjectGaps(
  { chart, layers }: HelmInputs,
  taintedInputs: readonly TaintedInput[],
  objects: Manifest["objects"],
): readonly Refusal[] {
  const origins = objects.map(({ template, unknownInputs = [] }) => ({ ...findTemplate(chart, template), unknownInputs }));
  const renderedScopes = new Set(origins.map(({ scope }) => scope));

  /**
   * Whether all of a template's conditional objects were rendered. If so, no gap is needed, since each object itself reports that the real
   * apply may omit it.
   */
  function areAllRendered({ name, objectLines, allActions }: TaintedBody, scope: ChartScope, input: string): boolean {
    const renderedObjects = origins.filter(
      (origin) =>
        origin.name === name &&
        origin.scope === scope &&
        origin.unknownInputs.some((unknownInput) => unknownInput.name === input && unknownInput.decidesExistence),
    );
    const isCountable =
      [...objectLines].every(({ blankedText }) => blankedText.startsWith("kind:")) &&
      !allActions().some(({ code }) => /\brange\b/.test(code));
    return isCountable && renderedObjects.length === objectLines.size;
  }

  const opaqueValueSources = layers.flatMap(({ unknown: values }) =>
    values && values.paths === undefined ? describeValuesOrigin(values.unknown) : [],
  );
  return taintedInputs.flatMap(({ name, nextStep, bodies }) => {
    if (opaqueValueSources.includes(name))
      return createGap(chart.declaredAt, `${name} are not read, and may change what the chart renders`, nextStep);
    const conditionalTemplates = bodies.flatMap((body) => {
      const { name: template, isTopLevel, objectLines } = body;
      const [line] = objectLines;
      if (!isTopLevel || line === undefined || !isManifestTemplate(template)) return [];
      const scope = findScopes(chart, template).find(
        (candidate) => (!candidate.isOptional || renderedScopes.has(candidate)) && !areAllRendered(body, candidate, name),
      );
      const file = chart.files.get(template);
      return scope && file ? { template, line, scope, file } : [];
    });
    if (conditionalTemplates[0] === undefined) return [];
    const { template, line, scope, file } = conditionalTemplates[0];
    const location = scope.isReadOnly ? scope.declaredAt : { file: file.file, range: { start: line.start, end: line.end } };
    const gap = createGap(location, `objects may be left out: ${template.slice(scope.folder.length)} depends on ${name}`, nextStep);
    const kinds = conditionalTemplates.flatMap((conditionalTemplate) =>
      conditionalTemplate.line.blankedText.startsWith("kind:") ? listKinds(conditionalTemplate.file) : "",
    );
    return kinds.every((kind) => /^\w+$/.test(kind) && !kind.endsWith("List")) ? { ...gap, kinds } : gap;
  });
}

/** Lists a template's kinds as written, template actions included. */
function listKinds(template: ChartFile): readonly string[] {
  return [...getText(template).matchAll(/^kind:(.*)/gm)].map(([, kind = ""]) => kind.trim());
}

function createGap(
  { file, range }: Omit<Declaration, "text">,
  reason: string,
  nextStep = "Compare with helm upgrade --dry-run=server",
): Refusal {
  return { code: "helm", message: reason, file, range, nextStep };
}
