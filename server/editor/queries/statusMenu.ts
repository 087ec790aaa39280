/** The menu of the status bar item. */

import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import type {
  ApplierChoice,
  ApplierMenuRow,
  ClusterMenuRow,
  NamespaceMenuRow,
  StatusMenu,
} from "../../../shared/messages.ts";
import { isAppliedClientSide } from "../../../shared/ownership/consequences/migration.ts";
import { composeShortHeadline } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getApplyMethod, mayApplyManifests } from "../../../shared/ownership/owners/managers.ts";
import { describeLiveSource, describeNamespaceOrigin } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { listObjectsOfFile } from "../../applyPlan/analysis/public.ts";
import { listBuilds, locateObjectSource, type UnitBuild } from "../../applyPlan/builds/public.ts";
import { findHelmReleaseOfObject } from "../../applyPlan/liveState/public.ts";
import { isComparedWithLive, type LocatedObject, type OpenFile } from "../../applyPlan/openFiles/public.ts";
import {
  getVerdict,
  listFindingsForEditor,
  needsApplierChoice,
  toFileLocation,
  toUri,
} from "../../applyPlan/plan/public.ts";
import {
  outlineFileUnits,
  planEnclosingUnit,
  planOpenFile,
  type QueryContext,
} from "../../applyPlan/queries/public.ts";
import type { LiveStatus, Plan } from "../../applyPlan/types/public.ts";
import { describeApplier } from "../../checks/printers/public.ts";
import { getUnitLabel } from "../../desiredState/deployers/public.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import type { ResolvedProjectConfig } from "../../io/files/public.ts";
import type { ShownPlansFinder } from "../store/model.ts";
import { describeFileStatus, listUnitStatuses, needsHelmReleaseChoice } from "./unitStatus.ts";

export async function buildStatusMenu(
  context: QueryContext,
  file: OpenFile,
  offset: number,
  findShown?: ShownPlansFinder,
): Promise<StatusMenu> {
  const { builds, sources } = context;
  const build = builds.getBuild(file);
  const plans = planOpenFile(context, file);
  const [candidate] = listBuilds(builds.listUnits(file), "candidate");
  const appliedFile = build?.file ?? file;
  const objectAtCursor = candidate ? undefined : context.findObjectPositionAt(file, offset)?.object;
  const object = chooseMenuObject(context, appliedFile, plans, objectAtCursor);
  const snapshot = object && context.analysis.getSnapshot(object);
  const icon = describeFileStatus(context, file)?.icon;
  const { target, path } = appliedFile;
  const rules = path === undefined ? undefined : sources.files.getRules(path);
  const live = snapshot?.live;
  const readableRelease = snapshot && findHelmReleaseOfObject(snapshot);
  const release = readableRelease && {
    name: readableRelease.name,
    namespace: readableRelease.namespace,
    isKnown: readableRelease.isKnown,
  };
  const isFresh = live?.state === "absent" || (live?.state === "live" && live.stale === undefined);
  // A shared kustomize base or a values file may have no object at the cursor. Its findings still come from a
  // comparison with live objects, so take the live state from any object in its plans.
  const liveStates = plans.flatMap(({ objects }) => objects.flatMap((planned) => planned.live ?? []));
  const comparedLive = live ?? liveStates.find((state) => "source" in state) ?? liveStates[0];
  const shown = findShown?.(plans);
  const cluster = comparedLive === undefined ? await sources.clusters.resolveTarget(target) : undefined;
  const connectedContext =
    cluster !== undefined && "connected" in cluster && cluster.connected ? cluster.context : undefined;
  return {
    ...(icon === "question" && { opensAt: snapshot === undefined ? "overlay" : "appliedBy" }),
    ...((icon === "unreachable" || icon === "notConnected") && { opensAt: "comparedWith" }),
    ...(candidate && builds.listOverlayPaths(file).length > 1 && { opensAt: "overlay" }),
    ...(needsHelmReleaseChoice(context, file) && { opensAt: "release" }),
    ...(rules && { ruleFile: rules.file }),
    ...(build && { partOf: build.path }),
    ...(snapshot && { appliedBy: buildAppliedByRow(snapshot, findManagerComment(file, build, object), rules) }),
    ...(release && live?.state === "live" && live.source.from === "cluster" && { release }),
    ...listOverlayChoices(context, file),
    ...listStatusMenuErrors(shown?.source === "commit" ? shown.plans : listOwnPlans(context, file, plans)),
    comparedWith: {
      text: toSanitizedLine(connectedContext ?? describeComparisonTarget(comparedLive, snapshot !== undefined)),
      ...findKubeContext(comparedLive),
      contexts: await sources.clusters.listContexts(target),
      insteadOf: target.insteadOf ?? target.context ?? "",
      isChosen: target.insteadOf !== undefined,
      ...(snapshot && omitsNamespace(snapshot) && { namespace: buildNamespaceRow(snapshot, target, rules) }),
    },
    canCheck:
      isFresh &&
      live.source.from === "cluster" &&
      snapshot?.applier.decided === true &&
      snapshot.applier.with === "server-side",
    hasLive: live?.state === "live" || live?.state === "ownersUnknown",
    canMove: live?.state === "live" && isAppliedClientSide(live.live),
    canConnect: comparedLive?.state === "off" && comparedLive.connect !== undefined,
  };
}

