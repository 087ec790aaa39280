/** The objects of a release, with what is unknown about them. Rendering an ordinary chart takes one run of Helm. */
import { memoize } from "../../../shared/ownership/memoize.ts";
import { type Refusal, Refused, type Rendering } from "../model.ts";
import { type ChartScope, findScopes, findTemplate } from "./chart.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import { createRefusal, describeFailure } from "./failures.ts";
import type { HelmInputs, HelmRun, TemplateEdits } from "./model.ts";
import { type ProbedObject, probeObjects } from "./probe.ts";
import type { Declaration } from "./release.ts";
import { hideStoredValues } from "./storedValues.ts";
import type { TaintedBody } from "./taint.ts";
import {
  describeValues,
  disableChecks,
  disableLookupChecks,
  disableUpgradeChecks,
  findUnknownInputs,
  stubLookups,
  type TaintedInput,
  trapLookups,
} from "./unknownInputs.ts";
import { isSchemaFailure, isSchemaFile, makeOfflineSchema, parseViolations } from "./valuesSchema.ts";
import { type HelmObject, parseOutput } from "./yaml.ts";

export interface Manifest extends Output {
  readonly objects: readonly (ProbedObject & Pick<HelmObject, "template">)[];
}

interface Output extends Required<Pick<Rendering, "errors" | "leftOut" | "notes">> {
  readonly output: string;
  readonly crds?: readonly string[];
  /** The edits that made the chart render offline. Every later run needs them too. */
  readonly edits: TemplateEdits;
}

/** Throws `Refused`. */
export async function renderManifest(inputs: HelmInputs, runHelm: HelmRun): Promise<Manifest> {
  let unknown = analyzeInputs(inputs);
  const rendered = await renderOutput(inputs, unknown, runHelm);
  const run = withEdits(runHelm, rendered.edits);
  const { objects, unreadable } = parseOutput(rendered.output);

  // Where a lookup would make whole objects unknown, it is worth a run to learn that the chart never reaches it.
  const lookup = unknown.find(({ kind }) => kind === "lookup");
  const isCostly = lookup?.bodies.some(
    (body) => body.isTopLevel && isManifest(body.name) && (body.objectLines.size > 0 || body.outside === "value"),
  );
  const trap = isCostly ? trapLookups(inputs) : undefined;
  if (trap !== undefined && "output" in (await run({ edits: trap }))) unknown = unknown.filter((input) => input !== lookup);

  const probed = hideStoredValues(await probeObjects(objects, unknown, inputs, run), inputs.layers);
  const { declaredAt } = inputs.chart;
  const located = probed.map((object, index) => ({ ...object, template: objects[index]?.template ?? "" }));
  return {
    ...rendered,
    objects: located,
    leftOut: [
      ...rendered.leftOut,
      ...unreadable.map((template) => createGap(declaredAt, `the output of ${template} cannot be parsed`)),
      ...findConditionalObjects(inputs, unknown, located),
    ],
  };
}

/** The edits of the first run. `Manifest.edits` has more only where that run fails. */
export function listUsualEdits(inputs: HelmInputs): TemplateEdits {
  return disableLookupChecks(analyzeInputs(inputs));
}

const analyzeInputs = memoize(findUnknownInputs);

export function withEdits(run: HelmRun, edits: TemplateEdits): HelmRun {
  return (changes) => run({ ...changes, edits: [...(changes.edits ?? []), ...edits] });
}

