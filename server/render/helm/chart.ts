/** Assembles a chart with its dependencies in memory, as `helm dependency build` would on disk. The user's folder is never written to. */
import path from "node:path";
import type { LruCache } from "../../common/lruCache.ts";
import type { RemoteSource } from "../../sources/model.ts";
import { isInRange, isRange } from "../../sources/versionRanges.ts";
import { type Refusal, Refused } from "../model.ts";
import type { RenderContext } from "../renderer.ts";
import { type ChartFile, type ChartFiles, type ChartReader, createChartReader } from "./chartFiles.ts";
import { readLock } from "./chartLock.ts";
import { type Dependency, readMetadata } from "./dependencies.ts";
import type { Declaration, Release } from "./release.ts";

export interface Chart {
  readonly files: ChartFiles;
  /** The chart itself and its subcharts, parents first. A subchart has one for each of its aliases. */
  readonly scopes: readonly ChartScope[];
  /** Where it was read, and the folder that its links and relative paths may not leave. */
  readonly location: string;
  readonly root: string;
  readonly declaredAt: Declaration;
  readonly notes: readonly string[];
  /** Why `helm dependency build` would fail. The chart is then assembled as after `helm dependency update`. */
  readonly leftOut: readonly Refusal[];
}

export interface ChartScope {
  /** The chart's folder within `files`: empty, or ending with a slash. */
  readonly folder: string;
  /** The keys under which its values are in those of the release. */
  readonly valuesPath: readonly string[];
  /** True if the chart is packed or fetched, so that findings are shown at `declaredAt` instead. */
  readonly isReadOnly: boolean;
  readonly isOptional: boolean;
  readonly declaredAt: Declaration;
}

export interface LoadOptions extends Pick<RenderContext, "sources" | "signal"> {
  /** The repository's root. */
  readonly top: string;
  readonly reader: ChartReader;
  /** Fetched charts do not change, so all releases of one share its files. */
  readonly fetched: LruCache<string, Promise<ChartFiles>>;
}

interface ChartContents extends Pick<Chart, "files" | "location" | "root"> {
  /** For a fetched chart, the user's line that names it. */
  readonly fetchedFor: Declaration | undefined;
}

const maxCharts = 500;
const maxDepth = 10;
const updateDependencies = 'Run "helm dependency update"';

/** Throws `Refused`. */
export async function loadChart({ chart, remote }: Release, { top, reader, fetched, sources, signal }: LoadOptions): Promise<Chart> {
  const files = new Map<string, ChartFile>();
  const fetchedFolders = new Set<string>();
  const notes: string[] = [];
  const leftOut: Refusal[] = [];
  let charts = 0;

  async function readRemote(source: RemoteSource, folder: string, at: Declaration): Promise<ChartContents> {
    const name = source.kind === "chart" ? source.chart : folder || "the chart";
    const found = await sources?.resolve(source, signal);
    if (found === undefined) refuse(at, `${name} is not in the repository, and nothing is fetched`);
    if (found.state === "missing") refuse(at, found.reason, found.nextStep);
    if (found.note !== undefined) notes.push(found.note);
    const location = path.join(found.path, folder);
    const key = `${location}\n${found.fetchedAt}`;
    const reading = fetched.get(key) ?? createChartReader().readChart(location, found.path);
    fetched.set(key, reading);
    reading.catch(() => fetched.delete(key));
    return { files: await reportAt(at, reading), location, root: found.path, fetchedFor: at };
  }

  async function readDependency({ name, repository, version, declaredAt }: Dependency, parent: ChartContents): Promise<ChartContents> {
    const at = parent.fetchedFor ?? declaredAt;
    if (repository.startsWith("file://")) {
      const location = path.resolve(parent.location, repository.slice("file://".length));
      const local = await reportAt(at, reader.readChart(location, parent.root));
      const found = readMetadata(local, "")?.version ?? "";
      if (isRange(version) && !isInRange(found, version))
        addGap(at, `${repository} has ${name} ${found}, but the chart asks for ${version}`);
      return { ...parent, location, files: local };
    }
    if (repository === "" || sources === undefined)
      refuse(at, `charts/ lacks ${name}, and nothing is fetched`, 'Run "helm dependency build" first');
    return readRemote(
      { kind: "chart", repository: repository.replace(/^(?:@|alias:)/, ""), chart: name, ...(version && { version }) },
      "",
      at,
    );
  }

  /** The dependencies that `charts/` lacks, each with the version to fetch. */
  function listMissing({ files: own, fetchedFor }: ChartContents, dependencies: readonly Dependency[]): readonly Dependency[] {
    const vendored = findSubcharts(own, "").flatMap((one) => readMetadata(own, one) ?? []);
    const lock = readLock(
      own,
      dependencies.map(({ entry }) => entry),
    );
    // Nobody updates the dependencies of a published chart before installing it.
    const isEditable = fetchedFor === undefined && own.get("Chart.yaml")?.isPacked !== true;
    const missing = new Map<string, Dependency>();
    for (const [index, dependency] of dependencies.entries()) {
      const version = lock?.versions?.[index] ?? dependency.version;
      const versions = vendored.filter(({ name }) => name === dependency.name).map((one) => one.version);
      if (versions.length === 0) missing.set(`${dependency.name} ${version}`, { ...dependency, version });
      else if (isEditable) checkVendored(dependency, version, versions);
    }
    // Helm reads the lock only to fill charts/.
    const [first] = missing.values();
    if (first !== undefined && lock !== undefined && lock.versions === undefined)
      addGap(fetchedFor ?? first.declaredAt, `${lock.name} does not match the chart's dependencies, so it was ignored`);
    return [...missing.values()];
  }

  /** Helm uses a subchart that is out of range as it is, but drops its alias: that renders neither the old nor the intended release. */
  function checkVendored(dependency: Dependency, locked: string, versions: readonly string[]): void {
    const { name, alias, repository, version: range, declaredAt } = dependency;
    const has = (wanted: string): boolean => !isRange(wanted) || versions.some((version) => isInRange(version, wanted));
    if (repository !== "" && !has(range)) {
      const mismatch = `charts/ has ${name} ${versions[0]}, but the chart asks for ${range}`;
      if (alias && alias !== name) refuse(declaredAt, mismatch, updateDependencies);
      addGap(declaredAt, mismatch);
    } else if (!has(locked))
      notes.push(`Helm uses ${name} ${versions[0]} from charts/, not ${locked}${repository && ': run "helm dependency build"'}`);
  }

  function addGap({ file, range }: Declaration, message: string): void {
    leftOut.push({ code: "helm", message, file, range, nextStep: updateDependencies, kinds: [] });
  }

  /** `depth` is undefined for a published dependency, which brings its own dependencies. */
  async function add(contents: ChartContents, folder: string, depth: number | undefined): Promise<void> {
    for (const [name, file] of contents.files) files.set(folder + name, file);
    if (contents.fetchedFor !== undefined) fetchedFolders.add(folder);
    if (depth === undefined) return;
    const dependencies = readMetadata(contents.files, "")?.dependencies ?? [];
    charts += dependencies.length;
    const [first] = dependencies;
    if (first === undefined) return;
    if (charts > maxCharts || depth > maxDepth)
      refuse(contents.fetchedFor ?? first.declaredAt, "the chart has too many or circular dependencies");
    const missing = listMissing(contents, dependencies);
    // Read all at once, so that one consent prompt covers all their hosts.
    const read = await Promise.all(missing.map((one) => readDependency(one, contents)));
    for (const [index, one] of read.entries())
      await add(one, `${folder}charts/dependency${index}.tgz/`, one.root === contents.root ? depth + 1 : undefined);
  }

  const main =
    remote === undefined
      ? { files: await reader.readChart(chart, top), location: chart, root: top, fetchedFor: undefined }
      : await readRemote(remote.source, chart, remote.declaredAt);
  await add(main, "", 0);
  const isReadOnly = (folder: string): boolean => fetchedFolders.has(folder) || files.get(`${folder}Chart.yaml`)?.isPacked === true;
  const own = isReadOnly("") ? remote?.declaredAt : readMetadata(files, "")?.declaredAt;
  const declaredAt = own ?? { file: chart, text: "", range: { start: 0, end: 0 } };
  const scopes = listScopes(files, { folder: "", valuesPath: [], isReadOnly: isReadOnly(""), isOptional: false, declaredAt }, isReadOnly);
  return { files, scopes, location: main.location, root: main.root, declaredAt, notes, leftOut };
}

