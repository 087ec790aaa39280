/** `check`: what an apply of these files would be refused for, and where. */
import path from "node:path";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { type LineIndex, lineIndex } from "../../../shared/manifest/lineIndex.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { LiveAnswer } from "../../../shared/ownership/snapshot.ts";
import { filesOfKustomization } from "../../catalog/renderings.ts";
import { definitionsIn } from "../../files/customKinds.ts";
import { nameWithin } from "../../files/findFiles.ts";
import type { ObjectReport, Session, SkippedDocument } from "../../model/session.ts";
import { failed } from "../../queries/verifications.ts";
import { queryInBatches } from "../../service/batch.ts";
import type { CheckOptions } from "../arguments.ts";
import { type ReleaseInputs, releaseInputs, releaseNotes, withReleaseFound } from "../chart.ts";
import { cannotRead, cannotReadAll, givenDefinitions, type Input, type Inputs, type Reading, readInputs } from "../inputs.ts";
import { jsonReport } from "../jsonReport.ts";
import { type CheckedFile, type CheckedObject, type Environment, exitCodes, failingObjects, reasonsNotChecked } from "../model.ts";
import { notes } from "../notes.ts";
import { findRepositoryRoots, openSession, savedFiles } from "../openSession.ts";
import { printableJson, printLine } from "../printable.ts";
import { textReport } from "../textReport.ts";
import { foundLines, isValues, withoutSecrets } from "../withoutSecrets.ts";

/** Checks, prints and returns the exit code. */
export async function check(options: CheckOptions, environment: Environment): Promise<number> {
  const checked = await checkFiles(options, environment, async (_, file) => file);
  if (checked === undefined) return exitCodes.usage;
  const { files, isComplete } = checked;
  const isJson = options.output === "json";
  environment.stdout(isJson ? `${printableJson(jsonReport(files))}\n` : textReport(files, isColored(options, environment)));
  return isComplete ? exitCodeOf(files, options) : exitCodes.usage;
}

/**
 * Checks all that was named, and says on stderr what could not be looked at and as whom was looked. `look`: what else a command asks about each
 * file. Undefined where nothing could be checked; not complete where only a part could be read.
 */
export async function checkFiles<File extends CheckedFile>(
  options: CheckOptions,
  environment: Environment,
  look: (session: Session, file: CheckedFile) => Promise<File>,
): Promise<{ readonly files: readonly File[]; readonly isComplete: boolean } | undefined> {
  const reading = { ...environment, recursive: options.recursive };
  const manifests = await manifestInputs(options, environment);
  const saved = await readInputs(options.live === undefined ? [] : [options.live], reading);
  const given = await givenDefinitions(options.crds, reading);
  const released = await readInputs(options.released === undefined ? [] : [options.released], reading);
  const unread = [...manifests.problems, ...saved.problems, ...given.problems, ...released.problems];
  for (const problem of unread) printLine(environment.stderr, `error: ${problem}`);
  if (saved.problems.length + given.problems.length + released.problems.length > 0 || manifests.inputs.length === 0) return undefined;

  const repositoryRoots = findRepositoryRoots(
    manifests.inputs.map((input) => input.path),
    environment.cwd,
  );
  // What is applied together with its definition is judged by it.
  const definitions = [
    ...given.definitions,
    ...(manifests.definitions ?? []),
    ...manifests.inputs.flatMap(({ text, name, path = name }) => definitionsIn(text, nameWithin(path, repositoryRoots)).definitions),
  ];
  const only = options.kustomize && path.resolve(environment.cwd, options.kustomize);
  const where = { ...(await savedFiles(options, environment.cwd)), repositoryRoots, definitions };
  const verify = options.verify ? environment : undefined;
  const asked = new Set<string>();
  const checkAs = async (overlay: NonNullable<Parameters<typeof openSession>[3]>["overlay"], inputs: readonly Input[]) => {
    const session = openSession(options, where, environment, {
      overlay,
      release: manifests.release,
      released: released.inputs.map(({ text }) => text).join("\n---\n"),
    });
    return queryInBatches(session, inputs, async (input) => {
      if (options.readRelease) await readReleases(session, input.name, asked, environment);
      const file = await look(session, await checkedFile(session, input, verify));
      return { input, file, overlays: only === undefined && overlay === undefined ? await session.overlaysOf(input.name) : [] };
    }).finally(() => session.dispose());
  };
  const all = await checkAs(only === undefined ? undefined : { only }, manifests.inputs);
  // What several overlays use is checked as part of each.
  const ofOverlays: (typeof all)[number][] = [];
  for (const chosen of new Set(all.flatMap(({ overlays }) => overlays))) {
    const inputs = all.flatMap(({ input, overlays }) => (overlays.includes(chosen) ? input : []));
    ofOverlays.push(...(await checkAs({ chosen }, inputs)));
  }
  const files = all.flatMap(({ input, file, overlays }) =>
    overlays.length === 0 ? file : ofOverlays.flatMap((one) => (one.input === input ? one.file : [])),
  );
  const chart = withReleaseFound(options.chart, files, environment.cwd);
  if (chart !== options.chart) return checkFiles({ ...options, chart }, environment, look);
  const malformed = malformedSaved(files, saved.inputs);
  const said = [...malformed, ...releaseNotes(chart, files, environment.cwd), ...notes(files, options.live)];
  for (const line of said) printLine(environment.stderr, line);
  return { files, isComplete: unread.length + malformed.length === 0 };
}

