import { setMaxListeners } from "node:events";
import { availableParallelism } from "node:os";
import path from "node:path";
import { getEntryPath } from "../catalog/units.ts";
import type { Cluster } from "../cluster/ports.ts";
import { createGraph } from "../common/graph.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { createTargets } from "../documents/targets.ts";
import { createChartTargets } from "../live/chartTargets.ts";
import { createClusters } from "../live/clusters.ts";
import type { NamedText, OwnershipService, Plan, PlanOptions } from "../model/plan.ts";
import type { Session, SessionOptions } from "../model/session.ts";
import { excuseOtherEnvironment } from "../plan/otherEnvironment.ts";
import { createSharedCreationCheck } from "../plan/sharedCreations.ts";
import { filterUnits } from "./affectedUnits.ts";
import { narrowByCluster } from "./narrowByCluster.ts";
import { planGenerators } from "./planGenerators.ts";
import { type Planner, planSelection } from "./planSelection.ts";
import { selectConfiguredUnits } from "./selectConfigured.ts";
import { type Selection, selectUnits, type Workspace } from "./selectUnits.ts";
import { createSession } from "./session.ts";
import { createUnitFiles } from "./unitFiles.ts";
import { planCrashed } from "./unplannedInputs.ts";

/** More than there are cores: a unit also waits for the cluster, and reads that are asked for together become one LIST. */
const maxUnitsAtOnce = Math.min(64, 8 * availableParallelism());