/** Picks the object whose applier the user must choose, else the one at the cursor, else the first. */
function chooseMenuObject(
  { analysis }: QueryContext,
  file: OpenFile,
  [plan]: readonly Plan[],
  objectAtCursor: LocatedObject | undefined,
): LocatedObject | undefined {
  const comparedObjects = listObjectsOfFile(analysis, file).filter(({ summary }) =>
    isComparedWithLive(summary, file.role),
  );
  const undecidedKey = plan?.objects.find(needsApplierChoice)?.object;
  return comparedObjects.find(({ summary }) => summary.key === undecidedKey) ?? objectAtCursor ?? comparedObjects[0];
}

function listOverlayChoices(context: QueryContext, file: OpenFile): Pick<StatusMenu, "overlays"> {
  const { builds } = context;
  const candidates = outlineFileUnits(context, file).filter(({ relation }) => relation === "candidate");
  const statuses = listUnitStatuses(context, file, candidates);
  const overlays = builds.listOverlayPaths(file).map((path) => {
    const status = statuses.find(({ build }) => build?.chosen === path);
    return { path, isNow: path === builds.getBuild(file)?.chosen, ...(status && { would: status.text }) };
  });
  return overlays.length > 1 ? { overlays } : {};
}

/** The status item speaks for the unit that encloses a plain manifest, so the menu lists that unit's errors. */
function listOwnPlans(context: QueryContext, file: OpenFile, plans: readonly Plan[]): readonly Plan[] {
  const enclosingPlan = planEnclosingUnit(context, file, {})?.plan;
  const countErrors = (plan: Plan): number => getVerdict([plan]).findingCounts.error;
  return plans.map((plan, index) =>
    index === 0 && enclosingPlan !== undefined && countErrors(enclosingPlan) > countErrors(plan) ? enclosingPlan : plan,
  );
}

/** The most errors that the status bar menu lists. The Problems panel shows all of them. */
const maxMenuErrors = 20;

function listStatusMenuErrors(plans: readonly Plan[]): Pick<StatusMenu, "errors" | "errorCount"> {
  const allErrors = plans.flatMap((plan) =>
    listFindingsForEditor(plan)
      .filter(({ severity }) => severity === "error")
      .map((finding) => ({ plan, finding })),
  );
  const errors = allErrors.slice(0, maxMenuErrors).map(({ plan, finding }) => {
    const { uri, range } = toFileLocation(plan, finding);
    const unitPrefix = plans.length > 1 ? `${getUnitLabel(plan.unit)}: ` : "";
    return { message: toSanitizedLine(unitPrefix + composeShortHeadline(finding)), uri, position: range.start };
  });
  return { errors, errorCount: allErrors.length };
}

/** Returns the text that follows "Applied by". */
function describeAppliedBy(applier: Parameters<typeof describeApplier>[0]): string {
  return describeApplier(applier, "");
}