async function renderOutput(inputs: HelmInputs, unknown: readonly TaintedInput[], run: HelmRun): Promise<Output> {
  const { chart, release, layers } = inputs;
  const schemas = release.skipSchemaValidation ? [] : [...chart.files].filter(([name]) => isSchemaFile(name));
  const validate = schemas.length > 0 && layers.every((layer) => layer.unknown === undefined);
  const notes: string[] = [];
  if (schemas.length > 0 && !validate) notes.push("values.schema.json was not checked: some values are unknown");
  else if (schemas.some(([, file]) => !makeOfflineSchema(file).isComplete))
    notes.push("values.schema.json was not fully checked: the schemas that it refers to are not fetched");

  const edits = listUsualEdits(inputs);
  let result = await run({ edits, validate });
  let errors: Output["errors"] = [];
  if ("stderr" in result && validate && isSchemaFailure(result.stderr)) {
    errors = parseViolations(result.stderr, inputs);
    if (errors.length === 0) notes.push("values.schema.json was not checked: Helm cannot use it offline");
    const unvalidated = await run({ edits });
    const [first] = errors;
    if ("stderr" in unvalidated && first !== undefined) throw new Refused("failed", first.message, first.file, first.range);
    result = unvalidated;
  }
  if ("output" in result) return { ...result, edits, errors, notes, leftOut: [] };
  if (result.notRun !== undefined) throw createRefusal(result, inputs);

  // The failure may come from what is unknown here. Then the objects are checked, and the failure is reported as a gap.
  const demandsPassword = /password|secret|credential/i.test(result.stderr) && (release.operation ?? "upgrade") === "upgrade";
  const asInstall = [...edits, ...(demandsPassword ? disableUpgradeChecks(inputs) : [])];
  const unknownChecks = disableChecks(unknown.flatMap(({ bodies }) => bodies));
  const relaxed = [...asInstall, ...unknownChecks];
  const stubs = stubLookups(unknown);
  const attempts = [
    ...(asInstall.length > edits.length ? [asInstall] : []),
    ...(unknownChecks.length > 0 ? [relaxed] : []),
    ...(stubs.length > 0 ? [[...relaxed, ...stubs]] : []),
  ];
  for (const attempt of attempts) {
    const retried = await run({ edits: attempt });
    if ("stderr" in retried) continue;
    const reason = attempt === asInstall ? "the upgrade may fail" : "the chart demands something that is only known at apply time";
    const gap = createGap(chart.declaredAt, `${reason}; ${describeFailure(result.stderr, inputs)}`);
    return {
      ...retried,
      edits: attempt,
      errors,
      notes,
      leftOut: [{ ...gap, kinds: [], ...(attempt === asInstall && { isUpgradeOnly: true }) }],
    };
  }
  throw createRefusal(result, inputs);
}

/** One gap for each unknown input that may add or remove objects. */
function findConditionalObjects(
  { chart, layers }: HelmInputs,
  unknown: readonly TaintedInput[],
  objects: Manifest["objects"],
): readonly Refusal[] {
  const origins = objects.map(({ template, unknownInputs = [] }) => ({ ...findTemplate(chart, template), unknownInputs }));
  const renderedScopes = new Set(origins.map(({ scope }) => scope));

  /**
   * Whether every conditional object was rendered. Then none is left out, and each reports itself that it may be
   * dropped.
   */
  function areAllRendered({ name, objectLines, allActions }: TaintedBody, scope: ChartScope, input: string): boolean {
    const rendered = origins.filter(
      (one) => one.name === name && one.scope === scope && one.unknownInputs.some((it) => it.name === input && it.decidesExistence),
    );
    const isCountable =
      [...objectLines].every(({ written }) => written.startsWith("kind:")) && !allActions().some(({ code }) => /\brange\b/.test(code));
    return isCountable && rendered.length === objectLines.size;
  }

  const opaque = layers.flatMap(({ unknown: values }) => (values && values.paths === undefined ? describeValues(values.unknown) : []));
  return unknown.flatMap(({ name, nextStep, bodies }) => {
    if (opaque.includes(name)) return createGap(chart.declaredAt, `${name} are not read, and may change what the chart renders`, nextStep);
    const conditional = bodies.flatMap((body) => {
      const { name: template, isTopLevel, objectLines } = body;
      const [line] = objectLines;
      if (!isTopLevel || line === undefined || !isManifest(template)) return [];
      const scope = findScopes(chart, template).find(
        (one) => (!one.isOptional || renderedScopes.has(one)) && !areAllRendered(body, one, name),
      );
      const file = chart.files.get(template);
      return scope && file ? { template, line, scope, file } : [];
    });
    if (conditional[0] === undefined) return [];
    const { template, line, scope, file } = conditional[0];
    const location = scope.isReadOnly ? scope.declaredAt : { file: file.file, range: { start: line.start, end: line.end } };
    const gap = createGap(location, `objects may be left out: ${template.slice(scope.folder.length)} depends on ${name}`, nextStep);
    const kinds = conditional.flatMap((one) => (one.line.written.startsWith("kind:") ? listKinds(one.file) : ""));
    return kinds.every((kind) => /^\w+$/.test(kind) && !kind.endsWith("List")) ? { ...gap, kinds } : gap;
  });
}

/** Lists a template's kinds as written, template actions included. */
function listKinds(template: ChartFile): readonly string[] {
  return [...getText(template).matchAll(/^kind:(.*)/gm)].map(([, kind = ""]) => kind.trim());
}

function isManifest(template: string): boolean {
  return !template.endsWith("NOTES.txt") && !template.startsWith("_", template.lastIndexOf("/") + 1);
}

function createGap(
  { file, range }: Omit<Declaration, "text">,
  reason: string,
  nextStep = "Compare with helm upgrade --dry-run=server",
): Refusal {
  return { code: "helm", message: reason, file, range, nextStep };
}
