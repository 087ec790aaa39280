/** The questions about open files, as the session answers them: each about the newest text, with everything found out about it. */
import type { Range } from "../../shared/manifest/model.ts";
import { readPathRules } from "../../shared/manifest/pathRules.ts";
import { perhapsReset, removalTexts } from "../../shared/ownership/droppedFields.ts";
import { outcomeOf } from "../../shared/ownership/outcome.ts";
import { decodeLive, type Snapshot } from "../../shared/ownership/snapshot.ts";
import { counted, oneLine } from "../../shared/ownership/words.ts";
import type { Analysis, PartFinding } from "../analysis/analysis.ts";
import { findingsIn, indexed, locateFix, moved, touches } from "../analysis/locations.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import { isCompared, isLiveObject } from "../documents/documentCache.ts";
import { type LocatedObject, type OpenFile, partAt, type YamlDocument } from "../documents/openFile.ts";
import type { OpenFiles } from "../documents/openFiles.ts";
import { isAboutForm, isReadWithGaps, offsetRead, rangeInEditor } from "../documents/unfinished.ts";
import { type Hover, hover, hoverLive } from "../features/hover.ts";
import { escaped } from "../features/markdown.ts";
import type { Files } from "../files/files.ts";
import type { FixTarget, Offer, SavedFile } from "../fixes/fix.ts";
import { fixAll, offersFor } from "../fixes/fixes.ts";
import type { Clusters } from "../live/clusters.ts";
import { decidingRelease, type Releases } from "../live/releases.ts";
import type {
  AppliedTogether,
  LocatedFinding,
  LocatedFix,
  LocatedHover,
  LocatedMenu,
  LocatedSnapshot,
  ObjectReport,
  Session,
  VerifyReport,
} from "../model/session.ts";
import type { ChangeEvents } from "../service/changeEvents.ts";
import type { Build, Builds } from "../units/builds.ts";
import { fixAllFrom, fixesFrom } from "../units/sourceFixes.ts";
import { type BuiltPlace, builtAt, hoverFrom, replacedAt } from "../units/sourceHover.ts";
import { findingsFrom, leftOutIn, lensesFrom, locateIn, partsFrom } from "../units/sourceLocations.ts";
import { liveDocumentOf, previewMigration } from "./liveDocuments.ts";
import { notChecked, roleReason, skippedIn } from "./skipping.ts";
import { createStatusItems } from "./statusItem.ts";
import { failed, type Verifications } from "./verifications.ts";
import { explainGivenWrite } from "./writes.ts";

/** The longest that a hover waits for a live object. */
const hoverWaitMs = 250;
/** A file with more objects is no small part of its overlay. */
const maxAhead = 10;
const noObjectHere = "There is no Kubernetes object here";

export type Queries = Pick<
  Session,
  | "diagnosticsOf"
  | "objectsOf"
  | "skippedOf"
  | "snapshotsOf"
  | "appliedWith"
  | "hoverAt"
  | "fixesAt"
  | "fixAllOf"
  | "lensesOf"
  | "overlaysOf"
  | "verifyPlanAt"
  | "verifyAt"
  | "ruleWarningsOf"
  | "rulesProblemsOf"
  | "liveObjectOf"
  | "migrationAt"
  | "readReleaseAt"
  | "helmReleasesFor"
  | "explainWriteAt"
  | "statusOf"
  | "menuAt"
  | "targetOf"
>;

export interface QueriesOptions {
  readonly open: OpenFiles;
  readonly analysis: Analysis;
  readonly builds: Builds;
  readonly sources: SnapshotSources;
  readonly releases: Releases;
  readonly verifications: Verifications;
  readonly clusters: Clusters;
  readonly changeEvents: Pick<ChangeEvents, "told" | "note" | "noteLater">;
  readonly files: Pick<Files, "isSaved" | "rulesOf">;
  /** Until nothing on disk is being read, or for as long as an answer may wait for that. */
  readonly ready: () => Promise<void>;
  /** How long after the last edit typing counts as paused; 0 where nobody looks on. */
  readonly calmMs: number;
  readonly tick: () => void;
  readonly isVisible: (file: OpenFile) => boolean;
}

