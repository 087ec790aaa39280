/** Predicts the apply of a chart's `crds/`, which a first install by Helm 4 sends server-side over the cluster's CRDs. */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { DecidedApplier, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import { withOwnMemoizedResults } from "../../../shared/util/collections.ts";
import type { InstalledCrd } from "../../desiredState/deployers/public.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import { locateObjects } from "../openFiles/documentCache.ts";
import type { UnitBuild } from "./builds.ts";
import { isFirstInstallWithCrds, type ParsedChartCrd, parseChartCrds } from "./chartCrds.ts";

/** Lists the CRDs in the chart's `crds/`. The list is empty unless the helm command installs the release server-side. */
export function listInstalledCrds(sources: SnapshotDependencies, build: UnitBuild): readonly InstalledCrd[] {
  const { file, unit, rendering, release } = build;
  if (unit.deployer !== undefined || !isFirstInstallWithCrds(sources, build)) return [];
  const revisions = release && sources.releases.getRevisions(file.target, release);
  if (revisions?.some(({ status }) => status !== "uninstalled")) return [];
  const applier = findServerSideHelm(sources, build);
  if (applier === undefined) return [];
  return parseChartCrds(rendering.crds ?? []).map((crd) => {
    const live = sources.live.answer(file.target, crd.key);
    if (live.state !== "live") return { ...crd, live };
    const kind = sources.kinds.getKindInfo(file.target, crd.key.apiVersion, crd.key.kind);
    return { ...crd, live, snapshot: getSnapshot(crd, { live, kind, applier, names: file.names, now: sources.now() }) };
  });
}

/** Undefined if Helm applies client-side, or if its output is piped into kubectl. */
function findServerSideHelm(
  { documentCache, appliers }: SnapshotDependencies,
  { file }: UnitBuild,
): DecidedApplier | undefined {
  const objects = file.parts.flatMap((document) => locateObjects(documentCache, file, document));
  const object = objects.find(({ summary }) => summary.hook === undefined && summary.namelessReason === undefined);
  const applier = object && appliers.resolve(object);
  return applier?.decided && isHelmManager(applier.manager) && applier.with === "server-side" ? applier : undefined;
}

interface CrdFacts extends Pick<Snapshot, "kind" | "names" | "now"> {
  readonly live: Extract<Snapshot["live"], { state: "live" }>;
  readonly applier: DecidedApplier;
}

/** A snapshot is kept with its prediction, because schemas are large and it is asked for on each keystroke. */
const snapshotsByCrd = new WeakMap<ParsedChartCrd, Snapshot & CrdFacts>();

/** The snapshot has no policy, since these CRDs are no part of the release. Suppressions apply to the unit's findings. */
function getSnapshot(crd: ParsedChartCrd, facts: CrdFacts): Snapshot | undefined {
  const last = snapshotsByCrd.get(crd);
  if (last !== undefined && hasSameElements(listInputs(last), listInputs(facts))) return last;
  const document = last?.document ?? parseDocument(printJson(crd.value));
  const [object] = document.objects;
  if (object === undefined) return undefined;
  const snapshot = withOwnMemoizedResults({ ...facts, document, object, levels: {}, ignores: [] });
  snapshotsByCrd.set(crd, snapshot);
  return snapshot;
}

function listInputs({ live, kind, names, applier }: CrdFacts): readonly unknown[] {
  return [live.live, live.stale, kind, names, applier.manager, applier.force];
}
