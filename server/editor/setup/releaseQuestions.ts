/** Asks for the release of a chart or values file, if none is known or the cluster contradicts the assumed one. */

import path from "node:path";
import type { ClusterHelmRelease } from "../../../shared/messages.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList, truncateStart } from "../../../shared/util/text.ts";
import { listObjectsOfFile } from "../../applyPlan/analysis/public.ts";
import type { UnitBuild } from "../../applyPlan/builds/public.ts";
import { describeController, getControllerKey, helmCliDeployer } from "../../desiredState/deployers/public.ts";
import { installedChartReference, selectReleasesUsingFile } from "../../io/files/public.ts";
import { anyKey, type ReleaseDeployment } from "./deployments.ts";
import { type KnownRelease, toConfigPath, toReleaseEntry } from "./entries.ts";
import type { ReleaseRecord, SetupProposal, SetupQuestion, SetupScope } from "./model.ts";
import { type RankedRelease, rankReleases, toUnknownValues } from "./releaseMatches.ts";
import { compareDigests, digestFlags, mergeDigests, type ValueComparison } from "./valueDigests.ts";
import { readValuesFile } from "./valuesFiles.ts";

/** A deployment, with the name of the file that has its command. */
export interface Sourced<T> {
  readonly deployment: T;
  readonly source: string;
  /** Documentation also has examples that nobody runs. */
  readonly isFromDocs: boolean;
  /** Set if a condition decides whether the command runs, or variables decide its flags or its namespace. */
  readonly isUncertain: boolean;
}

export type SourcedRelease = Sourced<ReleaseDeployment>;

/** For a file without a release. */
export async function askForRelease(
  scope: SetupScope,
  deployments: readonly SourcedRelease[],
): Promise<SetupQuestion | undefined> {
  const candidates = deployments.filter(({ deployment }) => usesFile(deployment, scope.path));
  // Opening a package.json or a linter's settings is no reason to read every release.
  if (candidates.length === 0 && !/^[^.].{0,250}\.(?:ya?ml|tpl)$/.test(path.basename(scope.path))) return undefined;
  const records = await scope.records.list(scope);
  // A workflow's test installs, and the commands for other clusters, have no release here.
  const confirmed = candidates.filter(({ deployment }) => findInstalled(deployment, records) !== undefined);
  const confirmedQuestion = toReleaseQuestion(await proposeCommands(scope, confirmed, records));
  if (confirmedQuestion !== undefined) return confirmedQuestion;
  const ranked = await rankReleases(
    scope,
    records,
    deployments.map(({ deployment }) => deployment),
  );
  const matches = ranked.filter(({ match }) => match && match.differenceCount === ranked[0]?.match?.differenceCount);
  // A script that puts the same release into another namespace says where the next deploy goes.
  const namesakes = candidates.filter(
    ({ deployment, isFromDocs }) => !isFromDocs && matches.some(({ record }) => record.name === deployment.release),
  );
  return (
    toReleaseQuestion(await proposeCommands(scope, namesakes, records)) ??
    (await askAboutMatches(scope, matches)) ??
    toReleaseQuestion(await proposeCommands(scope, candidates, records))
  );
}

/** Lists the releases for the user to choose from. One that was not read is listed for each of its chart labels. */
export async function listReleaseChoices(
  scope: SetupScope,
  deployments: readonly SourcedRelease[],
): Promise<readonly ClusterHelmRelease[]> {
  const records = await scope.records.list(scope);
  const choices: ClusterHelmRelease[] = [];
  for (const { record, complete } of await rankReleases(
    scope,
    records,
    deployments.map(({ deployment }) => deployment),
  )) {
    const { name, namespace, charts } = record;
    const known = await complete();
    const entry = known && toReleaseEntry(scope, known);
    for (const { name: chartName, version: chartVersion } of charts.length === 0 ? [{}] : charts) {
      const chart = chartName && [chartName, chartVersion].filter(Boolean).join("-");
      choices.push({ name, namespace, chart, chartName, chartVersion, entry });
    }
  }
  return choices;
}

async function askAboutMatches(
  scope: SetupScope,
  matches: readonly RankedRelease[],
): Promise<SetupQuestion | undefined> {
  const [first, second] = matches;
  const subject = "the release";
  if (first?.match === undefined) return undefined;
  const { record, match } = first;
  const isOpen = match.files.some((file) => file.path === scope.path);
  if (second !== undefined) {
    const title = isOpen ? `These values fit ${matches.length} releases` : "This chart has several releases";
    return { title, subject, proposals: [] };
  }
  const { changedKeys, missingKeys, differenceCount } = match;
  const lead = isOpen ? "These values match" : "This chart runs as";
  const exception = differenceCount === 0 ? "" : `, except for ${formatList([...changedKeys, ...missingKeys], 2)}`;
  const known = await first.complete();
  if (known === undefined) {
    const title = `${lead} release ${record.name} in ${record.namespace}${exception}. Its chart was not found`;
    return { title, subject, proposals: [] };
  }
  const question = toReleaseQuestion(propose(scope, `${lead} ${describeRelease(scope, known)}${exception}`, known));
  if (question === undefined || changedKeys.length === 0) return question;
  // Nothing tells an edit that waits for its upgrade from a value that a flag overrides.
  const overridden = propose(scope, `The same, but the deploy sets ${formatList(changedKeys, 2)}`, {
    ...known,
    unknownValues: toUnknownValues([...changedKeys, ...missingKeys]),
  });
  return { ...question, proposals: [...question.proposals, ...overridden] };
}

