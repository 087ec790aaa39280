/** Computes a file's status bar item, which summarizes all its objects, and the item's menu. */

import type { ApplierChoice, ApplierMenuRow, ClusterMenuRow, StatusBarState, StatusIcon } from "../../shared/messages.ts";
import { getApplyMethod, mayApplyManifests } from "../../shared/ownership/managers.ts";
import { isAppliedClientSide } from "../../shared/ownership/migration.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import {
  describeLiveSource,
  describeNamespaceOrigin,
  findMostCommonString,
  formatCount,
  formatList,
  pluralize,
  toSanitizedLine,
} from "../../shared/ownership/words.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { PruneAnalyzer } from "../analysis/pruning.ts";
import type { ClusterTarget } from "../cluster/ports.ts";
import { type DocumentCache, isComparedWithLive } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile } from "../documents/openFile.ts";
import { applyStatesByPriority, describeApplier, type ObjectApplyState, type ObjectApplyStatus } from "../features/objectStatus.ts";
import type { WorkspaceFiles } from "../files/files.ts";
import type { ResolvedProjectConfig } from "../files/projectConfig.ts";
import type { ClusterAccess } from "../live/clusters.ts";
import { isLiveDumpWithoutFindings } from "../live/dumps.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";
import { findHelmReleaseOfObject } from "../live/releases.ts";
import type { LocatedStatusMenu } from "../model/session.ts";
import { formatNotChecked, listSkippedDocuments } from "../plan/skipping.ts";
import type { UnitBuilds } from "../units/builds.ts";
import type { ChartCrd } from "../units/chartCrds.ts";
import { findUnitProblem } from "../units/fileUnits.ts";

export interface FileStatus extends StatusBarState {
  /** The status text without the cluster's name, such as "2 apply conflicts". Present only if the result of the apply is known. */
  readonly verdict?: string;
}

export interface StatusBarItems {
  /** Returns undefined if the file has no Kubernetes objects. */
  getStatus(file: OpenFile): FileStatus | undefined;
  /** Builds the status bar item's menu. `object` is the object at the cursor. */
  buildMenu(file: OpenFile, object: LocatedObject | undefined): Promise<Omit<LocatedStatusMenu, "errors" | "errorCount">>;
}

export interface StatusBarItemsOptions {
  readonly analysis: FileAnalyzer;
  readonly builds: Pick<UnitBuilds, "listUnits" | "listOverlayPaths">;
  readonly pruning: Pick<PruneAnalyzer, "summarizeDeletions">;
  readonly documentCache: DocumentCache;
  readonly live: LiveObjectStore;
  readonly clusters: Pick<ClusterAccess, "listContexts">;
  readonly files: Pick<WorkspaceFiles, "getRules">;
  readonly listChartCrds: (file: OpenFile) => readonly ChartCrd[];
}

