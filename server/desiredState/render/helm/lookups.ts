/**
 * Answers a chart's `lookup` calls without giving Helm a cluster. Each call is rewritten to read from a table of
 * answers. Helm runs until a call misses its table, the object is read, and Helm runs again. A call that cannot be
 * answered stays as written, and its result unknown. A Secret is answered with stand-ins for its values.
 */

import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, stringsAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { hasSecretKindLine } from "../../../../shared/masking/maskSecret.ts";
import type { RenderingBaseline } from "./baseline.ts";
import { getChartFileText, isInChartFile } from "./chartFiles.ts";
import { findCopiedLookups } from "./inspectedStandIns.ts";
import { describeFirstRun } from "./manifest.ts";
import type { AnsweredLookups, HelmInputs, HelmResult, HelmRunChanges, LookupReader, TemplateEdits } from "./model.ts";
import { insertStandIns, type SecretEntry } from "./standIns.ts";
import { listTemplateActions, type TemplateAction } from "./templateSyntax.ts";
import { disableFailCalls, lookupCallPattern } from "./unknownInputs.ts";
import { parseHelmOutput } from "./yaml.ts";

/**
 * The answer for an API version that the cluster does not serve, on which Helm's `lookup` fails. It does not fail for a
 * missing kind in a served version.
 */
export const unservedApiAnswer = "unserved";
/** The answer for a Secret that the user may not read. The call stays unanswered. */
export const deniedSecretAnswer = "denied";
/**
 * The template code for `unservedApiAnswer`: an empty map, as `lookup` would return once the CRD is installed. The
 * space distinguishes it from an ordinary `(dict)`.
 */
const unservedApiCode = "(dict )";

export interface LookupResolution {
  readonly lookups: AnsweredLookups;
  /** Each `lookup` request that the chart made, with its answer written as a Go template expression. */
  readonly answers: readonly LookupAnswer[];
}

export interface ResolvedLookups {
  readonly resolution: LookupResolution;
  /** The given inputs with the answers. */
  readonly inputs: HelmInputs;
  /** The result of the release's first run of Helm, if that has happened on the way. */
  readonly firstResult?: HelmResult;
}

interface LookupCall {
  /** The template's name in the chart. */
  readonly name: string;
  readonly action: TemplateAction;
  /** The offsets of the word `lookup`, and of the end of its arguments. */
  readonly start: number;
  readonly end: number;
  /** Whether the call names the kind Secret literally. */
  readonly isForSecret: boolean;
}

interface LookupAnswer {
  /** The calls that get this answer. */
  readonly callIndexes: readonly number[];
  /** The call's arguments, as Helm's `toJson` prints them. */
  readonly key: string;
  readonly code: string | undefined;
  /** For a Secret that was read, the values for which `code` has stand-ins. */
  readonly secretEntries?: readonly SecretEntry[];
  /** Set for a Secret that the chart may not read, or for which stand-ins would not do. */
  readonly isWithheld?: true;
  readonly isSecretDenied?: true;
}

type ReadResult = Pick<LookupAnswer, "key" | "code" | "secretEntries" | "isSecretDenied">;

/** Each request costs a run of Helm. A chart that makes more gets no answers at all. */
const maxRequests = 20;
/** Every call has a table of its own, and its values are followed through the chart. */
const maxCalls = 500;
const maxAnswerLength = 1024 * 1024;
const missPattern = /own-lookup:(\d{1,9}):([\w+/=]{1,4000}):/;

/**
 * Finds the objects that a chart's `lookup` calls ask for, and reads them. Returns undefined if the chart has no call
 * that can be answered. `previous` is an earlier result for the same inputs. It is returned without running Helm if
 * reading the objects again gives the same answers.
 */
