/** Answers the requests that need no open manifest: Explain Apply Error, and Open Live Object by name. */
import { liveObjectsStaleNotification } from "../../../shared/messages.ts";
import { explainErrorRequest, liveObjectByNameRequest } from "../../../shared/protocol/explain.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { createErrorExplainer, noErrorRecognizedMessage } from "../../repositoryPlan/explain/explainErrors.ts";
import type { Session } from "../session/model.ts";
import { toFilePaths } from "./editorSettings.ts";
import {
  getStore,
  handleRequest,
  type LspHandlerContext,
  notifyClient,
  requestFailed,
  toAbortSignal,
} from "./feature.ts";

const maxObjectsOpenedByName = 32;

export function handleExplanations(context: LspHandlerContext): void {
  /**
   * Each object opened by name is backed by a stub manifest with only its identity, so that consent and watches work as
   * for any open file.
   */
  const stubUris = new Set<string>();
  const announceStaleObjects = (changedUris: readonly string[]): void => {
    const uris = changedUris.filter((uri) => stubUris.has(uri));
    if (uris.length > 0) notifyClient(context, liveObjectsStaleNotification, { uris });
  };
  context.enqueue((session) => session.onRefresh(announceStaleObjects));

  function openStubManifest(session: Session, uri: string, text: string): void {
    for (const staleUri of [uri, ...[...stubUris].slice(0, -maxObjectsOpenedByName)])
      if (stubUris.delete(staleUri)) session.close(staleUri);
    stubUris.add(uri);
    session.open({ uri, path: undefined, text, version: 1 });
  }

  handleRequest(context, explainErrorRequest, requestFailed, async (session, { text, uris }, token) => {
    const explainer = createErrorExplainer(text);
    if (explainer === undefined) return { problem: noErrorRecognizedMessage };
    for await (const plan of getStore(session).check.planFiles(toFilePaths(uris), {
      ...explainer.planOptions,
      signal: toAbortSignal(token),
    }))
      explainer.addPlan(plan);
    return { errors: explainer.explain() };
  });

  handleRequest(context, liveObjectByNameRequest, requestFailed, async (session, { uri, type, name, namespace }) => {
    openStubManifest(session, uri, "");
    const kind = await session.findKind(uri, type);
    if (kind !== undefined && !("problem" in kind)) {
      openStubManifest(session, uri, JSON.stringify({ ...kind, metadata: { name, namespace } }));
      return session.getLiveObject(uri, 0);
    }
    const target = await session.getTarget(uri);
    const failLookup = (problem: string) => ({
      problem: toSanitizedLine(`The kind "${type}" cannot be looked up: ${problem}`),
    });
    if ("problem" in target) return failLookup(target.problem);
    if (!target.connected)
      return {
        problem: toSanitizedLine(`Connect to ${target.context} to look up "${type}"`),
        next: "connect" as const,
      };
    return kind === undefined
      ? { problem: toSanitizedLine(`No kind "${type}" was found in ${target.context}`) }
      : failLookup(kind.problem);
  });
}