export function createQueries({
  open,
  analysis,
  builds,
  sources,
  releases,
  verifications,
  clusters,
  changeEvents,
  files,
  ready,
  tick,
  calmMs,
  isVisible,
}: QueriesOptions): Queries {
  const { live, documentCache, pruning } = sources;
  const statusItems = createStatusItems({ analysis, builds, pruning, documentCache, clusters, files });
  const answered = new WeakSet<OpenFile>();

  /** The file with everything found out about its newest text. */
  async function upToDate(uri: string, isFinished: boolean): Promise<OpenFile | undefined> {
    await ready();
    tick();
    const file = open.get(uri);
    if (file !== undefined) await lookAt(file, isFinished);
    if (open.get(uri) !== file || file === undefined) return undefined;
    changeEvents.told(file);
    return file;
  }

  /**
   * A file that was just opened, as soon as its own objects are known: the rest of a long overlay takes much longer. Undefined where the rest has a say,
   * in who applies them or in what a new one needs.
   */
  async function aheadOfBuild(uri: string): Promise<OpenFile | undefined> {
    await ready();
    const file = open.get(uri);
    const build = file && builds.of(file);
    if (file === undefined || build === undefined || calmMs === 0 || answered.has(file) || !isVisible(file)) return undefined;
    answered.add(file);
    const parts = partsFrom(build, file);
    if (parts.length > maxAhead || parts.length === build.file.parts.length) return undefined;
    const own = parts.flatMap((part) => analysis.objects(build.file, part));
    const unread = own.filter((object) => analysis.snapshot(object)?.live.state === "pending");
    const reading = Promise.all(unread.map(({ summary }) => live.ask(build.file.target, summary.key, true)));
    if (unread.length > 0) await Promise.race([reading, analysis.bringUpToDate(file)]);
    const isKnown = (snapshot: Snapshot | undefined): boolean => snapshot?.live.state === "live" && snapshot.applier.decided;
    if (open.get(uri) !== file || builds.of(file) !== build || !own.map(analysis.snapshot).every(isKnown)) return undefined;
    // The editor asks again once all is known.
    changeEvents.note(uri);
    return file;
  }

  async function lookAt(file: OpenFile, isFinished: boolean): Promise<void> {
    const left = isFinished ? 0 : file.editedAt + calmMs - performance.now();
    if (left <= 0) documentCache.paused(file);
    await analysis.bringUpToDate(file);
    const early = left <= 0 ? [] : halfTyped(analysis, file);
    if (early.length === 0) return;
    documentCache.hold(file, early);
    changeEvents.noteLater(file.uri, left);
    await analysis.bringUpToDate(file);
  }

  async function ofFile<T>(uri: string, none: T, answer: (file: OpenFile) => T | Promise<T>, isFinished = false): Promise<T> {
    const file = await upToDate(uri, isFinished);
    return file === undefined ? none : answer(file);
  }

  /** What the text at an offset is a part of: where a Flux or Argo CD object sets something that was found, that. */
  function buildAt(file: OpenFile, offset: number): Build | undefined {
    const place = { start: offset, end: offset };
    const isFound = (build: Build): boolean => findingsFrom(analysis, build, file).some(({ range }) => touches(range, place));
    return builds.setIn(file).find(isFound) ?? builds.of(file);
  }

  /** The object at an offset of a file, and the offset in the object's own file: what stands there may be a part of something that is built. */
  function placeAt(file: OpenFile, offset: number): Place | undefined {
    const build = buildAt(file, offset);
    if (build !== undefined) return builtAt(analysis, build, file, offset);
    const object = objectAt(analysis, file, offset);
    return object && { object, offset };
  }

  async function overlayChoices(file: OpenFile): Promise<Pick<LocatedMenu, "overlays">> {
    const [paths, now] = [builds.foldersOf(file), builds.of(file)?.chosen];
    const candidates = builds.candidatesOf(file);
    for (const { file: candidate } of candidates) await analysis.bringUpToDate(candidate);
    const overlays = paths.map((path) => {
      const candidate = candidates.find(({ chosen }) => chosen === path);
      const status = candidate && statusItems.of(candidate.file);
      const would = status && (status.icon === "fails" ? `Apply will fail: ${status.text}` : status.text);
      return { path, isNow: path === now, ...(would !== undefined && { would: would.replace("fail: apply will fail", "fail") }) };
    });
    return overlays.length > 1 ? { overlays } : {};
  }

  /** `canName`: a command can name the kustomization, since all of it is saved. */
  function builtFixes(build: Build, file: OpenFile, range: Range, canName: boolean): readonly LocatedFix[] {
    if (builds.isHeld(build.file)) return [];
    const [, folder] = /^(.*)[\\/]kustomization\.yaml$/.exec(build.path) ?? [];
    const saved = canName && build.by === undefined && folder !== undefined ? (["-k", folder] as const) : undefined;
    return fixesFrom(analysis, documentCache, build, file, range, (place) => fixesOf(analysis, build.file, place, saved));
  }

  /** Whether these texts are what is on disk; asked only where that may matter: for the fixes of an apply that fails. */
  async function isSaved(texts: readonly OpenFile[], applied: OpenFile): Promise<boolean> {
    if (!holdsConflict(analysis, applied)) return false;
    const all = await Promise.all(texts.map(({ path, text }) => path !== undefined && files.isSaved(path, text)));
    return all.every((one) => one);
  }

  function ofObjectAt<T>(uri: string, offset: number, none: T, answer: (object: LocatedObject) => T | Promise<T>): Promise<T> {
    return ofFile(uri, none, (file) => {
      const object = placeAt(file, offset)?.object;
      return object === undefined ? none : answer(object);
    });
  }

  return {
    async diagnosticsOf(uri) {
      const file = (await aheadOfBuild(uri)) ?? (await upToDate(uri, false));
      if (file === undefined) return [];
      const build = builds.of(file);
      const own = build === undefined ? findingsOf(analysis, file) : findingsFrom(analysis, build, file);
      return [
        ...own,
        ...pruning.findingsIn(file, build?.file ?? file),
        ...builds.setIn(file).flatMap((one) => findingsFrom(analysis, one, file)),
      ];
    },
    objectsOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        return build === undefined
          ? reportsOf(analysis, file)
          : locateIn(build, file, reportsOf(analysis, build.file, partsFrom(build, file)));
      }),
    skippedOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        const of = build?.file ?? file;
        const skipped = of.parts.flatMap((part) => skippedIn(documentCache, of, part, builds.problemOf(file)));
        return build === undefined ? skipped : [...locateIn(build, file, skipped), ...leftOutIn(build, file)];
      }),
    snapshotsOf: (uri) => ofFile(uri, [], (file) => snapshotsIn(analysis, file)),
    appliedWith: (uri) =>
      ofFile<AppliedTogether>(uri, { snapshots: [] }, (file) => {
        const build = builds.of(file);
        const snapshots = snapshotsIn(analysis, build?.file ?? file).map(({ snapshot }) => snapshot);
        return { snapshots, ...(build && { whole: build }) };
      }),
    fixesAt: (uri, range) =>
      ofFile(uri, [], async (file) => {
        const build = builds.of(file);
        const below = builds.setIn(file).flatMap((one) => builtFixes(one, file, range, false));
        if (build !== undefined)
          return [...builtFixes(build, file, range, await isSaved(builds.partsOf(build.file), build.file)), ...below];
        const source = (await isSaved([file], file)) && file.path !== undefined ? (["-f", file.path] as const) : undefined;
        return [...fixesOf(analysis, file, range, source), ...below];
      }),
    // Who saves a file, or has all of it fixed, has finished the word that was typed last.
    fixAllOf: (uri, asked) =>
      ofFile(
        uri,
        undefined,
        (file) => {
          const build = builds.of(file);
          if (build === undefined) return asOne(safeFixesOf(analysis, file, asked));
          if (builds.isHeld(build.file)) return undefined;
          const safeIn = (document: number, found: readonly LocatedFinding[]) => safeFixIn(analysis, build.file, document, found, asked);
          return asOne(fixAllFrom(analysis, documentCache, build, file, safeIn));
        },
        true,
      ),
    statusOf: (uri) =>
      ofFile(uri, undefined, (file) => {
        const build = builds.of(file);
        const status = statusItems.of(build?.file ?? file);
        // It counts what is applied together, more than this file has.
        const counts = status?.icon === "fails" || status?.icon === "changes";
        return build && counts ? { ...status, text: oneLine(`${build.name}: ${status.text}`) } : status;
      }),
    menuAt: (uri, offset) =>
      ofFile(uri, undefined, async (file) => {
        const build = builds.of(file);
        const menu = await statusItems.menu(build?.file ?? file, placeAt(file, offset)?.object);
        const overlays = await overlayChoices(file);
        if (build === undefined) return { ...menu, ...overlays };
        const errors = findingsFrom(analysis, build, file).filter(({ severity }) => severity === "error");
        return { ...menu, ...overlays, errors, partOf: build.path };
      }),
    async hoverAt(uri, offset) {
      await ready();
      const file = open.get(uri);
      const build = file && buildAt(file, offset);
      const pruned = file && pruning.hoverAt(file, build?.file ?? file, offset);
      if (pruned !== undefined) return pruned;
      const replaced = build && replacedAt(analysis, documentCache, build, file, offset);
      if (replaced !== undefined) return replaced;
      const place = file && placeAt(file, offset);
      if (file === undefined || place === undefined) return undefined;
      // A line of a kustomization that sets no field is about none of its objects.
      if (file.role.kind === "kustomization" && isBuilt(place) && place.range.start === place.range.end) return undefined;
      const { version } = file;
      const { object } = place;
      const { role, target } = object.file;
      if (isCompared(object.summary, role) && live.answer(target, object.summary.key).state === "pending") {
        await Promise.race([live.ask(target, object.summary.key, true), new Promise((resolve) => setTimeout(resolve, hoverWaitMs))]);
      }
      if (open.get(uri) !== file || file.version !== version) return undefined;
      const found = hoverOf(analysis, sources, object, place.offset, builds.problemOf(file));
      if (build !== undefined && found !== undefined && isBuilt(place))
        return hoverFrom(found, place, build, linked(builtFixes(build, file, place.range, false)));
      return found && withReport(found, verifications.reportOf(object));
    },
    liveObjectOf: (uri, which) =>
      ofFile(uri, { problem: "Open a manifest first: its live object is the one to show" }, (file) => {
        const place = typeof which === "number" ? placeAt(file, which) : undefined;
        const whole = builds.of(file)?.file ?? file;
        const object = place?.object ?? listObjects(analysis, whole).find(({ summary }) => summary.id === which);
        if (object === undefined) return { problem: noObjectHere };
        return liveDocumentOf(analysis, sources, object, place && place.offset - object.part.start);
      }),
    migrationAt: (uri, offset) =>
      ofObjectAt(uri, offset, { problem: noObjectHere }, (object) => previewMigration(analysis, sources, object)),
    helmReleasesFor: (uri) => ofFile(uri, [], (file) => releases.all(file.target)),
    readReleaseAt: (uri, offset) =>
      ofObjectAt<string | undefined>(uri, offset, noObjectHere, (object) => {
        const snapshot = analysis.snapshot(object);
        const release = snapshot && decidingRelease(snapshot);
        return release === undefined ? "Helm 3 doesn't apply this object" : releases.read(object.file.target, release);
      }),
    explainWriteAt: (uri, offset, write) =>
      ofObjectAt(uri, offset, { problem: noObjectHere }, (object) => explainGivenWrite(analysis, sources, object, write)),
    overlaysOf: (uri) =>
      ofFile(uri, [], (file) => {
        const isSaid = file.path !== undefined && files.rulesOf(file.path)?.overlay !== undefined;
        const folders = builds.foldersOf(file);
        return isSaid || builds.of(file) !== undefined || folders.length < 2 ? [] : folders;
      }),
    lensesOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        if (build === undefined) return verifications.lensesOf(file);
        return lensesFrom(documentCache, build, file, verifications.lensesOf(build.file, partsFrom(build, file)));
      }),
    verifyPlanAt: (uri, offset) => ofObjectAt(uri, offset, { problem: noObjectHere }, verifications.plan),
    verifyAt: (uri, offset, agreed) => ofObjectAt(uri, offset, failed(noObjectHere), (object) => verifications.run(object, agreed)),
    ruleWarningsOf: (uri) => open.get(uri)?.ruleWarnings ?? [],
    async rulesProblemsOf(uri) {
      const file = open.get(uri);
      return file?.role.kind === "rules" ? readPathRules(file.text).problems : [];
    },
    async targetOf(uri) {
      const file = open.get(uri);
      return file === undefined ? { problem: "The document is not open" } : clusters.targetOf(file.target);
    },
  };
}