function listScopes(files: ChartFiles, root: ChartScope, isReadOnly: (folder: string) => boolean): readonly ChartScope[] {
  const scopes = [root];
  for (const parent of scopes) {
    const metadata = readMetadata(files, parent.folder);
    for (const folder of findSubcharts(files, parent.folder)) {
      const name = readMetadata(files, folder)?.name ?? "";
      const declared = metadata?.dependencies.filter((one) => one.name === name) ?? [];
      for (const dependency of declared.length === 0 ? [undefined] : declared) {
        if (scopes.length > maxCharts) refuse(root.declaredAt, "the chart has too many subcharts");
        scopes.push({
          folder,
          valuesPath: [...parent.valuesPath, dependency?.alias ?? name],
          isReadOnly: isReadOnly(folder) || parent.isReadOnly,
          isOptional: parent.isOptional || dependency?.isOptional === true,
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

/** The scopes that a file belongs to: several where its chart has several aliases. */
export function findScopes({ scopes }: Chart, name: string): readonly ChartScope[] {
  const folder = scopes.findLast((scope) => name.startsWith(scope.folder))?.folder;
  return scopes.filter((scope) => scope.folder === folder);
}

/** Finds a file by the name that Helm prints for it, such as "shop/charts/ALIAS/templates/web.yaml". */
export function findTemplate({ scopes, files }: Chart, printed: string): { readonly name: string; readonly scope: ChartScope } | undefined {
  const inChart = printed.slice(printed.indexOf("/") + 1);
  for (const scope of scopes.toReversed()) {
    const prefix = scope.valuesPath.map((key) => `charts/${key}/`).join("");
    const name = scope.folder + inChart.slice(prefix.length);
    if (inChart.startsWith(prefix) && files.has(name)) return { name, scope };
  }
  return undefined;
}

/** The files in a folder such as "templates/", of the chart and its subcharts. */
export function listFiles(chart: Chart, folder: string): ChartFiles {
  return new Map([...chart.files].filter(([name]) => chart.scopes.some((scope) => name.startsWith(scope.folder + folder))));
}

function reportAt<T>({ file, range }: Declaration, reading: Promise<T>): Promise<T> {
  return reading.catch((error: unknown) => {
    throw error instanceof Refused ? new Refused(error.refusal.code, error.message, file, range) : error;
  });
}

function refuse({ file, range }: Declaration, reason: string, nextStep?: string): never {
  throw new Refused("remote", reason, file, range, nextStep);
}
