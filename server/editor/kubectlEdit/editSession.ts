/**
 * Wraps a session, so that the temporary file of `kubectl edit` is judged as the patch that saving sends.
 *
 * This is the folder's main file. The wrapped session gets the text as it was opened, under another URI, and keeps its
 * live objects fresh. `editedObjects.ts` pairs them with the current text, and `verdict.ts` words the result.
 *
 * Invariant: the wrapped session never has the file's own URI. So a query that is not answered here finds no open file,
 * and no fix, review or advice about applies can reach it.
 */

import { containsOffset, shiftRange } from "../../../shared/manifest/model.ts";
import type { StatusBarState } from "../../../shared/messages.ts";
import { createSnapshotHider, noSecrets } from "../../applyPlan/masking/public.ts";
import { formatNotChecked } from "../../applyPlan/plan/public.ts";
import { type QueryContext, readDeployingUnits } from "../../applyPlan/queries/public.ts";
import type { LocatedHover } from "../../applyPlan/types/public.ts";
import { buildLiveObjectHover, type Hover, type OriginDetails } from "../../checks/hovers/public.ts";
import { escapeMarkdown, explainEdit } from "../../checks/printers/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { buildDetailedHover } from "../queries/originDetails.ts";
import { listOwnersInText } from "../queries/owners.ts";
import type { Session } from "../session/model.ts";
import { type EditedObject, listEditedObjects, type Originals } from "./editedObjects.ts";
import { isKubectlEditFile, type ParsedPart, parseEditFile } from "./editFiles.ts";
import { createSourceLineFinder, type SourceLineFinder } from "./sourceLines.ts";
import {
  type EditVerdict,
  type ExplainedObject,
  judgeSaving,
  listEditFindings,
  toEditLens,
  toEditStatus,
  unparsedVerdict,
} from "./verdict.ts";

interface EditFile {
  readonly text: string;
  /** Parsed at the first query. */
  parts?: readonly ParsedPart[] | undefined;
  readonly findSourceLine: SourceLineFinder;
}

const openedUriPrefix = "kubectl-edit:";
const toOpenedUri = (uri: string): string => openedUriPrefix + uri;
/** A hover waits this long for the source of a value. Findings do not wait, and are refreshed instead. */
const hoverWaitMs = 250;
const maxOriginals = 256;