/** An object, and an offset in its own file. */
type Place = BuiltPlace | Pick<BuiltPlace, "object" | "offset">;

function isBuilt(place: Place): place is BuiltPlace {
  return "range" in place;
}

function findingsOf(analysis: Analysis, file: OpenFile): readonly LocatedFinding[] {
  const found = analysis.of(file);
  return file.parts.flatMap((part, index) => findingsIn(found[index], part, index));
}

/** The documents in which something is wrong with the form of what is being typed: half a word is no error yet. */
function halfTyped(analysis: Analysis, file: OpenFile): readonly YamlDocument[] {
  const found = analysis.of(file);
  return file.parts.filter(
    ({ typed, lastValidParse }, index) => typed !== undefined && lastValidParse == null && isWrongAt(typed, found[index]?.findings ?? []),
  );
}

function isWrongAt(typed: Range, findings: readonly PartFinding[]): boolean {
  return findings.some(({ finding }) => isAboutForm(finding) && touches(typed, finding.range));
}

function reportsOf(analysis: Analysis, file: OpenFile, parts = file.parts): readonly ObjectReport[] {
  const verdicts = analysis.of(file).flatMap((found) => found.verdicts);
  const wanted = new Set(parts);
  return listObjects(analysis, file).flatMap((object, index) => {
    const snapshot = wanted.has(object.part) ? analysis.snapshot(object) : undefined;
    if (snapshot === undefined) return [];
    const { part, summary } = object;
    const verdict = verdicts[index];
    const { serverMessage, uncertain } = outcomeOf(snapshot);
    const notJudged = verdict === undefined || verdict === "undecided" ? uncertain : [];
    const { applier, live, kind } = snapshot;
    const range = moved(object.range, part.start);
    const release = decidingRelease(snapshot);
    const [mayReset] = removalTexts(snapshot, perhapsReset(snapshot));
    const known = { object: summary.key, range, applier, live, schemaSource: kind.schemaSource, verdict, serverMessage, notJudged };
    return [{ ...known, ...(release && { release: { ...release, ...(mayReset !== undefined && { mayReset }) } }) }];
  });
}