export async function resolveLookups(
  inputs: HelmInputs,
  read: LookupReader,
  runHelm: (inputs: HelmInputs, changes: HelmRunChanges) => Promise<HelmResult>,
  previous: LookupResolution | undefined,
  readLastManifest: () => Promise<string | undefined>,
  baseline?: RenderingBaseline,
): Promise<ResolvedLookups | undefined> {
  const calls = inputs.release.operation === "template" ? [] : listAnswerableCalls(inputs);
  if (calls.length === 0 || calls.length > maxCalls) return undefined;
  if (previous !== undefined) {
    const isCurrent = await Promise.all(
      previous.answers.map(async ({ key, code }) => (await readAnswer(key, read)).code === code),
    );
    if (isCurrent.every(Boolean)) return { resolution: previous, inputs: { ...inputs, lookups: previous.lookups } };
  }
  const lastManifest = calls.some(({ isForSecret }) => isForSecret) ? await readLastManifest() : undefined;
  const answers = [
    ...(await answerOwnSecrets(lastManifest ?? "", read, calls, inputs)),
    ...(await answerEarlierRequests(baseline?.lookupAnswers ?? [], read)),
  ];
  const resolveWith = (lookups: AnsweredLookups): ResolvedLookups => ({
    resolution: { answers, lookups },
    inputs: { ...inputs, lookups },
  });
  let hasFailed = false;
  for (let runCount = 0; runCount <= maxRequests; runCount++) {
    const resolved = resolveWith(rewriteCalls(inputs, calls, answers, "all"));
    if (resolved.resolution.lookups.edits.length === 0) return resolved;
    // A run without a miss prints the release's objects. So it stands in for the first run, unless that must skip
    // checks or has failed. Otherwise `fail` is disabled, so that the calls after it are reached too.
    const firstRun: ReturnType<typeof describeFirstRun> | undefined = hasFailed
      ? undefined
      : describeFirstRun(resolved.inputs);
    const isFirstRun = firstRun?.edits.length === 0;
    const result = await runHelm(
      { ...inputs, lookups: rewriteCalls(inputs, calls, answers, "reportMisses") },
      isFirstRun ? firstRun : { edits: disableFailCalls(inputs) },
    );
    if ("output" in result) return isFirstRun ? { ...resolved, firstResult: result } : resolved;
    const [, callIndex, encodedKey] = missPattern.exec(result.stderr) ?? [];
    if (encodedKey !== undefined) {
      const key = Buffer.from(encodedKey, "base64").toString();
      answers.push(assignAnswer(await readAnswer(key, read), Number(callIndex), calls, inputs));
    } else if (isFirstRun && baseline !== undefined && result.stderr.includes("execution error at (")) {
      // The chart accepts the real files and rejects the edit, so the calls after its check do not matter.
      return { ...resolved, firstResult: result };
    } else if (isFirstRun && result.notRunReason === undefined) hasFailed = true;
    else return resolveWith(rewriteCalls(inputs, calls, answers, "reached"));
  }
  return resolveWith({ edits: [], actions: new Set() });
}

/** Reads the last release's Secrets before the chart asks for them, which saves a run of Helm for each. */
async function answerOwnSecrets(
  lastManifest: string,
  read: LookupReader,
  calls: readonly LookupCall[],
  inputs: HelmInputs,
): Promise<LookupAnswer[]> {
  const keys = splitDocuments(lastManifest)
    .flatMap(({ text }) => (hasSecretKindLine(text) ? parseHelmOutput(text).objects : []))
    .flatMap(({ locatedValue }) => stringAt(locatedValue.value, "metadata", "name") ?? [])
    .slice(0, maxRequests)
    .map((name) => JSON.stringify(["v1", "Secret", inputs.release.namespace, name]));
  const answers = await Promise.all(keys.map((key) => readAnswer(key, read)));
  return answers
    .map((answer) => ({ ...answer, callIndexes: listSharingCalls(answer, calls, inputs) }))
    .filter(({ code, callIndexes }) => code !== undefined && callIndexes.length > 0);
}

/**
 * Reads again what the chart asked for before an edit, which saves a run of Helm for each request. Only plain objects
 * are taken over: a Secret or a failed request has effects even if no call asks for it any more.
 */