export function withKubectlEdits(session: Session, context: QueryContext): Session {
  const filesByUri = new Map<string, EditFile>();
  const originals: Originals = new LRUCache({ max: maxOriginals });
  const listeners = new Set<Parameters<Session["onRefresh"]>[0]>();
  let visibleUris: readonly string[] = [];

  function announce(uris: readonly string[]): void {
    for (const listener of listeners) listener(uris);
  }
  session.onRefresh((uris) =>
    announce(uris.map((uri) => (uri.startsWith(openedUriPrefix) ? uri.slice(openedUriPrefix.length) : uri))),
  );

  const mapUri = (uri: string): string => (filesByUri.has(uri) ? toOpenedUri(uri) : uri);
  const showVisibleFiles = (): void => session.setVisible(visibleUris.map(mapUri));

  function parseCurrentText(uri: string): readonly ParsedPart[] {
    const file = filesByUri.get(uri);
    if (file !== undefined) file.parts ??= parseEditFile(file.text);
    return file?.parts ?? [];
  }

  const listObjects = (uri: string): Promise<readonly EditedObject[]> =>
    context.withFile(toOpenedUri(uri), [], (file) =>
      listEditedObjects(context, file, parseCurrentText(uri), originals),
    );

  async function explain(uri: string, object: EditedObject): Promise<ExplainedObject> {
    const { state, opened } = object;
    if ("obstacle" in state || state.original === undefined || opened === undefined)
      return { ...object, explanation: undefined };
    const explanation = explainEdit(state.snapshot, state.original, {
      units: await readDeployingUnits(
        context,
        opened.file.target,
        state.snapshot,
        () => AbortSignal.abort(),
        () => announce([uri]),
      ),
      nameSourceLine: (field) => filesByUri.get(uri)?.findSourceLine(opened, field),
    });
    const { redact } = createSnapshotHider(state.snapshot, context.analysis.getSecrets(opened.file));
    const findings = explanation.findings.map((finding) => redact(finding, [finding.path]));
    return { ...object, explanation: { ...explanation, findings } };
  }

  const explainAll = async (uri: string): Promise<readonly ExplainedObject[]> =>
    Promise.all((await listObjects(uri)).map((object) => explain(uri, object)));

  async function judge(uri: string): Promise<EditVerdict> {
    const objects = await explainAll(uri);
    const isBroken = parseCurrentText(uri).some(({ document }) => !["objects", "empty"].includes(document.kind));
    return isBroken ? unparsedVerdict : judgeSaving(objects);
  }

  /** Why the cluster is not read, as any manifest would say it. Undefined if that is not the obstacle. */
  async function findConnectionStatus(uri: string, { obstacle }: EditVerdict): Promise<StatusBarState | undefined> {
    const status = obstacle === "unread" ? await session.getStatus(toOpenedUri(uri)) : undefined;
    return status && ["notConnected", "unreachable", "checking"].includes(status.icon) ? status : undefined;
  }

  async function findObjectAt(uri: string, offset: number): Promise<EditedObject | undefined> {
    return (await listObjects(uri)).find(({ written, start }) => containsOffset(written.range, offset - start));
  }

  async function findHover(uri: string, offset: number): Promise<LocatedHover | undefined> {
    const object = await findObjectAt(uri, offset);
    if (object === undefined) return undefined;
    const { state, start, opened } = object;
    const noLinks = { fixes: [], fixLinksOffset: offset };
    if ("obstacle" in state) {
      const live = opened && context.sources.live.answer(opened.file.target, opened.summary.key);
      const actions = live?.state === "off" && live.connect !== undefined ? (["connect"] as const) : [];
      return { markdown: formatNotChecked(escapeMarkdown(state.reason)), range: undefined, actions, ...noLinks };
    }
    const deadline = AbortSignal.timeout(hoverWaitMs);
    const buildHover = (details: OriginDetails): Hover | undefined =>
      buildLiveObjectHover(state.snapshot, state.snapshot.live.live, offset - start, details);
    const hover = opened && (await buildDetailedHover(context, opened, state.snapshot, () => deadline, buildHover));
    return (
      hover && { markdown: hover.markdown, actions: hover.actions, range: shiftRange(hover.range, start), ...noLinks }
    );
  }

  return {
    ...session,
    open(source) {
      if (!isKubectlEditFile(source)) return session.open(source);
      const findSourceLine = createSourceLineFinder(context, () => announce([source.uri]));
      filesByUri.set(source.uri, { text: source.text, findSourceLine });
      session.open({ ...source, uri: toOpenedUri(source.uri), path: undefined, tracesSources: true });
      showVisibleFiles();
    },
    change(uri, text, version) {
      const file = filesByUri.get(uri);
      if (file === undefined) session.change(uri, text, version);
      else filesByUri.set(uri, { ...file, text, parts: undefined });
    },
    close(uri) {
      session.close(mapUri(uri));
      filesByUri.delete(uri);
    },
    setVisible(uris) {
      visibleUris = uris;
      showVisibleFiles();
    },
    onRefresh(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    waitForLiveReads: (uri) => session.waitForLiveReads(mapUri(uri)),
    getTarget: (uri) => session.getTarget(mapUri(uri)),
    getDiagnostics: async (uri) =>
      filesByUri.has(uri) ? listEditFindings(await explainAll(uri)) : session.getDiagnostics(uri),
    hoverAt: (uri, offset) => (filesByUri.has(uri) ? findHover(uri, offset) : session.hoverAt(uri, offset)),
    async getLenses(uri) {
      if (!filesByUri.has(uri)) return session.getLenses(uri);
      const verdict = await judge(uri);
      const status = await findConnectionStatus(uri, verdict);
      const lens = toEditLens(verdict);
      return [status?.icon === "notConnected" ? { ...lens, steps: [{ title: "Connect…", runs: "connect" }] } : lens];
    },
    async getStatus(uri) {
      if (!filesByUri.has(uri)) return session.getStatus(uri);
      const verdict = await judge(uri);
      return (await findConnectionStatus(uri, verdict)) ?? toEditStatus(verdict);
    },
    async menuAt(uri, offset) {
      if (!filesByUri.has(uri)) return session.menuAt(uri, offset);
      const menu = await session.menuAt(toOpenedUri(uri), 0);
      if (menu === undefined) return undefined;
      const { comparedWith, hasLive, canConnect } = menu;
      const noApply = { isKubectlEdit: true, errors: [], errorCount: 0, canCheck: false, canMove: false } as const;
      return { ...noApply, opensAt: "comparedWith", comparedWith, hasLive, canConnect };
    },
    async getLiveObject(uri, offsetOrId, manager) {
      const isOffsetInEdit = filesByUri.has(uri) && typeof offsetOrId === "number";
      const id = isOffsetInEdit ? (await findObjectAt(uri, offsetOrId))?.opened?.summary.id : undefined;
      return session.getLiveObject(mapUri(uri), id ?? offsetOrId, manager);
    },
    async ownersIn(uri, range) {
      const text = filesByUri.get(uri)?.text;
      if (text === undefined) return session.ownersIn(uri, range);
      return (await listObjects(uri)).flatMap(({ state, start, written }) => {
        if ("obstacle" in state) return [];
        const objectRange = shiftRange(written.range, start);
        const shown = { start: Math.max(range.start, objectRange.start), end: Math.min(range.end, objectRange.end) };
        return listOwnersInText(text, shown, [state.snapshot], noSecrets, (offset) => offset - start);
      });
    },
  };
}