function snapshotsIn(analysis: Analysis, file: OpenFile): readonly LocatedSnapshot[] {
  return listObjects(analysis, file).flatMap((object) => {
    const snapshot = analysis.snapshot(object);
    return snapshot === undefined ? [] : [{ snapshot, start: object.part.start }];
  });
}

/** The object at an offset; in a document that holds but one, anywhere in the document. */
function objectAt(analysis: Analysis, file: OpenFile, offset: number): LocatedObject | undefined {
  const part = partAt(file, offset);
  if (part === undefined) return undefined;
  const objects = analysis.objects(file, part);
  const within = offset - part.start;
  return objects.find(({ range }) => range.start <= within && within <= range.end) ?? (objects.length === 1 ? objects[0] : undefined);
}

/** `problem`: why nobody knows what the object is applied as. */
function hoverOf(
  analysis: Analysis,
  sources: SnapshotSources,
  object: LocatedObject,
  offset: number,
  problem?: string,
): LocatedHover | undefined {
  const { file, part, item, summary } = object;
  const within = offsetRead(part.lastValidParse, offset - part.start);
  if (isCompared(summary, file.role)) {
    const snapshot = analysis.snapshot(object);
    if (snapshot === undefined) return undefined;
    const told = analysis.of(file)[file.parts.indexOf(part)]?.findings.filter((found) => found.item === item) ?? [];
    const found = hover(
      isReadWithGaps(part) ? withoutPrediction(snapshot) : snapshot,
      within,
      told.map(({ finding }) => finding),
      { now: sources.clock(), readAt: sources.live.readAt(file.target, summary.key) },
    );
    const placed = locateHover(part, found);
    const [first] = found?.findings ?? [];
    if (placed?.range === undefined || first === undefined) return placed;
    // Its squiggle may stand under another word than the one that is hovered.
    const { start } = moved(rangeInEditor(part.lastValidParse, first.range), part.start);
    const fixes = fixesOf(analysis, file, { start, end: start }, undefined);
    return { ...placed, fixes: linked(fixes), linksAt: start };
  }
  const document = sources.documentCache.document(part);
  const own = document.objects[item];
  if (own === undefined) return undefined;
  if (isLiveObject(summary, file.role)) {
    const common = {
      document,
      object: own,
      kind: sources.kinds.info(file.target, own.apiVersion, own.kind),
      now: sources.clock(),
      names: file.names,
    };
    return locateHover(part, hoverLive(common, decodeLive(own.value), within));
  }
  const reason = problem ?? roleReason(file.role) ?? summary.nameless;
  return reason === undefined
    ? undefined
    : { markdown: notChecked(escaped(reason)), range: undefined, actions: [], fixes: [], linksAt: offset };
}