async function answerEarlierRequests(
  earlier: RenderingBaseline["lookupAnswers"],
  read: LookupReader,
): Promise<LookupAnswer[]> {
  const answers = await Promise.all(
    earlier
      .filter(({ key }) => stringsAt(parseJson(key).value)[1] !== "Secret")
      .map(async ({ key, callIndexes }) => ({ ...(await readAnswer(key, read)), callIndexes })),
  );
  return answers.filter(({ code }) => code !== undefined && code !== unservedApiCode);
}

/** Decides which calls get the answer to one call's request. */
function assignAnswer(
  answer: ReadResult,
  callIndex: number,
  calls: readonly LookupCall[],
  inputs: HelmInputs,
): LookupAnswer {
  const ownAnswer = { ...answer, callIndexes: [callIndex] };
  const [, kind, namespace, name] = stringsAt(parseJson(answer.key).value);
  const call = calls[callIndex];
  if (kind !== "Secret" || call === undefined) return ownAnswer;
  if (namespace !== inputs.release.namespace || name === "" || inspectsStandIns(call, answer, inputs))
    return { ...ownAnswer, isWithheld: true };
  return { ...answer, callIndexes: [callIndex, ...listSharingCalls(answer, calls, inputs)] };
}

/** Lists the calls that get a Secret unasked, since charts read the same one in several places. */
function listSharingCalls(answer: ReadResult, calls: readonly LookupCall[], inputs: HelmInputs): readonly number[] {
  const indexes = calls.flatMap((call, index) =>
    call.isForSecret && !inspectsStandIns(call, answer, inputs) ? [index] : [],
  );
  return (answer.code?.length ?? 0) * indexes.length > maxAnswerLength ? [] : indexes;
}

function inspectsStandIns(
  { start, name }: LookupCall,
  { secretEntries = [] }: ReadResult,
  { templates }: HelmInputs,
): boolean {
  return secretEntries.length > 0 && !findCopiedLookups(templates).has(`${start} ${name}`);
}

function listAnswerableCalls({ templates }: HelmInputs): readonly LookupCall[] {
  return [...templates].flatMap(([name, file]) =>
    (isInChartFile(file, "lookup") ? listTemplateActions(file) : []).flatMap((action) => {
      const matches = [...action.code.matchAll(lookupCallPattern)];
      if (matches.length > maxRequests) return [];
      const { start, code } = action;
      return matches.map(({ index }) => ({
        name,
        action,
        start: start + index,
        end: start + findCommandEnd(code, index),
        isForSecret: /^lookup +"v1" +"Secret"/.test(action.text.slice(index)),
      }));
    }),
  );
}

/** Finds where the command that starts at `start` ends: at a pipe, a closing parenthesis or the end of the action. */
function findCommandEnd(code: string, start: number): number {
  const actionEnd = code.length - (/\s-\}\}$/.test(code.slice(-4)) ? 4 : 2);
  let depth = 0;
  for (let offset = start; offset < actionEnd; offset++) {
    if (depth === 0 && (code[offset] === "|" || code[offset] === ")")) return offset;
    depth += code[offset] === "(" ? 1 : code[offset] === ")" ? -1 : 0;
  }
  return actionEnd;
}

async function readAnswer(key: string, read: LookupReader): Promise<ReadResult> {
  const unanswered = { key, code: undefined };
  const { value } = parseJson(key);
  const [apiVersion, kind, namespace, name, extra] = isList(value) ? value : [];
  if (
    typeof apiVersion !== "string" ||
    typeof kind !== "string" ||
    typeof namespace !== "string" ||
    typeof name !== "string"
  )
    return unanswered;
  const answer =
    extra === undefined ? await read({ apiVersion, kind, namespace, name }).catch(() => undefined) : undefined;
  if (answer === unservedApiAnswer) return { key, code: unservedApiCode };
  if (answer === deniedSecretAnswer) return { ...unanswered, isSecretDenied: true };
  if (!isMap(answer)) return unanswered;
  const standIns = kind === "Secret" ? insertStandIns(answer) : undefined;
  const code = printTemplateValue(standIns?.secret ?? answer);
  return code.length > maxAnswerLength
    ? unanswered
    : { key, code, ...(standIns && { secretEntries: standIns.entries }) };
}