async function manifestInputs(options: CheckOptions, environment: Environment): Promise<ReleaseInputs> {
  const { inputs, recursive, kustomize, chart } = options;
  if (chart !== undefined) return releaseInputs(chart, options, environment);
  const reading = { ...environment, recursive };
  return kustomize === undefined ? readInputs(inputs, reading) : kustomizedInputs(kustomize, reading);
}

/** `-k`: all files that the kustomization in a folder reaches. */
async function kustomizedInputs(name: string, reading: Reading): Promise<Inputs> {
  const folder = path.resolve(reading.cwd, name);
  const [top = folder] = findRepositoryRoots([path.join(folder, "kustomization.yaml")], reading.cwd);
  const found = await filesOfKustomization(folder, top);
  if ("problem" in found) return { inputs: [], problems: [cannotRead(name, found.problem)] };
  return readInputs(
    found.files.map((file) => path.relative(reading.cwd, file)),
    reading,
  );
}

async function checkedFile(session: Session, input: Input, verify: Environment | undefined): Promise<CheckedFile> {
  const { name, text } = input;
  const lines = lineIndex(text);
  const findings = await session.diagnosticsOf(name);
  const objects = await session.objectsOf(name);
  const isApplied = input.isNamed || objects.length > 0;
  const skipped = (await session.skippedOf(name)).map((one) => (isApplied ? orBroken(one, text, lines) : one));
  return {
    name,
    lines: findings.length === 0 ? lines : lineIndex(isValues(name, text) ? foundLines(text, findings) : withoutSecrets(text)),
    findings: findings.toSorted((a, b) => a.range.start - b.range.start),
    objects: verify === undefined ? objects : await verifyObjects(session, name, objects, verify),
    skipped,
    warnings: session.ruleWarningsOf(name),
  };
}

/** `--read-release`: what is read from where is said on stderr before it is. `asked`: the releases that were asked for already. */
async function readReleases(session: Session, name: string, asked: Set<string>, { stderr }: Pick<Environment, "stderr">): Promise<void> {
  for (;;) {
    const unknown = (await session.objectsOf(name)).flatMap(({ release, live, range }) => {
      if (release === undefined || release.isKnown || live.state !== "live" || live.source.from !== "cluster") return [];
      return { text: `release ${release.name} (context ${live.source.context}, namespace ${release.namespace})`, at: range.start };
    });
    const next = unknown.find(({ text }) => !asked.has(text));
    if (next === undefined) return;
    asked.add(next.text);
    printLine(stderr, `reading the Secret of Helm's ${next.text}: only its manifest is used`);
    const problem = await session.readReleaseAt(name, next.at);
    if (problem !== undefined) printLine(stderr, `warning: ${problem}`);
  }
}