/** Those that a hover offers too. */
function linked(fixes: readonly LocatedFix[]): LocatedHover["fixes"] {
  return fixes.flatMap(({ title, link }) => (link === undefined ? [] : [{ title, link }]));
}

/** Of how the cluster's answer differs from what was foretold. */
const maxDetails = 5;

/** On the object as a whole, first the answer of the cluster once it was asked. */
function withReport(found: LocatedHover, report: VerifyReport | undefined): LocatedHover {
  if (report === undefined || !found.actions.includes("verify")) return found;
  const more = report.details.length - maxDetails;
  const details = [...report.details.slice(0, maxDetails), ...(more > 0 ? [`and ${more} more`] : [])];
  const lines = [escaped(report.summary), ...details.map((detail) => `- ${escaped(detail)}`)];
  const actions = report.outcome === "failed" ? found.actions : found.actions.filter((action) => action !== "verify");
  return { ...found, markdown: `${lines.join("\n")}\n\n${found.markdown}`, actions };
}

/** Of a document that cannot be read as a whole nobody knows what an apply would do. */
function withoutPrediction(snapshot: Snapshot): Snapshot {
  return { ...snapshot, applier: { decided: false, ask: false, candidates: [], evidence: "does not parse" } };
}

/** Whether an apply of the file would be refused for what others have set: then there may be a command to copy that names the file. */
function holdsConflict(analysis: Analysis, file: OpenFile): boolean {
  return analysis.of(file).some(({ verdicts }) => verdicts.includes("conflict"));
}