/** Prints a value as template code. `fromJson` would turn integers into floats, which compare and print differently. */
function printTemplateValue(value: Value): string {
  if (isMap(value))
    return `(dict${[...value].map(([key, child]) => ` ${JSON.stringify(key)} ${printTemplateValue(child)}`).join("")})`;
  if (isList(value)) return `(list${value.map((item) => ` ${printTemplateValue(item)}`).join("")})`;
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return `(int64 ${value})`;
  return value === null ? "nil" : JSON.stringify(value);
}

/**
 * Rewrites each `lookup` call to read its result from a table of the known answers. A call stays as written if one of
 * its requests could not be answered.
 *
 * In mode `reportMisses`, a request that is not in the table makes Helm fail, with the request's arguments in the
 * error. Mode `reached` is for a run that failed early: calls that have made no request yet also stay as written.
 */
function rewriteCalls(
  { templates }: HelmInputs,
  calls: readonly LookupCall[],
  answers: readonly LookupAnswer[],
  mode: "reportMisses" | "all" | "reached",
): AnsweredLookups {
  const unansweredActions = new Set<TemplateAction>();
  const edits = calls.flatMap(({ name, action, start, end }, index): TemplateEdits => {
    const ownAnswers = answers.filter(({ callIndexes }) => callIndexes.includes(index));
    const isUnanswered = ownAnswers.some(({ code, isWithheld }) => code === undefined || isWithheld);
    if (isUnanswered || (mode === "reached" && ownAnswers.length === 0)) {
      unansweredActions.add(action);
      return [];
    }
    const table = `(dict${ownAnswers.map(({ key, code }) => ` ${JSON.stringify(key)} ${code}`).join("")})`;
    const helperName = `"own.lookup.${index}"`;
    const readTable = (check: string): TemplateEdits => [
      { name, start, end: start + "lookup".length, text: "list" },
      { name, start: end, end, text: ` | toJson${check} | get ${table} | default (dict) ` },
    ];
    const file = templates.get(name);
    if (mode !== "reportMisses" || file === undefined) return readTable("");
    const isKnown = `has . (list${ownAnswers.map(({ key }) => ` ${JSON.stringify(key)}`).join("")})`;
    const helper = `{{ define ${helperName} }}{{ if ${isKnown} }}{{ . }}{{ else }}{{ fail (print "own-lookup:${index}:" (b64enc .) ":") }}{{ end }}{{ end }}`;
    const fileEnd = getChartFileText(file).length;
    return [...readTable(` | include ${helperName}`), { name, start: fileEnd, end: fileEnd, text: helper }];
  });
  const actions = new Set(
    calls.filter(({ action }) => !unansweredActions.has(action)).map(({ name, action }) => `${action.start} ${name}`),
  );
  const entriesPerSecret = answers.flatMap(({ secretEntries, isWithheld }) =>
    secretEntries && !isWithheld ? [secretEntries] : [],
  );
  const unanswered = answers.filter(({ code, isWithheld }) => code === undefined || isWithheld);
  return {
    edits,
    actions,
    lacksOnlySecrets: unanswered.length > 0 && unanswered.every(({ isSecretDenied }) => isSecretDenied),
    unserved: findUnservedLookup(calls, answers),
    secretEntries: entriesPerSecret.length > 0 ? entriesPerSecret.flat() : undefined,
    hasWithheldSecret: answers.some(({ isWithheld }) => isWithheld),
  };
}

function findUnservedLookup(
  calls: readonly LookupCall[],
  answers: readonly LookupAnswer[],
): AnsweredLookups["unserved"] {
  const answer = answers.find(({ code }) => code === unservedApiCode);
  const call = calls.find((_, index) => answer?.callIndexes.includes(index));
  if (answer === undefined || call === undefined) return undefined;
  const [apiVersion = "", kind = ""] = stringsAt(parseJson(answer.key).value);
  return { apiVersion, kind, template: call.name, range: { start: call.start, end: call.end } };
}
