/**
 * Assembles a chart with its dependencies in memory, as `helm dependency build` would on disk. The user's folder is
 * never written to.
 */

import path from "node:path";
import type { NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { LRUCache } from "../../../io/caching/lruCache.ts";
import { isVersionInRange, isVersionRange, type RemoteSource } from "../../../io/remoteSources/public.ts";
import { RenderError, type RenderProblem } from "../model.ts";
import { throwRenderError, toReadProblem, toRenderProblem } from "../refusals.ts";
import type { RenderContext } from "../renderer.ts";
import {
  type ChartFile,
  type ChartFiles,
  type ChartReader,
  createChartReader,
  getChartFileText,
} from "./chartFiles.ts";
import { readChartLock } from "./chartLock.ts";
import { type ChartDependency, readChartMetadata } from "./dependencies.ts";
import { readInstalledChart } from "./installedChart.ts";
import type { DeclarationLocation, Release } from "./release.ts";

export interface Chart {
  readonly files: ChartFiles;
  /** The chart itself and its subcharts, parents first. A subchart has one scope per alias. */
  readonly scopes: readonly ChartScope[];
  /**
   * `location` is the path that the chart was read from. Its symlinks and relative paths may not lead outside of
   * `root`.
   */
  readonly location: string;
  readonly root: string;
  readonly declaredAt: DeclarationLocation;
  /** The key paths of values.yaml whose real defaults are not known. */
  readonly unknownDefaults?: readonly (readonly string[])[] | undefined;
  readonly notes: readonly string[];
  /**
   * The problems found while assembling the chart: files that the read policy forbids, and reasons why `helm dependency
   * build` would fail. If that command would fail, the chart is assembled as `helm dependency update` would leave it.
   */
  readonly leftOut: readonly RenderProblem[];
}

export interface ChartScope {
  /** The chart's folder within `files`: empty, or ending with a slash. */
  readonly folder: string;
  /** The key path of this chart's values within the release's values; empty for the root chart. */
  readonly valuesPath: readonly string[];
  /** True if the chart is packed or fetched, so that findings are shown at `declaredAt` instead. */
  readonly isReadOnly: boolean;
  readonly canBeDisabledByValues: boolean;
  readonly declaredAt: DeclarationLocation;
}

export interface ChartLoadOptions extends Pick<RenderContext, "sources" | "signal" | "readLastRelease"> {
  /** The repository's root. */
  readonly top: string;
  /** True for the plain helm command, which unlike the other deployers does not build missing dependencies. */
  readonly isHelmCommand?: boolean;
  readonly reader: ChartReader;
  /** Caches the files of fetched charts. They do not change, so all releases of a chart share them. */
  readonly fetchedChartCache: LRUCache<string, Promise<ChartFiles>>;
}

interface ChartContents extends Pick<Chart, "files" | "location" | "root" | "unknownDefaults"> {
  /** For a fetched chart, the line in the user's files that declares it. */
  readonly remoteDeclaration: DeclarationLocation | undefined;
}

const maxSubcharts = 500;
const maxDependencyDepth = 10;
const maxListedOmissions = 10;
const updateDependenciesAdvice = 'Run "helm dependency update"';

/** Loads a release's chart with all its dependencies. Throws `RenderError` if that is not possible. */
export async function loadChart(
  release: Release,
  { top, isHelmCommand, reader, fetchedChartCache, sources, signal, readLastRelease }: ChartLoadOptions,
): Promise<Chart> {
  const { chart, remote, values } = release;
  const files = new Map<string, ChartFile>();
  const fetchedFolders = new Set<string>();
  const notes: string[] = [];
  const leftOut: RenderProblem[] = [];
  let dependencyCount = 0;

  async function readRemoteChart(
    source: RemoteSource,
    folder: string,
    declaration: DeclarationLocation,
  ): Promise<ChartContents> {
    const name = source.kind === "chart" ? source.chart : folder || "the chart";
    const resolvedSource = await sources?.resolve(source, signal);
    if (resolvedSource === undefined)
      throwChartUnavailable(declaration, `${name} is not in the repository, and nothing is fetched`);
    if (resolvedSource.state === "missing")
      throwChartUnavailable(declaration, resolvedSource.reason, resolvedSource.nextStep);
    if (resolvedSource.note !== undefined) notes.push(resolvedSource.note);
    const location = path.join(resolvedSource.path, folder);
    const key = `${location}\n${resolvedSource.fetchedAt}`;
    const filesPromise = getOrCompute(fetchedChartCache, key, () =>
      createChartReader().readChart(location, resolvedSource.path),
    );
    filesPromise.catch(() => fetchedChartCache.delete(key));
    return {
      files: await relocateReadError(declaration, filesPromise),
      location,
      root: resolvedSource.path,
      remoteDeclaration: declaration,
    };
  }

  async function readDependency(
    { name, repository, version, declaredAt }: ChartDependency,
    parent: ChartContents,
  ): Promise<ChartContents> {
    const declaration = parent.remoteDeclaration ?? declaredAt;
    if (repository.startsWith("file://")) {
      const location = path.resolve(parent.location, repository.slice("file://".length));
      const localFiles = await relocateReadError(declaration, reader.readChart(location, parent.root));
      const localVersion = readChartMetadata(localFiles, "")?.version ?? "";
      if (isVersionRange(version) && !isVersionInRange(localVersion, version))
        addDependencyProblem(
          declaration,
          `${repository} has ${name} ${localVersion}, but the chart asks for ${version}`,
        );
      return { ...parent, location, files: localFiles };
    }
    if (repository === "" || sources === undefined)
      throwChartUnavailable(
        declaration,
        `charts/ lacks ${name}, and nothing is fetched`,
        'Run "helm dependency build" first',
      );
    return readRemoteChart({ kind: "chart", repository, chart: name, ...(version && { version }) }, "", declaration);
  }

  /** The dependencies that `charts/` lacks, each with the version to fetch. */
  function listMissingDependencies(
    { files: chartFiles, remoteDeclaration }: ChartContents,
    dependencies: readonly ChartDependency[],
  ): readonly ChartDependency[] {
    const vendoredCharts = findSubcharts(chartFiles, "").flatMap(
      (subchartFolder) => readChartMetadata(chartFiles, subchartFolder) ?? [],
    );
    const lock = readChartLock(chartFiles, dependencies);
    // A fetched or packed chart is installed with the subcharts that it ships, so their versions are not checked.
    const isEditable = remoteDeclaration === undefined && chartFiles.get("Chart.yaml")?.isPacked !== true;
    const missingDependencies = new Map<string, ChartDependency>();
    for (const [index, dependency] of dependencies.entries()) {
      const version = lock?.versions?.[index] ?? dependency.version;
      const vendoredVersions = vendoredCharts
        .filter(({ name }) => name === dependency.name)
        .map((vendoredChart) => vendoredChart.version);
      if (vendoredVersions.length === 0)
        missingDependencies.set(`${dependency.name} ${version}`, { ...dependency, version });
      else if (isEditable) checkVendoredVersion(dependency, version, vendoredVersions);
    }
    // Helm reads the lock file only to download what charts/ lacks, so an outdated lock matters only if a dependency is
    // missing.
    const [firstMissing] = missingDependencies.values();
    if (firstMissing !== undefined && lock !== undefined && lock.versions === undefined)
      addDependencyProblem(
        remoteDeclaration ?? firstMissing.declaredAt,
        `${lock.name} does not match the chart's dependencies, so it was ignored`,
      );
    return [...missingDependencies.values()];
  }

  /**
   * Checks a subchart in charts/ against its declared range and locked version. Helm uses an out-of-range subchart
   * anyway but drops its alias, which renders neither the old nor the intended release.
   */
  function checkVendoredVersion(
    dependency: ChartDependency,
    lockedVersion: string,
    vendoredVersions: readonly string[],
  ): void {
    const { name, alias, repository, version: range, declaredAt } = dependency;
    const hasVersionIn = (wantedRange: string): boolean =>
      !isVersionRange(wantedRange) || vendoredVersions.some((version) => isVersionInRange(version, wantedRange));
    if (repository !== "" && !hasVersionIn(range)) {
      const mismatch = `charts/ has ${name} ${vendoredVersions[0]}, but the chart asks for ${range}`;
      if (alias && alias !== name) throwChartUnavailable(declaredAt, mismatch, updateDependenciesAdvice);
      addDependencyProblem(declaredAt, mismatch);
    } else if (!hasVersionIn(lockedVersion))
      notes.push(
        `Helm uses ${name} ${vendoredVersions[0]} from charts/, not ${lockedVersion}${repository && ': run "helm dependency build"'}`,
      );
  }

  /** A dependency with a range is rendered as it is locked or vendored, whereas an update takes its newest version. */
  function reportUpdatedDependencies(
    { files: chartFiles }: ChartContents,
    dependencies: readonly ChartDependency[],
    missingNames: readonly string[],
  ): void {
    const isLocked = readChartLock(chartFiles, dependencies)?.versions !== undefined;
    for (const { name, repository, version, declaredAt } of dependencies) {
      const mayMove =
        repository !== "" && !repository.startsWith("file://") && !/^v?\d+\.\d+\.\d[\w.+-]*$/.test(version);
      if (mayMove && (isLocked || !missingNames.includes(name)))
        addDependencyProblem(declaredAt, `--dependency-update may fetch a newer ${name} than the one that was checked`);
    }
  }

  function addDependencyProblem({ file, range }: DeclarationLocation, message: string): void {
    leftOut.push({ code: "helm", message, file, range, nextStep: updateDependenciesAdvice, kinds: [] });
  }

  /**
   * Adds a chart's files under `folder`, then its missing dependencies. `depth` is undefined for a published
   * dependency, which already includes its own.
   */
  async function addChart(contents: ChartContents, folder: string, depth: number | undefined): Promise<void> {
    for (const [name, file] of contents.files) files.set(folder + name, file);
    if (contents.remoteDeclaration !== undefined) fetchedFolders.add(folder);
    if (depth === undefined) return;
    const dependencies = readChartMetadata(contents.files, "")?.dependencies ?? [];
    dependencyCount += dependencies.length;
    const [firstDependency] = dependencies;
    if (firstDependency === undefined) return;
    if (dependencyCount > maxSubcharts || depth > maxDependencyDepth)
      throwChartUnavailable(
        contents.remoteDeclaration ?? firstDependency.declaredAt,
        "the chart has too many or circular dependencies",
      );
    const missingDependencies = listMissingDependencies(contents, dependencies);
    const missingNames = [...new Set(missingDependencies.map(({ name }) => name))];
    const lacksOwnDependency = depth === 0 && contents.remoteDeclaration === undefined && missingNames.length > 0;
    if (lacksOwnDependency && release.updatesDependencies)
      reportUpdatedDependencies(contents, dependencies, missingNames);
    else if (lacksOwnDependency && isHelmCommand)
      notes.push(`charts/ lacks ${formatList(missingNames)}: run "helm dependency build" before the upgrade`);
    // Read all at once, so that one consent prompt covers all their hosts.
    const subcharts = await Promise.all(missingDependencies.map((dependency) => readDependency(dependency, contents)));
    for (const [index, subchart] of subcharts.entries())
      await addChart(
        subchart,
        `${folder}charts/dependency${index}.tgz/`,
        subchart.root === contents.root ? depth + 1 : undefined,
      );
  }

  /** An archive cannot be opened or edited, so its findings are shown at the top of the last values file. */
  async function locatePackedChart(): Promise<DeclarationLocation> {
    const range = { start: 0, end: 0 };
    const valuesPath = isReadOnly("") ? values.findLast((source) => typeof source === "string") : undefined;
    // A values file that cannot be read is reported when the values are loaded.
    const valuesFile = valuesPath && (await reader.readFile(valuesPath, top).catch(() => undefined));
    return valuesFile
      ? { file: valuesFile.file, text: getChartFileText(valuesFile), range }
      : { file: chart, text: "", range };
  }

  async function readRootChart(): Promise<ChartContents> {
    if (remote === undefined)
      return { files: await reader.readChart(chart, top), location: chart, root: top, remoteDeclaration: undefined };
    if (remote.source.kind !== "installed") return readRemoteChart(remote.source, chart, remote.declaredAt);
    const { note, ...contents } = await readInstalledChart(release, remote.declaredAt, readLastRelease);
    notes.push(note);
    return { ...contents, root: contents.location, remoteDeclaration: remote.declaredAt };
  }

  const rootChart = await readRootChart();
  await addChart(rootChart, "", 0);
  const isReadOnly = (folder: string): boolean =>
    fetchedFolders.has(folder) || files.get(`${folder}Chart.yaml`)?.isPacked === true;
  const chartDeclaration = isReadOnly("") ? remote?.declaredAt : readChartMetadata(files, "")?.declaredAt;
  const declaredAt = chartDeclaration ?? (await locatePackedChart());
  for (const refusal of [...reader.omissions.values()].slice(0, maxListedOmissions))
    if (refusal.effect === "lacks") notes.push(refusal.message);
    else leftOut.push(toReadProblem(refusal, declaredAt.file));
  const scopes = listChartScopes(files, declaredAt, isReadOnly);
  const { location, root, unknownDefaults } = rootChart;
  return { files, scopes, location, root, unknownDefaults, declaredAt, notes, leftOut };
}

function listChartScopes(
  files: ChartFiles,
  declaredAt: DeclarationLocation,
  isReadOnly: (folder: string) => boolean,
): ChartScope[] {
  const scopes: ChartScope[] = [
    { folder: "", valuesPath: [], isReadOnly: isReadOnly(""), canBeDisabledByValues: false, declaredAt },
  ];
  for (const parent of scopes) {
    const metadata = readChartMetadata(files, parent.folder);
    for (const folder of findSubcharts(files, parent.folder)) {
      const name = readChartMetadata(files, folder)?.name ?? "";
      const declaredDependencies = metadata?.dependencies.filter((candidate) => candidate.name === name) ?? [];
      for (const dependency of declaredDependencies.length === 0 ? [undefined] : declaredDependencies) {
        if (scopes.length > maxSubcharts) throwChartUnavailable(declaredAt, "the chart has too many subcharts");
        scopes.push({
          folder,
          valuesPath: [...parent.valuesPath, dependency?.alias ?? name],
          isReadOnly: isReadOnly(folder) || parent.isReadOnly,
          canBeDisabledByValues: parent.canBeDisabledByValues || dependency?.isOptional === true,
          declaredAt: (parent.isReadOnly ? parent : (dependency ?? metadata ?? parent)).declaredAt,
        });
      }
    }
  }
  return scopes;
}

function findSubcharts(files: ChartFiles, folder: string): readonly string[] {
  return [...files.keys()]
    .filter((name) => name.startsWith(folder) && /^charts\/[^/]+\/Chart\.yaml$/.test(name.slice(folder.length)))
    .map((name) => name.slice(0, -"Chart.yaml".length));
}

/** Finds the scopes that a chart file belongs to. There are several if its subchart has several aliases. */
export function findChartScopesOfFile({ scopes }: Chart, name: string): readonly ChartScope[] {
  const folder = scopes.findLast((scope) => name.startsWith(scope.folder))?.folder;
  return scopes.filter((scope) => scope.folder === folder);
}

export type ScopedChartFile = { readonly name: string; readonly scope: ChartScope; readonly file: ChartFile };

/** Finds a file by the name that Helm prints for it, such as "shop/charts/ALIAS/templates/web.yaml". */
export function findTemplate({ scopes, files }: Chart, printedName: string): ScopedChartFile | undefined {
  const pathInChart = printedName.slice(printedName.indexOf("/") + 1);
  for (const scope of scopes.toReversed()) {
    const prefix = scope.valuesPath.map((key) => `charts/${key}/`).join("");
    const name = scope.folder + pathInChart.slice(prefix.length);
    const file = files.get(name);
    if (pathInChart.startsWith(prefix) && file !== undefined) return { name, scope, file };
  }
  return undefined;
}

/** The files in a folder such as "templates/", of the chart and its subcharts. */
export function listChartFilesInFolder(chart: Chart, folder: string): ChartFiles {
  return new Map(
    [...chart.files].filter(([name]) => chart.scopes.some((scope) => name.startsWith(scope.folder + folder))),
  );
}

function relocateReadError<T>({ file, range }: DeclarationLocation, readPromise: Promise<T>): Promise<T> {
  return readPromise.catch((error: unknown) => throwRenderError({ ...toRenderProblem(error), file, range }));
}

function throwChartUnavailable(declaration: DeclarationLocation, reason: string, nextStep?: NextStep): never {
  throw new RenderError("remote", reason, declaration, { nextStep });
}

/** Whether Helm prints a template's output as objects, unlike notes and helpers. */
export function isManifestTemplate(template: string): boolean {
  return !template.endsWith("NOTES.txt") && !template.startsWith("_", template.lastIndexOf("/") + 1);
}