/** `--verify`: each object's apply is tried on its server. What is sent where is said on stderr before it is. */
async function verifyObjects(
  session: Session,
  name: string,
  objects: readonly ObjectReport[],
  { stderr }: Pick<Environment, "stderr">,
): Promise<readonly CheckedObject[]> {
  const checked: CheckedObject[] = [];
  for (const report of objects) {
    const { start } = report.range;
    const plan = await session.verifyPlanAt(name, start);
    if ("problem" in plan) {
      checked.push({ ...report, verified: failed(plan.problem) });
      continue;
    }
    printLine(stderr, `dry run: sending ${plan.object} to context ${plan.context} (${plan.server}), as ${plan.as}`);
    checked.push({ ...report, verified: await session.verifyAt(name, start, plan) });
  }
  return checked;
}

/** What looks like no object may be no YAML at all: kubectl refuses a whole file for that. */
function orBroken(skipped: SkippedDocument, text: string, lines: LineIndex): SkippedDocument {
  const { start, end } = skipped.range;
  const { kind, problems } = parseDocument(text.slice(start, end));
  const [first] = problems;
  if (skipped.broken || kind !== "broken" || first === undefined) return skipped;
  return { ...skipped, broken: true, reason: `line ${lines.positionAt(start + first.range.start).line + 1}: ${first.message}` };
}

/** Only where an object was not found among the saved ones is it worth knowing whether all of them could be read. */
function malformedSaved(files: readonly CheckedFile[], saved: readonly Input[]): string[] {
  if (!files.some(({ objects }) => objects.some(({ live }) => live.state === "off"))) return [];
  return saved.flatMap(({ name, text }) =>
    splitDocuments(text)
      .map((document) => parseDocument(document.text))
      .filter(({ kind }) => kind === "broken")
      .map(({ problems }) => `error: ${cannotReadAll(name, problems[0]?.message ?? "it does not parse")}`),
  );
}

function isColored({ color }: CheckOptions, { terminal, variables }: Environment): boolean {
  if (color !== "auto") return color === "always";
  return terminal && !variables.NO_COLOR && variables.TERM !== "dumb";
}

/** `isStopped`: the apply, or whatever else the command predicts, will fail. */
export function exitCodeOf(
  files: readonly CheckedFile[],
  options: Pick<CheckOptions, "strict" | "live">,
  isStopped: boolean = failingObjects(files).length > 0 ||
    files.some(({ findings }) => findings.some(({ severity }) => severity === "error")),
): number {
  if (files.some(({ skipped }) => skipped.some(({ broken }) => broken))) return exitCodes.usage;
  if (isStopped) return exitCodes.findings;
  if (options.strict && reasonsNotChecked(files).length > 0) return exitCodes.findings;
  const verified = files.flatMap(({ objects }) => objects.flatMap((object) => object.verified ?? []));
  if (verified.some(({ accepted }) => accepted === false)) return exitCodes.findings;
  // Where saved objects were given nobody was to be asked; else even a missing kubeconfig leaves a question open.
  const unanswered = options.live === undefined && files.some(({ objects }) => objects.some(({ live }) => isUnanswered(live)));
  return unanswered || verified.some(({ outcome }) => outcome === "failed") ? exitCodes.unreachable : exitCodes.clean;
}

function isUnanswered({ state }: LiveAnswer): boolean {
  return ["denied", "signedOut", "unreachable", "slow", "pending", "off"].includes(state);
}