/** The fixes of the findings in a range, each once. `saved`: what a command can name, where the text is what is saved there. */
function fixesOf(analysis: Analysis, file: OpenFile, range: Range, saved: SavedFile["source"] | undefined): readonly LocatedFix[] {
  const fixes = new Map<string, LocatedFix>();
  const all = analysis.of(file);
  let whole: { readonly saved: SavedFile | undefined } | undefined;
  const asSaved = (): SavedFile | undefined => {
    whole ??= { saved: savedFile(analysis, file, saved) };
    return whole.saved;
  };
  for (const [index, part] of file.parts.entries()) {
    if (!touches({ start: part.start, end: part.start + part.text.length }, range)) continue;
    const found = findingsIn(all[index], part, index);
    const among = indexed(found);
    const seen = new Set<Offer["edits"]>();
    const asked = found.filter((finding) => touches(finding.range, range)).slice(0, maxAsked);
    for (const target of asked.length === 0 ? [] : targetsOf(analysis, file, part, asked)) {
      for (const offer of offersFor({ ...target, file: asSaved })) {
        if (seen.has(offer.edits)) continue;
        seen.add(offer.edits);
        const fix = locateFix(file, part, offer, among);
        fixes.set(JSON.stringify([fix.title, fix.edits, fix.copies]), fix);
      }
    }
  }
  return [...fixes.values()];
}