function buildAppliedByRow(
  { applier, live }: Snapshot,
  comment: ApplierMenuRow["comment"],
  rules: ResolvedProjectConfig | undefined,
): ApplierMenuRow {
  const entries = live.state === "live" ? live.live.managedFields : [];
  return {
    text: toSanitizedLine(applier.decided ? describeAppliedBy(applier) : applier.isExempt ? "nobody" : "not known"),
    evidence: toSanitizedLine(applier.evidence),
    choices: listApplierChoices(
      entries.filter(({ subresource, manager }) => subresource === "" && mayApplyManifests(manager)),
    ),
    isSetByProjectConfig: rules?.manager !== undefined,
    comment,
  };
}

/** Finds the `# field-manager:` comment. For a rendered object, it is in the source file that declares the object. */
function findManagerComment(
  file: OpenFile,
  build: UnitBuild | undefined,
  object: LocatedObject,
): ApplierMenuRow["comment"] {
  const path = build && locateObjectSource(build, build.file.parts.indexOf(object.yamlDocument)).file;
  const isInOpenFile = path === undefined || path === file.path;
  const uri = isInOpenFile ? file.uri : toUri(path);
  const text = isInOpenFile ? file.text : (build?.rendering.files.get(path) ?? "");
  const offset = text.search(/^#[ \t]*field-manager:/m);
  return offset < 0
    ? undefined
    : { uri, position: { line: createLineIndex(text).positionAt(offset).line, character: 0 } };
}

/** Whether a namespaced object omits its namespace, so that the user can choose one. */
function omitsNamespace({ object, kind }: Snapshot): boolean {
  return kind.namespaced && object.namespace === undefined;
}

function buildNamespaceRow(
  { live }: Snapshot,
  { namespace }: ClusterTarget,
  rules: ResolvedProjectConfig | undefined,
): NamespaceMenuRow {
  const source = "source" in live && live.source.from === "cluster" ? live.source : undefined;
  const text =
    source?.namespace === undefined ? (namespace ?? "") : `${source.namespace} (${describeNamespaceOrigin(source)})`;
  return {
    name: source?.namespace ?? namespace ?? "",
    text: toSanitizedLine(text),
    isSetByProjectConfig: rules?.namespace !== undefined,
  };
}

/**
 * Lists the field managers that the user can choose as the object's applier. The live object's managers come first,
 * and kubectl follows.
 */
export function listApplierChoices(entries: readonly ManagerIdentity[]): readonly ApplierChoice[] {
  const kubectlChoices: readonly ApplierChoice[] = [
    {
      manager: "kubectl",
      applyWith: "server-side",
      text: "server-side as kubectl",
      detail: "kubectl apply --server-side",
    },
    {
      manager: "kubectl-client-side-apply",
      applyWith: "client-side",
      text: "client-side by kubectl",
      detail: "kubectl apply",
    },
  ];
  return [...groupBy([...entries.map(toApplierChoice), ...kubectlChoices], ({ text }) => text).values()].map(
    ([first]) => first,
  );
}

function toApplierChoice({ manager, operation }: ManagerIdentity): ApplierChoice {
  const applyWith = operation === "Apply" ? "server-side" : getApplyMethod(manager);
  return {
    manager,
    applyWith,
    text: toSanitizedLine(describeAppliedBy({ manager, with: applyWith })),
    detail: "seen on the object",
  };
}

function findKubeContext(live: LiveStatus | undefined): Pick<ClusterMenuRow, "context"> {
  if (live?.state === "off" && live.connect !== undefined) return { context: live.connect.context };
  return live !== undefined && "source" in live && live.source.from === "cluster"
    ? { context: live.source.context }
    : {};
}

/** Names the cluster or saved file. The namespace is left out if the file's overlays may each have their own. */
function describeComparisonTarget(live: LiveStatus | undefined, hasOneNamespace: boolean): string {
  if (live?.state === "off" && live.connect !== undefined) return `${live.connect.context} (not connected)`;
  if (live === undefined || !("source" in live)) return "no cluster yet";
  if (live.source.from === "file") return describeLiveSource(live.source);
  const { context, namespace, namespaceAssumed } = live.source;
  if (namespace === undefined || !hasOneNamespace) return context;
  return `${context} / ${namespace}${namespaceAssumed ? ` (${describeNamespaceOrigin(live.source)})` : ""}`;
}