/** For a chart's only release, which is checked as an upgrade without values until its own are named. */
export async function askForValues(
  scope: SetupScope,
  deployments: readonly SourcedRelease[],
  build: UnitBuild,
): Promise<SetupQuestion | undefined> {
  const { storedValues } = build.rendering;
  if (storedValues !== "read" && storedValues !== "unknown") return undefined;
  const question =
    toReleaseQuestion(await proposeCommandsOfRelease(scope, deployments, build)) ??
    (await askAboutMatches(scope, await rankReleases(scope, await listOwnRecords(scope, build), [])));
  if (question !== undefined || storedValues === "read") return question;
  return { title: `The values of release ${build.release?.name} were not read`, subject: "the release", proposals: [] };
}

function listLiveSnapshots({ context: { analysis } }: SetupScope, build: UnitBuild): readonly Snapshot[] {
  return listObjectsOfFile(analysis, build.file).flatMap((object) => {
    const snapshot = analysis.getSnapshot(object);
    return snapshot?.live.state === "live" ? snapshot : [];
  });
}

function listOwnRecords(scope: SetupScope, { release }: UnitBuild): Promise<readonly ReleaseRecord[]> {
  return scope.records.list(scope, ({ name, namespace }) => name === release?.name && namespace === release.namespace);
}

/**
 * Whether the cluster contradicts the release's Application or HelmRelease: that object does not exist, and the helm
 * command wrote the release's objects.
 */
export function isDeployedByHelmInstead(scope: SetupScope, build: UnitBuild): boolean {
  const key = build.deployer && getControllerKey(build.deployer);
  if (key === undefined) return false;
  const { state } = scope.context.sources.live.answer(build.file.target, key);
  return (
    (state === "absent" || state === "noSuchKind") &&
    listLiveSnapshots(scope, build).some(
      ({ live }) =>
        live.state === "live" && live.live.managedFields.some(({ manager }) => manager === helmCliDeployer.manager),
    )
  );
}

/** For `isDeployedByHelmInstead`. The verdict stays, with its condition, since a migration may be under way. */
export async function askForDeployer(
  scope: SetupScope,
  deployments: readonly SourcedRelease[],
  build: UnitBuild,
): Promise<SetupQuestion | undefined> {
  const { release, deployer } = build;
  if (release === undefined || deployer === undefined) return undefined;
  const { name, namespace, chart, remote, values } = release;
  const title = `Helm installed this as release ${name}`;
  const commandProposals = await proposeCommandsOfRelease(scope, deployments, build);
  const valuesFiles = values.filter((source) => typeof source === "string");
  const known = { release: name, namespace, chart: { path: chart }, valuesFiles, helmFlags: [], unknownValues: [] };
  const isKnown = commandProposals.length === 0 && remote === undefined;
  const proposals = isKnown ? propose(scope, title, known) : commandProposals;
  return {
    ...(toReleaseQuestion(proposals) ?? { title, proposals }),
    subject: "how it is applied",
    condition: `Once ${describeController(deployer)} exists`,
  };
}

/** Proposes the workspace's commands that deploy the file as the build's own release. */
async function proposeCommandsOfRelease(
  scope: SetupScope,
  deployments: readonly SourcedRelease[],
  build: UnitBuild,
): Promise<readonly SetupProposal[]> {
  const installed = await listOwnRecords(scope, build);
  const candidates = deployments.filter(
    ({ deployment }) => usesFile(deployment, scope.path) && findInstalled(deployment, installed) !== undefined,
  );
  return proposeCommands(scope, candidates, installed);
}

export function preferScripts<T extends Pick<Sourced<unknown>, "isFromDocs">>(commands: readonly T[]): readonly T[] {
  const scripted = commands.filter(({ isFromDocs }) => !isFromDocs);
  return scripted.length > 0 ? scripted : commands;
}

export function usesFile({ release, chart, valuesFiles }: ReleaseDeployment, file: string): boolean {
  const candidate = { name: release, chart: "path" in chart ? chart.path : "", values: valuesFiles };
  return selectReleasesUsingFile([candidate], file).length > 0;
}

/** Finds the one release in the cluster that the command may have installed. */
function findInstalled(
  { release, namespace }: ReleaseDeployment,
  installed: readonly ReleaseRecord[],
): ReleaseRecord | undefined {
  const isAnyNamespace = namespace === undefined || namespace.isUnknown;
  const [match, second] = installed.filter(
    (candidate) => candidate.name === release && (isAnyNamespace || candidate.namespace === namespace.text),
  );
  return second === undefined ? match : undefined;
}

