/**
 * Wraps a session: it feeds the store of plans, and every answer about an open file passes through it. A file's own
 * findings are shown at once in any case.
 *
 * This is the folder's main file. An open file's session knows one unit at a time, and this folder adds the commit. It
 * runs the service of `check --changed-since` whenever typing pauses or the disk or the cluster changes, or that of
 * `--base` if there are no live objects.
 * - `tracker.ts` decides when to plan, `baseline.ts` opens the base, and `comparison.ts` plans. The head's indexes
 *   read an unsaved file's text from the editor.
 * - `shared/changeBase.ts` finds the base, for the client too.
 * - `oldProblems.ts` marks the errors that the base has too, and `fallback.ts` fills in from the base what the cluster
 *   did not show.
 * - The indexes (`keptWorkspace.ts`) and the predictions outlive a plan. With up to 5,000 inputs, the indexes are read
 *   before the first edit. Git, not file events, tells which of them an edit outdates.
 * - While the user types in one file, each unit keeps its session, so only the edited objects are analyzed again.
 * - Live objects are kept for 30 s, or until any read or watch finds another answer or none (`liveReads.ts`).
 *   After that, they are kept if the same reads get the same answers (`repeatedReads.ts`).
 */

import path from "node:path";
import type { StatusBarState } from "../../../shared/messages.ts";
import { getVerdict } from "../../applyPlan/plan/public.ts";
import type { FileFinding, LocatedLens } from "../../applyPlan/types/public.ts";
import { buildFails, removesObject } from "../../checks/rules/public.ts";
import { isWithin } from "../../io/files/public.ts";
import type { WorkspaceOptions } from "../../repositoryPlan/planner/public.ts";
import { checkingStatus, describeShownStatus, markLensUnsaved, markUnsaved } from "../queries/changeStatus.ts";
import type { Session } from "../session/model.ts";
import { type FindingRevision, followEdit, identifyFinding, reviseFindings } from "../store/combinedFindings.ts";
import { markEchoes } from "../store/echoes.ts";
import type { ShownPlansFinder } from "../store/model.ts";
import { createPlanStore } from "../store/planStore.ts";
import { findShownPlans, isKnownToCheck, listPlansOfFile, listShownCheckPlans } from "../store/shownPlans.ts";
import { listChangePlans } from "../views/changes/filePlans.ts";
import { addPlannedFixes } from "../views/changes/fixes.ts";
import {
  groupByDocument,
  type LensesByDocument,
  listChangeLenses,
  listOutdatedLenses,
} from "../views/changes/lenses.ts";
import { linkLossFixes } from "../views/changes/lossFixes.ts";
import { applyObstacleToLenses, applyObstacleToStatus } from "../views/obstacles.ts";
import { createPathShortener, shortenPaths } from "../views/shortPaths.ts";
import type { LiveReads } from "./liveReads.ts";
import { createChangeTracker } from "./tracker.ts";

interface FollowedFile {
  readonly file: string;
  text: string;
  version: number;
  /**
   * The corrections that the last plan made to the file's findings. They stay in effect until the next plan is ready.
   */
  revision?: FindingRevision & { readonly ownIds: ReadonlySet<string> };
  lenses?: LensesByDocument;
  hadStatus?: boolean;
  /**
   * Set once it is known who applies the file. Until then, the file's own verdict may be based on the wrong live
   * object.
   */
  isRead?: boolean;
  wasHeldBack?: boolean;
  /** Set if the file repeats findings of other files, which look different while those are open (`echoes.ts`). */
  hasEchoes?: boolean;
}

/** How long reading the base is delayed after a file is opened, so that the file's live objects are read first. */
const firstVerdictMs = 1_000;