export function createStatusBarItems(options: StatusBarItemsOptions): StatusBarItems {
  const { analysis, pruning, clusters, files } = options;
  const listObjectStatuses = (file: OpenFile): readonly ObjectApplyStatus[] =>
    analysis.getFileAnalysis(file).flatMap(({ statuses }) => statuses.filter((status) => status !== undefined));

  /** Adds a status for each CRD that a chart creates with its objects: its `crds/` folder is not part of the rendered text. */
  function addCreatedCrdStatuses(file: OpenFile, statuses: readonly ObjectApplyStatus[]): readonly ObjectApplyStatus[] {
    const creation = statuses.find(({ state }) => state === "creates");
    if (creation === undefined) return statuses;
    const absentCrds = options.listChartCrds(file).filter(({ key }) => options.live.answer(file.target, key).state === "absent");
    return [...statuses, ...absentCrds.map(() => creation)];
  }

  function getStatus(file: OpenFile): FileStatus | undefined {
    const objectStatuses = addCreatedCrdStatuses(file, listObjectStatuses(file));
    const deletionSummary = pruning.summarizeDeletions(file);
    const deletionStatus = {
      state: "deletes",
      sentence: undefined,
      place: objectStatuses[0]?.place,
      appliedBy: undefined,
      canMove: false,
    } as const;
    const allStatuses = deletionSummary === undefined ? objectStatuses : [...objectStatuses, { ...deletionStatus, ...deletionSummary }];
    return allStatuses.length > 0 ? combineStatuses(allStatuses, file.configWarnings) : explainSkippedFile(options, file);
  }

  /** Picks the object whose applier the user must choose, else the one at the cursor, else the first. */
  function chooseMenuSnapshot(file: OpenFile, objectAtCursor: LocatedObject | undefined): Snapshot | undefined {
    const comparedObjects = file.parts
      .flatMap((part) => analysis.listObjects(file, part))
      .filter(({ summary }) => isComparedWithLive(summary, file.role));
    const objectStatuses = analysis.getFileAnalysis(file).flatMap(({ statuses }) => statuses);
    const undecidedObject = file.parts.flatMap((part) => analysis.listObjects(file, part))[
      objectStatuses.findIndex((status) => status?.state === "asks")
    ];
    const chosenObject = undecidedObject ?? objectAtCursor ?? comparedObjects[0];
    return chosenObject && analysis.getSnapshot(chosenObject);
  }

  return {
    getStatus,
    async buildMenu(file, object) {
      const snapshot = chooseMenuSnapshot(file, object);
      const status = getStatus(file);
      const { target, path } = file;
      const rules = path === undefined ? undefined : files.getRules(path);
      const { live } = snapshot ?? {};
      const readableRelease = snapshot && findHelmReleaseOfObject(snapshot);
      const release = readableRelease && {
        name: readableRelease.name,
        namespace: readableRelease.namespace,
        isKnown: readableRelease.isKnown,
      };
      const isFresh = live?.state === "absent" || (live?.state === "live" && live.stale === undefined);
      return {
        ...(status?.icon === "question" && { opensAt: snapshot === undefined ? "overlay" : "appliedBy" }),
        ...((status?.icon === "unreachable" || status?.icon === "notConnected") && { opensAt: "comparedWith" }),
        ...(rules && { ruleFile: rules.file }),
        ...(snapshot && { appliedBy: buildAppliedByRow(snapshot, file.text, rules) }),
        comparedWith: {
          text: toSanitizedLine(describeComparisonTarget(snapshot)),
          ...findKubeContext(live),
          contexts: await clusters.listContexts(target),
          insteadOf: target.insteadOf ?? target.context ?? "",
          isChosen: target.insteadOf !== undefined,
          ...(snapshot && omitsNamespace(snapshot) && { namespace: buildNamespaceRow(snapshot, target, rules) }),
        },
        ...(release && live?.state === "live" && live.source.from === "cluster" && { release }),
        canCheck:
          isFresh && live.source.from === "cluster" && snapshot?.applier.decided === true && snapshot.applier.with === "server-side",
        hasLive: live?.state === "live" || live?.state === "ownersUnknown",
        canMove: live?.state === "live" && isAppliedClientSide(live.live),
        canConnect: live?.state === "off" && live.connect !== undefined,
      };
    },
  };
}

/** Returns the text that follows "Applied by". */
function describeAppliedBy(applier: Parameters<typeof describeApplier>[0]): string {
  return describeApplier(applier).replace(/^by /, "");
}