/** Nobody reads the fixes of more findings in one menu. */
const maxAsked = 50;

/** All that is safe to fix in a file, by document. */
function safeFixesOf(analysis: Analysis, file: OpenFile, asked: boolean): readonly LocatedFix[] {
  const all = analysis.of(file);
  return file.parts.flatMap((part, index) => safeFixIn(analysis, file, index, findingsIn(all[index], part, index), asked) ?? []);
}

/** What is safe of these findings of a document. */
function safeFixIn(
  analysis: Analysis,
  file: OpenFile,
  document: number,
  found: readonly LocatedFinding[],
  asked: boolean,
): LocatedFix | undefined {
  const part = file.parts[document];
  const fixed = part === undefined || found.length === 0 ? undefined : fixAll(targetsOf(analysis, file, part, found), asked);
  return part && fixed && locateFix(file, part, { ...fixed, id: "fix-all", title: "", preferred: true }, indexed(found));
}

/** Undefined where there is nothing. */
function asOne(fixes: readonly LocatedFix[]): LocatedFix | undefined {
  const [first] = fixes;
  const findings = fixes.flatMap((fix) => fix.findings);
  const title = `Fix all that is safe (${counted(findings.length, "finding")})`;
  return first && { ...first, title, findings, edits: fixes.flatMap(({ edits }) => edits) };
}

function targetsOf(analysis: Analysis, file: OpenFile, part: YamlDocument, found: readonly LocatedFinding[]): readonly FixTarget[] {
  // What is not finished is not edited, and not the base of any edit.
  if (part.lastValidParse != null) return [];
  const all = analysis.snapshots(file, part);
  const document = all.filter((snapshot) => snapshot !== undefined);
  return found.flatMap(({ code, path, ordinal, item }) => {
    const snapshot = all[item];
    return snapshot === undefined ? [] : [{ code, path, ordinal, snapshot, document }];
  });
}

/** The file as a command can name it; undefined where it is not saved, is applied with others, or holds more than objects to be applied. */
function savedFile(analysis: Analysis, file: OpenFile, source: SavedFile["source"] | undefined): SavedFile | undefined {
  const isAlone = file.role.kind === "manifest" && file.role.listedBy === undefined;
  const isUnfit = source === undefined || !isAlone || file.parts.length > maxAsked || file.parts.some(isUnreadable);
  const placed = isUnfit ? [] : listObjects(analysis, file);
  const objects = placed.flatMap((object) => analysis.snapshot(object) ?? []);
  return source === undefined || objects.length === 0 || objects.length < placed.length ? undefined : { source, objects };
}

/** kubectl refuses a file that holds such a document, and applies nothing behind it. */
function isUnreadable({ lastValidParse, summary }: YamlDocument): boolean {
  return lastValidParse != null || summary?.kind === "broken";
}

function listObjects(analysis: Analysis, file: OpenFile): readonly LocatedObject[] {
  return file.parts.flatMap((part) => analysis.objects(file, part));
}

function locateHover(part: YamlDocument, found: Hover | undefined): LocatedHover | undefined {
  if (found === undefined) return undefined;
  const range = moved(rangeInEditor(part.lastValidParse, found.range), part.start);
  return { markdown: found.markdown, actions: found.actions, range, fixes: [], linksAt: range.start };
}
