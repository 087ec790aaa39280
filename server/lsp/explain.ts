/** Answers the requests that need no open manifest: Explain Apply Error, and Open Live Object by name. */
import type { CancellationToken } from "vscode-languageserver";
import { type LiveObjectResponse, type LiveObjectsStaleParams, liveObjectsStaleNotification } from "../../shared/messages.ts";
import { toSanitizedLine } from "../../shared/ownership/words.ts";
import type { ExplainedError, LiveObjectByNameParams } from "../../shared/protocol/explain.ts";
import { createErrorExplainer, noErrorRecognizedMessage } from "../explain/explainErrors.ts";
import type { Session } from "../model/session.ts";
import { toFilePath } from "./editorSettings.ts";
import type { LspHandlerContext } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";

export interface ExplainHandlers {
  explainError(
    text: string,
    uris: readonly string[],
    token: CancellationToken,
  ): Promise<{ readonly errors: readonly ExplainedError[] } | { readonly problem: string }>;
  openLiveObjectByName(params: LiveObjectByNameParams): Promise<LiveObjectResponse>;
}

const maxObjectsOpenedByName = 32;

export function createExplainHandlers(session: Session, store: PlanStore, { connection, answer }: LspHandlerContext): ExplainHandlers {
  /**
   * Each object opened by name is backed by a stub manifest with only its identity, so that consent and watches work as for any open file.
   */
  const stubUris = new Set<string>();
  session.onRefresh((changedUris) => {
    const params: LiveObjectsStaleParams = { uris: changedUris.filter((uri) => stubUris.has(uri)) };
    if (params.uris.length > 0) void answer(undefined, undefined, () => connection.sendNotification(liveObjectsStaleNotification, params));
  });

  function openStubManifest(uri: string, text: string): void {
    for (const staleUri of [uri, ...[...stubUris].slice(0, -maxObjectsOpenedByName)])
      if (stubUris.delete(staleUri)) session.close(staleUri);
    stubUris.add(uri);
    session.open({ uri, path: undefined, text, version: 1 });
  }

  return {
    async explainError(text, uris, token) {
      const explainer = createErrorExplainer(text);
      if (explainer === undefined) return { problem: noErrorRecognizedMessage };
      const abortController = new AbortController();
      token.onCancellationRequested(() => abortController.abort());
      const files = uris.flatMap((uri) => toFilePath(uri) ?? []);
      for await (const plan of store.planFiles(files, { ...explainer.planOptions, signal: abortController.signal }))
        explainer.addPlan(plan);
      return { errors: explainer.explain() };
    },
    async openLiveObjectByName({ uri, type, name, namespace }) {
      openStubManifest(uri, "");
      const kind = await session.findKind(uri, type);
      if (kind !== undefined) {
        openStubManifest(uri, JSON.stringify({ ...kind, metadata: { name, namespace } }));
        return session.getLiveObject(uri, 0);
      }
      const target = await session.getTarget(uri);
      if ("problem" in target) return { problem: toSanitizedLine(`The kind "${type}" cannot be looked up: ${target.problem}`) };
      return target.connected
        ? { problem: toSanitizedLine(`No kind "${type}" was found in ${target.context}`) }
        : { problem: toSanitizedLine(`Connect to ${target.context} to look up "${type}"`), next: "connect" };
    },
  };
}