function buildAppliedByRow(
  { applier, live }: Snapshot,
  text: string,
  rules: ResolvedProjectConfig | undefined,
): NonNullable<LocatedStatusMenu["appliedBy"]> {
  const commentOffset = text.search(/^#[ \t]*field-manager:/m);
  return {
    text: toSanitizedLine(applier.decided ? describeAppliedBy(applier) : applier.isExempt ? "nobody" : "not known"),
    evidence: toSanitizedLine(applier.evidence),
    choices: listApplierChoices(live),
    isSetByProjectConfig: rules?.manager !== undefined,
    comment: commentOffset < 0 ? undefined : commentOffset,
  };
}

/** Whether a namespaced object omits its namespace, so that the user can choose one. */
function omitsNamespace({ object, kind }: Snapshot): boolean {
  return kind.namespaced && object.namespace === undefined;
}

function buildNamespaceRow(
  { live }: Snapshot,
  { namespace }: ClusterTarget,
  rules: ResolvedProjectConfig | undefined,
): NonNullable<ClusterMenuRow["namespace"]> {
  const source = "source" in live && live.source.from === "cluster" ? live.source : undefined;
  const text = source?.namespace === undefined ? (namespace ?? "") : `${source.namespace} (${describeNamespaceOrigin(source)})`;
  return { name: source?.namespace ?? namespace ?? "", text: toSanitizedLine(text), isSetByProjectConfig: rules?.namespace !== undefined };
}

/** Lists candidate appliers: the object's field managers, most fields first, then kubectl. */
function listApplierChoices(live: Snapshot["live"]): ApplierMenuRow["choices"] {
  const entries =
    live.state === "live"
      ? live.live.managedFields.filter(({ subresource, manager }) => subresource === "" && mayApplyManifests(manager))
      : [];
  const liveManagerChoices = entries.map(({ manager, operation }): ApplierChoice => {
    const applyWith = operation === "Apply" ? "server-side" : getApplyMethod(manager);
    return { manager, applyWith, text: toSanitizedLine(describeAppliedBy({ manager, with: applyWith })), detail: "seen on the object" };
  });
  const kubectlChoices: readonly ApplierChoice[] = [
    { manager: "kubectl", applyWith: "server-side", text: "server-side as kubectl", detail: "kubectl apply --server-side" },
    { manager: "kubectl-client-side-apply", applyWith: "client-side", text: "client-side by kubectl", detail: "kubectl apply" },
  ];
  const choices = [...liveManagerChoices, ...kubectlChoices];
  return choices.filter((choice, index) => choices.findIndex(({ text }) => text === choice.text) === index);
}

function findKubeContext(live: Snapshot["live"] | undefined): Pick<ClusterMenuRow, "context"> {
  if (live?.state === "off" && live.connect !== undefined) return { context: live.connect.context };
  return live !== undefined && "source" in live && live.source.from === "cluster" ? { context: live.source.context } : {};
}

function describeComparisonTarget(snapshot: Snapshot | undefined): string {
  const live = snapshot?.live;
  if (live === undefined) return "nothing";
  if (!("source" in live)) return "connect" in live && live.connect !== undefined ? `${live.connect.context} (not connected)` : "nothing";
  if (live.source.from === "file") return describeLiveSource(live.source);
  const { context, namespace, namespaceAssumed } = live.source;
  if (namespace === undefined) return context;
  return `${context} / ${namespace}${namespaceAssumed ? ` (${describeNamespaceOrigin(live.source)})` : ""}`;
}

/** Combines object statuses into the most important one, with a count of the objects in that state. */
function combineStatuses(statuses: readonly ObjectApplyStatus[], warnings: readonly string[]): FileStatus {
  const state = applyStatesByPriority.find((candidate) => statuses.some((status) => status.state === candidate)) ?? "unchanged";
  const statusesInState = statuses.filter((status) => status.state === state);
  const count = statusesInState.reduce((sum, status) => sum + status.count, 0);
  const targets = [...new Set(statusesInState.flatMap(({ place }) => place ?? []))];
  const [firstStatus] = statusesInState;
  const errorCount = count === 0 ? 0 : statusesInState.reduce((sum, status) => sum + (status.errors ?? 0), 0);
  const isPartlyChecked = state === "unchanged" && statusesInState.length < statuses.length;
  const verdict = `${errorCount > 0 ? `${formatCount(errorCount, "error")} and ` : ""}${formatStatusVerdict(state, count, statusesInState.length)}${isPartlyChecked ? " so far" : ""}`;
  const hasVerdict = state === "deletes" || firstStatus?.effect !== undefined;
  const text = firstStatus?.text ?? [verdict, ...(state === "asks" || targets.length !== 1 ? [] : targets)].join(" · ");
  const appliers = [...new Set(statuses.flatMap(({ appliedBy }) => appliedBy ?? []))];
  const lines = [
    "Read-only: never applies anything",
    ...(appliers.length === 0 ? [] : [`Applied ${formatList(appliers, 2)}`]),
    ...[
      statuses.find((status) => status.state === "deletes")?.reason,
      describeMostCommonReason(statuses),
      ...warnings,
      describeProgress(statuses),
    ]
      .flatMap((line) => line ?? [])
      .slice(0, 1),
  ];
  const canMove = statuses.some((status) => status.canMove);
  return {
    icon: isPartlyChecked ? "information" : iconByState[state],
    ...(hasVerdict && { verdict }),
    text: toSanitizedLine(text),
    tooltip: lines.map(toSanitizedLine).join("\n"),
    ...(canMove && { canMove }),
  };
}

function formatStatusVerdict(state: ObjectApplyState, count: number, objectCount: number): string {
  switch (state) {
    case "fails":
      return count === 0 ? "apply will fail" : formatCount(count, "apply conflict");
    case "asks":
      return "choose which tool applies this file";
    case "deletes":
      return `${formatCount(count, "object")} would be deleted`;
    case "changes":
      return `${count === 0 ? formatCount(objectCount, "object") : formatCount(count, "field")} would change`;
    case "creates":
      return formatCount(objectCount, "new object");
    case "unchanged":
      return "no change";
    case "reading":
      return "reading the live object";
    default:
      return "not checked";
  }
}

const iconByState: Readonly<Record<ObjectApplyState, StatusIcon>> = {
  fails: "fails",
  asks: "question",
  deletes: "changes",
  changes: "changes",
  creates: "changes",
  unreachable: "unreachable",
  notConnected: "notConnected",
  notChecked: "information",
  unchanged: "unchanged",
  reading: "information",
};

/** Describes progress in a long file, whose objects are not all read at once. */
function describeProgress(statuses: readonly ObjectApplyStatus[]): string | undefined {
  const checkedCount = statuses.filter(({ state }) => state !== "reading").length;
  return checkedCount === 0 || checkedCount === statuses.length
    ? undefined
    : `${checkedCount} of ${statuses.length} objects checked so far`;
}

/** Describes the most common reason, such as "35 objects: connection refused". */
function describeMostCommonReason(statuses: readonly ObjectApplyStatus[]): string | undefined {
  const { text: reason, count } = findMostCommonString(
    statuses.map((status) => status.reason).filter((statusReason) => statusReason !== undefined),
  );
  return count === 0 ? undefined : pluralize(statuses.length, reason, `${formatCount(count, "object")}: ${reason}`);
}

/** Explains why a file that looks like Kubernetes manifests is not checked. */
function explainSkippedFile({ documentCache, live, builds }: StatusBarItemsOptions, file: OpenFile): StatusBarState | undefined {
  const problem = findUnitProblem(builds.listUnits(file));
  const needsOverlayChoice = problem !== undefined && builds.listOverlayPaths(file).length > 1;
  for (const yamlDocument of file.parts) {
    const { kind, objects } = documentCache.summary(yamlDocument);
    if (kind === "other" || kind === "empty") continue;
    if (kind === "objects" && objects.some((object) => isLiveDumpWithoutFindings(live, file, object)))
      return { icon: "information", text: "live object", tooltip: "A live object: hovers show who set its fields" };
    const [skippedDocument] = listSkippedDocuments({ documentCache, live }, file, yamlDocument, problem);
    if (needsOverlayChoice && skippedDocument !== undefined)
      return { icon: "question", text: "choose an overlay", tooltip: toSanitizedLine(formatNotChecked(skippedDocument.reason)) };
    if (skippedDocument === undefined || !yamlDocument.text.includes("apiVersion")) continue;
    const isConfigBroken = file.role.kind === "misconfigured";
    const isChartTemplate = file.role.kind === "template";
    const text = isConfigBroken
      ? ".field-ownership.yaml is broken"
      : kind === "objects" || isChartTemplate
        ? "not checked"
        : labelByDocumentKind[kind];
    return { icon: isConfigBroken ? "fails" : "information", text, tooltip: toSanitizedLine(formatNotChecked(skippedDocument.reason)) };
  }
  // A values file contains no objects, so the loop above cannot report why it was not rendered.
  const isUnexplained = problem !== undefined && file.role.kind !== "kustomization";
  return isUnexplained ? { icon: "information", text: "not checked", tooltip: toSanitizedLine(formatNotChecked(problem)) } : undefined;
}

/** Short labels for the status bar. */
const labelByDocumentKind = {
  template: "template: render first",
  encrypted: "encrypted",
  broken: "does not parse",
  tooLarge: "too large to check",
} as const;