/** Takes from the cluster what the command leaves to a variable. Undefined if the cluster does not show it. */
export function completeRelease(
  deployment: ReleaseDeployment,
  installed: readonly ReleaseRecord[],
): KnownRelease | undefined {
  const { namespace, version, chart } = deployment;
  const match = findInstalled(deployment, installed);
  if (namespace?.isUnknown && match === undefined) return undefined;
  const known = { ...deployment, namespace: match?.namespace ?? namespace?.text, version: version?.text };
  if (!version?.isUnknown || "path" in chart) return known;
  const label = match?.charts.find(({ name }) => chart.reference.endsWith(`/${name}`));
  return label?.version === undefined ? undefined : { ...known, version: label.version };
}

async function proposeCommands(
  scope: SetupScope,
  candidates: readonly SourcedRelease[],
  installed: readonly ReleaseRecord[],
): Promise<readonly SetupProposal[]> {
  const releases = [];
  for (const { deployment, ...origin } of candidates.slice(0, maxCommands)) {
    const known = completeRelease(deployment, installed);
    if (known === undefined) continue;
    const comparison = await compareWithRecord(scope, known, findInstalled(deployment, installed));
    const differenceCount = comparison?.differenceCount ?? 0;
    releases.push({ ...origin, known: narrowUnknownValues(known, comparison), differenceCount });
  }
  // The targets for a first install and for an upgrade are one deployment.
  const identify = ({ known }: { readonly known: KnownRelease }): string =>
    JSON.stringify({ ...known, helmFlags: known.helmFlags.filter(affectsUpgrade) });
  const distinct = [...groupBy(releases, identify).values()].map(([first]) => first);
  const fewest = Math.min(...distinct.map(({ differenceCount }) => differenceCount));
  const closest = distinct.filter(({ differenceCount }) => differenceCount === fewest);
  return preferScripts(closest).flatMap(({ known, source, isUncertain }) =>
    propose(
      scope,
      `${source} ${isUncertain ? "may deploy" : "deploys"} this as ${describeRelease(scope, known)}`,
      known,
    ),
  );
}

const maxCommands = 50;

function affectsUpgrade(flag: string): boolean {
  return flag !== "--create-namespace";
}

/** The keys that the command leaves to variables are no difference. */
async function compareWithRecord(
  scope: SetupScope,
  { valuesFiles, helmFlags, unknownValues }: KnownRelease,
  record: ReleaseRecord | undefined,
): Promise<ValueComparison | undefined> {
  if (record?.values === undefined) return undefined;
  const files = await Promise.all(valuesFiles.map((file) => readValuesFile(scope, file)));
  const variableValues = new Map([...record.values].filter(([key]) => unknownValues.includes(key)));
  const given = mergeDigests([...files.map(({ values }) => values), digestFlags(helmFlags), variableValues]);
  return compareDigests(given, record.values);
}

/** Where a command may set any value, the release shows which ones it did set. */
function narrowUnknownValues(known: KnownRelease, comparison: ValueComparison | undefined): KnownRelease {
  if (comparison === undefined || !known.unknownValues.includes(anyKey)) return known;
  return { ...known, unknownValues: toUnknownValues([...comparison.changedKeys, ...comparison.missingKeys]) };
}

const maxChartNameLength = 32;

function describeRelease(
  scope: SetupScope,
  { release, namespace, chart, valuesFiles, helmFlags }: KnownRelease,
): string {
  const place = namespace === undefined ? "" : ` in ${namespace}`;
  const otherFiles = valuesFiles.filter((file) => file !== scope.path).map((file) => path.basename(file));
  const chartName = truncateStart(
    "path" in chart ? toConfigPath(scope, chart.path) : chart.reference.replace(/^\w+:\/\//, ""),
    maxChartNameLength,
  );
  const isInChart = "path" in chart && scope.path.startsWith(chart.path + path.sep);
  const isInstalled = "reference" in chart && chart.reference === installedChartReference;
  const origin = isInChart || isInstalled ? "" : `, from ${chartName}`;
  // A switch such as --force-conflicts decides the verdict, so none is left out.
  const switches = helmFlags.filter((flag) => affectsUpgrade(flag) && !flag.startsWith("--set"));
  const extras = [...switches, ...otherFiles];
  return `release ${release}${place}${origin}${extras.length === 0 ? "" : `, with ${formatList(extras, switches.length + 2)}`}`;
}

export function propose(scope: SetupScope, title: string, known: KnownRelease): readonly SetupProposal[] {
  const entry = toReleaseEntry(scope, known);
  return entry === undefined ? [] : [{ title, entry }];
}

export function toReleaseQuestion(proposals: readonly SetupProposal[]): SetupQuestion | undefined {
  const [first, second] = proposals;
  if (first === undefined) return undefined;
  const subject = "the release";
  return second === undefined
    ? { title: first.title, subject, proposals, acceptLabel: "Use this" }
    : { title: `This may be deployed in ${proposals.length} ways`, subject, proposals };
}