export function createOwnershipService(workspace: Workspace, options: Omit<SessionOptions, "files" | "renderings">): OwnershipService {
  const { files, catalog } = workspace;
  const selections = new Map<string, Selection>();
  const inputs: NamedText[] = [];
  const texts = new Map<string, string>();
  const indexed = new Set<string>();
  const filesFor = createUnitFiles(files, inputs);
  const { cluster: loadCluster } = options;
  let cluster: Promise<Cluster> | undefined;
  let generatorSession: Session | undefined;
  let gitOpsScan: Promise<unknown> | undefined;

  const shareCluster =
    loadCluster &&
    (async (): Promise<Cluster> => {
      cluster ??= loadCluster();
      return { ...(await cluster), dispose: () => undefined };
    });

  const { settings, folders = [], trusted, contexts = {}, flags = false, now: clock, capabilities: given } = options;
  const configured = { settings, folders, trusted, contexts: new Map(Object.entries(contexts)) };
  const targets = createTargets(createGraph(), { configured: () => configured, flags, clock });
  const clusters = createClusters({ ...options, files, ...(shareCluster && { cluster: shareCluster }) });
  const chartTargets = createChartTargets({ files, targets, clusters, given });
  catalog.useChartTargets(chartTargets);

  const planner: Planner = {
    ...workspace,
    render: (unit, context) => catalog.render(unit, { ...context, open: texts }),
    readLastRelease: chartTargets.readLastRelease,
    openSession: (rendered, { states, snapshots, detailsFor } = {}) =>
      createSession({
        ...options,
        ...(shareCluster && { cluster: shareCluster }),
        files: filesFor(rendered),
        anyNamespace: rendered?.release !== undefined || rendered?.unit.deployer !== undefined,
        keepsFresh: false,
        isBatch: true,
        keepsSnapshots: (states === true || snapshots === true) && detailsFor === undefined,
        debounceMs: 0,
        objectsPerFile: Number.POSITIVE_INFINITY,
      }),
  };

  /** Reads what lies around these files, unless their folders are known already. */
  async function index(paths: readonly string[]): Promise<void> {
    const folders = new Set([...indexed].map((file) => path.dirname(file)));
    const added = paths.filter((file) => path.isAbsolute(file) && !folders.has(path.dirname(file)));
    if (gitOpsScan !== undefined && added.length === 0) return;
    gitOpsScan ??= added.length === 0 ? Promise.resolve() : files.refreshGitOps();
    await gitOpsScan;
    for (const file of added) indexed.add(file);
    await files.refresh([...indexed]);
  }

  async function discoverUnits(): Promise<void> {
    const session = planner.openSession(undefined);
    await catalog.discover({ open: texts, listLiveObjects: session.listLiveObjects }).finally(() => session.dispose());
  }

  async function planWithGenerators(selection: Selection, planOptions: PlanOptions) {
    const planned = await planSelection(planner, selection, planOptions);
    const getSession = (): Session => (generatorSession ??= planner.openSession(undefined));
    const generated = await planGenerators(planner, getSession, selection, planned.plan, planOptions).catch((error: unknown) => [
      planCrashed(selection, error),
    ]);
    return { ...planned, generated };
  }

  return {
    async findUnits(named, { only, whole = false, ...filter } = {}) {
      for (const input of named) {
        inputs.push(input);
        texts.set(input.path ?? input.name, input.text);
      }
      await index([
        ...texts.keys(),
        ...(filter.changed?.files.map(({ file }) => file) ?? []),
        ...(only === undefined ? [] : listEntryFiles(only)),
      ]);
      if (only === undefined) await discoverUnits();
      const selected = only
        ? [{ unit: only, inputs: named, isWhole: true }]
        : await selectUnits(workspace, named, options.together === "applied");
      await index(selected.flatMap(({ unit }) => listEntryFiles(unit)));
      const narrowed = await narrowByCluster(planner, selected);
      const configured = only ? [] : await selectConfiguredUnits(planner, narrowed);
      for (const selection of [...narrowed, ...configured])
        selections.set(selection.unit.id, { ...selection, isWhole: whole || selection.isWhole });
      return filterUnits({ ...planner, index: (units) => index(units.flatMap(listEntryFiles)) }, selections, filter);
    },
    async *analyze(units, planOptions = {}) {
      const { signal, onProgress } = planOptions;
      if (signal !== undefined) setMaxListeners(0, signal);
      // A unit that was found and not passed here belongs to another shard, even if one of these declares it.
      const seen = new Set([...selections.keys(), ...units.map(({ id }) => id)]);
      const checkSharedCreations = createSharedCreationCheck(createRuleConfig(workspace, options));
      let [done, total] = [0, units.length];
      for (let level = units; level.length > 0; ) {
        await index(level.flatMap(listEntryFiles));
        const next: ApplyUnit[] = [];
        const selected = level.map((unit) => selections.get(unit.id) ?? { unit, inputs: [], isWhole: true });
        for await (const { plan, children, generated } of mapConcurrently(selected, maxUnitsAtOnce, (one) =>
          planWithGenerators(one, planOptions),
        )) {
          if (signal?.aborted) return;
          for (const child of children) {
            if (seen.has(child.id)) continue;
            seen.add(child.id);
            next.push(child);
            total++;
          }
          onProgress?.(++done, total);
          const isOneOfSeveral = options.together === "found" && sharesBase(workspace, plan);
          yield checkSharedCreations(isOneOfSeveral ? excuseOtherEnvironment(plan) : plan);
          yield* generated;
        }
        level = next;
      }
    },
    dispose() {
      generatorSession?.dispose();
      void cluster?.then((loaded) => loaded.dispose()).catch(() => undefined);
    },
  };
}

/** The severities and ignores of a file that no session has open. */
function createRuleConfig(
  { files }: Workspace,
  { settings, folders = [], trusted, now }: Pick<SessionOptions, "settings" | "folders" | "trusted" | "now">,
) {
  const configured = { settings, folders, trusted, contexts: new Map<string, string>() };
  const targets = createTargets(createGraph(), { configured: () => configured, flags: false, clock: now });
  return (file: string) => ({ levels: targets.levels(file, files.getRules(file)), ignores: targets.ignores(files.getRules(file)) });
}

/** The files by whose location `.field-ownership.yaml` configures a unit. */
function listEntryFiles(unit: ApplyUnit): readonly string[] {
  return [unit.declaredAt.file, getEntryPath(unit)];
}

/** Whether a failing overlay is one of several variants of a base. */
function sharesBase({ catalog }: Workspace, { unit, objects }: Plan): boolean {
  const isShared = (file: string): boolean => catalog.findUnitsUsing(file).some(({ id }) => id !== unit.id);
  return unit.source.kind === "kustomization" && objects.some(({ action, file }) => action === "fail" && isShared(file));
}