export function withChanges(session: Session, getOptions: () => WorkspaceOptions, liveReads: LiveReads): Session {
  const filesByUri = new Map<string, FollowedFile>();
  let editedUri = "";
  const tracker = createChangeTracker({
    isHalfTyped: () => session.isHalfTyped(editedUri),
    getOptions,
    liveReads,
    listOpenTexts: () => new Map([...filesByUri.values()].map(({ file, text }) => [file, text])),
    hasLiveObjects: session.hasLiveObjects,
  });
  const listeners = new Set<Parameters<Session["onRefresh"]>[0]>();
  function announce(uris: readonly string[]): void {
    for (const listener of listeners) listener(uris);
  }
  const findOpenUri = (wanted: string): string | undefined =>
    [...filesByUri].find(([, { file }]) => file === wanted)?.[0];
  const findOpenText = (wanted: string): string | undefined =>
    [...filesByUri.values()].find(({ file }) => file === wanted)?.text;
  const store = createPlanStore({ session, changes: tracker, findOpenText, listRoots: () => getOptions().disk.roots });
  store.onChange(() => announce([...filesByUri.keys()]));

  function createShownPlansFinder(uri: string): ShownPlansFinder | undefined {
    const file = filesByUri.get(uri)?.file;
    if (file === undefined) return undefined;
    return (ownPlans) => {
      const shown = findShownPlans(store.getSnapshot(), file, ownPlans);
      return {
        ...shown,
        hasUnsavedInput: (enclosingPlan) =>
          store.selectUnsavedInputs(file, { shownPlans: shown.plans, ownPlans, enclosingPlan }).length > 0,
      };
    };
  }

  async function listOpenFindings(file: string): Promise<readonly FileFinding[]> {
    const uri = findOpenUri(file);
    return uri === undefined ? [] : session.getDiagnostics(uri);
  }

  function announceEchoes(): void {
    const uris = [...filesByUri].filter(([, { hasEchoes }]) => hasEchoes).map(([uri]) => uri);
    if (uris.length > 0) announce(uris);
  }

  /** Lists the findings that need no plan of the commit. */
  async function listOwnFindings(uri: string, followed: FollowedFile | undefined): Promise<readonly FileFinding[]> {
    const findings = await session.getDiagnostics(uri);
    if (followed === undefined) return findings;
    followed.hasEchoes = findings.some(({ homeFile }) => homeFile !== undefined);
    const markedFindings = await markEchoes(findings, listOpenFindings);
    // For an unsaved file, skip the search for a syntax error, which would delay the findings while the user types.
    if (
      store.unsavedFiles.has(followed.file) ||
      holdBack(followed) ||
      findings.some(({ code }) => code === buildFails.code)
    )
      return markedFindings;
    const obstacle = await store.findSyntaxObstacle(uri, followed.file);
    return obstacle?.kind === "syntax" ? [...obstacle.findings, ...markedFindings] : markedFindings;
  }

  async function getDiagnostics(uri: string): Promise<readonly FileFinding[]> {
    const followed = filesByUri.get(uri);
    const isChecked = followed !== undefined && isKnownToCheck(store.getSnapshot(), followed.file);
    const ownPlans = isChecked ? await session.getPlans(uri, { objectFindings: false }) : [];
    const ownFindings = await listOwnFindings(uri, followed);
    const snapshot = store.getSnapshot();
    const { changes } = snapshot;
    const checkPlans = listShownCheckPlans(snapshot, ownPlans);
    if (followed === undefined || (changes.comparisons.length + checkPlans.length === 0 && !changes.isOutdated))
      return ownFindings;
    const { file, text, revision: lastRevision } = followed;
    const plans = checkPlans.length === 0 ? listChangePlans(changes) : [...listChangePlans(changes), ...checkPlans];
    const revision = changes.isOutdated
      ? lastRevision && { ...lastRevision, ...followEdit(lastRevision, text) }
      : { ...reviseFindings(ownFindings, plans, file, text), ownIds: new Set(ownFindings.map(identifyFinding)) };
    if (revision !== undefined) followed.revision = revision;
    // While the plan is outdated, hide a new deletion finding: the next plan may show that another unit adopts the
    // object.
    const isKept = (finding: FileFinding, id = identifyFinding(finding)): boolean =>
      !revision?.overruled.has(id) &&
      !(changes.isOutdated && finding.code === removesObject.code && !revision?.ownIds.has(id));
    return [...ownFindings.filter((finding) => isKept(finding)), ...(revision?.added ?? [])];
  }

  async function getStatus(uri: string): Promise<StatusBarState | undefined> {
    const ownStatus = await session.getStatus(uri);
    const followed = filesByUri.get(uri);
    if (followed === undefined) return ownStatus;
    if (holdBack(followed)) return ownStatus && checkingStatus;
    const { file } = followed;
    const { snapshot, ...shown } = await store.readFile(uri, file);
    const isPending = shown.source === "pending";
    if (!isPending) followed.hadStatus = shown.plans.length > 0;
    const status = isPending
      ? await describePendingStatus(uri, followed, ownStatus)
      : describeShownStatus(file, shown, ownStatus, snapshot.changes);
    if (status === undefined || status === checkingStatus) return status;
    const mayHaveObstacle =
      status.icon === "information" ||
      ["information", "unreachable", "notConnected", undefined].includes(ownStatus?.icon);
    const obstacle =
      (await store.findSyntaxObstacle(uri, file)) ??
      (mayHaveObstacle ? await store.findPlanObstacle(uri, shown) : undefined);
    const isDestructive = ["delete", "replace"].includes(getVerdict(shown.plans).outcome);
    const shownStatus = applyObstacleToStatus({ ...status, text: shortenPaths(status.text) }, obstacle, isDestructive);
    const isPartlyChecked =
      shownStatus.icon === "information" && !obstacle && shown.plans.some(({ objects }) => objects.length > 0);
    const hasVerdict = isPartlyChecked || ["unchanged", "changes", "fails", "dataLoss"].includes(shownStatus.icon);
    return hasVerdict ? markUnsaved(shownStatus, await store.listUnsavedInputs(uri, file, shown), file) : shownStatus;
  }

  async function describePendingStatus(
    uri: string,
    { hadStatus }: FollowedFile,
    ownStatus: StatusBarState | undefined,
  ): Promise<StatusBarState | undefined> {
    if (ownStatus?.icon === "unreachable") return ownStatus;
    const failsByItself =
      ownStatus?.icon === "fails" && (await getDiagnostics(uri)).some(({ severity }) => severity === "error");
    return failsByItself || (ownStatus === undefined && !hadStatus) ? ownStatus : checkingStatus;
  }

  async function listShownLenses(uri: string): Promise<readonly LocatedLens[]> {
    const ownLenses = await session.getLenses(uri);
    const followed = filesByUri.get(uri);
    if (followed === undefined) return ownLenses.filter(({ isUnchanged }) => !isUnchanged);
    if (holdBack(followed)) return listOutdatedLenses(ownLenses, new Map(), followed.text);
    const shown = await store.readFile(uri, followed.file);
    if (shown.source === "pending") return listOutdatedLenses(ownLenses, followed.lenses ?? new Map(), followed.text);
    const obstacle = (await store.findSyntaxObstacle(uri, followed.file)) ?? (await store.findPlanObstacle(uri, shown));
    const isUnsaved = (await store.listUnsavedInputs(uri, followed.file, shown)).length > 0;
    const verdictLenses = listChangeLenses(followed, shown, ownLenses);
    const lenses = applyObstacleToLenses(
      isUnsaved ? verdictLenses.map(markLensUnsaved) : verdictLenses,
      obstacle,
    ).filter(({ isUnchanged }) => isUnsaved || !isUnchanged);
    followed.lenses = groupByDocument(lenses, followed.text);
    return lenses;
  }

  async function followFirstReads(uri: string, followed: FollowedFile): Promise<void> {
    await session.whenFilesAreRead().finally(() => {
      followed.isRead = true;
      if (followed.wasHeldBack) announce([uri]);
    });
    setTimeout(tracker.prepare, firstVerdictMs).unref();
  }

  function invalidatePlans(cause: "cluster" | "settings"): void {
    liveReads.dryRuns.factsByObject.clear();
    tracker.invalidate(cause);
    store.check.invalidate();
  }

  session.onKubeconfigChange(() => invalidatePlans("cluster"));
  liveReads.onOutage(store.check.onOutage);
  session.onNewRevision(() => tracker.invalidate("cluster"));

  /** Passes a change on to the session, and then to the plans. */
  const andInvalidate =
    <Args extends readonly unknown[]>(cause: "cluster" | "settings", tell: (...args: Args) => void) =>
    (...args: Args): void => {
      tell(...args);
      invalidatePlans(cause);
    };

  return {
    ...session,
    changes: tracker,
    store,
    getDiagnostics,
    getStatus,
    async hoverAt(uri, offset) {
      const hover = await session.hoverAt(uri, offset, createShownPlansFinder(uri));
      const followed = filesByUri.get(uri);
      const { changes } = store.getSnapshot();
      if (followed === undefined || changes.isOutdated) return hover;
      return linkLossFixes(hover, listPlansOfFile(listChangePlans(changes), followed.file), followed, offset);
    },
    menuAt: (uri, offset) => session.menuAt(uri, offset, createShownPlansFinder(uri)),
    async fixesAt(uri, range, onRefusal) {
      const ownFixes = await session.fixesAt(uri, range, onRefusal);
      const followed = filesByUri.get(uri);
      if (followed === undefined) return ownFixes;
      return addPlannedFixes(ownFixes, (await store.readFile(uri, followed.file)).plans, followed, range);
    },
    async getLenses(uri) {
      const lenses = await listShownLenses(uri);
      const shorten = createPathShortener(lenses.map(({ title }) => title));
      return lenses.map((lens) => ({ ...lens, title: shorten(lens.title) }));
    },
    open(source) {
      session.open(source);
      const { uri, path: file, text, version } = source;
      if (file === undefined || !getOptions().disk.roots.some((root) => isWithin(file, root))) return;
      const followed: FollowedFile = { file, text, version };
      filesByUri.set(uri, followed);
      void followFirstReads(uri, followed);
      // The editor may have restored an unsaved text.
      store.check.onOpen(file, text);
      store.unsavedFiles.setText(file, text);
      announceEchoes();
      tracker.invalidate("disk");
    },
    change(uri, text, version) {
      session.change(uri, text, version);
      const followed = filesByUri.get(uri);
      if (followed === undefined) return;
      Object.assign(followed, { text, version });
      editedUri = uri;
      store.check.onEdit(followed.file);
      tracker.invalidate("edit");
      store.unsavedFiles.setText(followed.file, text);
    },
    save(uri) {
      session.save(uri);
      const followed = filesByUri.get(uri);
      if (followed !== undefined) store.unsavedFiles.onSave(followed.file);
      tracker.invalidate("disk");
    },
    close(uri) {
      session.close(uri);
      const followed = filesByUri.get(uri);
      if (followed === undefined) return;
      filesByUri.delete(uri);
      store.check.onClose(followed.file);
      store.unsavedFiles.onClose(followed.file);
      announceEchoes();
      tracker.invalidate("disk");
    },
    filesChanged(changedPaths) {
      const files = changedPaths?.filter((file) => !file.split(path.sep).includes(".git"));
      if (files?.length !== 0) session.filesChanged(files);
      if (files !== undefined) store.check.onDiskChange(files);
      store.unsavedFiles.onDiskChange(files);
      // Treat two kinds of event as a change of the cluster: an event without paths, which may be a finished download,
      // and a change of saved live objects, which need not be tracked in Git.
      if (files?.some(session.holdsLiveObjects)) invalidatePlans("cluster");
      else tracker.invalidate(files === undefined ? "cluster" : "disk");
    },
    configure(settings, folders) {
      const before = describeSettings(getOptions());
      session.configure(settings, folders);
      if (describeSettings(getOptions()) !== before) invalidatePlans("settings");
    },
    setRoots: andInvalidate("settings", session.setRoots),
    markWorkspaceTrusted: andInvalidate("settings", session.markWorkspaceTrusted),
    refresh: andInvalidate("settings", session.refresh),
    connect: andInvalidate("cluster", session.connect),
    setContextOverrides: andInvalidate("cluster", session.setContextOverrides),
    onRefresh(listener) {
      listeners.add(listener);
      const stopListening = session.onRefresh(listener);
      return () => {
        listeners.delete(listener);
        stopListening();
      };
    },
    dispose() {
      tracker.dispose();
      session.dispose();
    },
  };
}

/** Returns whether a file's verdict must wait for its first reads. If so, marks the file for a refresh after them. */
function holdBack(followed: FollowedFile): boolean {
  followed.wasHeldBack ||= !followed.isRead;
  return !followed.isRead;
}

/** Leaves out the settings that no plan depends on. */
function describeSettings({ settings, folders }: WorkspaceOptions): string {
  return JSON.stringify([settings, folders], (key, value: unknown) =>
    /^(?:owners|verify)\./.test(key) ? undefined : value,
  );
}
