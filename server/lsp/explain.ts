/** Answers the requests that need no open manifest: Explain Apply Error, and Open Live Object by name. */
import type { CancellationToken } from "vscode-languageserver";
import { type LiveObjectAnswer, type LiveObjectsParams, liveObjectsNotification } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import type { ExplainedError, NamedObjectParams } from "../../shared/protocol/explain.ts";
import { createExplainer, notUnderstood } from "../explain/explainErrors.ts";
import type { Session } from "../model/session.ts";
import { toFilePath } from "./editorSettings.ts";
import type { FeatureContext } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";

export interface ExplainHandlers {
  explainError(
    text: string,
    uris: readonly string[],
    token: CancellationToken,
  ): Promise<{ readonly errors: readonly ExplainedError[] } | { readonly problem: string }>;
  openNamedObject(params: NamedObjectParams): Promise<LiveObjectAnswer>;
}

const maxNamedObjects = 32;

export function createExplainHandlers(session: Session, store: PlanStore, { connection, answer }: FeatureContext): ExplainHandlers {
  /** Each named object is an open manifest that holds only its identity, so consent and watches work as for any file. */
  const stubs = new Set<string>();
  session.onRefresh((changed) => {
    const params: LiveObjectsParams = { uris: changed.filter((uri) => stubs.has(uri)) };
    if (params.uris.length > 0) void answer(undefined, undefined, () => connection.sendNotification(liveObjectsNotification, params));
  });

  function openStub(uri: string, text: string): void {
    for (const old of [uri, ...[...stubs].slice(0, -maxNamedObjects)]) if (stubs.delete(old)) session.close(old);
    stubs.add(uri);
    session.open({ uri, path: undefined, text, version: 1 });
  }

  return {
    async explainError(text, uris, token) {
      const explainer = createExplainer(text);
      if (explainer === undefined) return { problem: notUnderstood };
      const cancel = new AbortController();
      token.onCancellationRequested(() => cancel.abort());
      const files = uris.flatMap((uri) => toFilePath(uri) ?? []);
      for await (const plan of store.scan(files, { ...explainer.planOptions, signal: cancel.signal })) explainer.addPlan(plan);
      return { errors: explainer.explain() };
    },
    async openNamedObject({ uri, type, name, namespace }) {
      openStub(uri, "");
      const kind = await session.findKind(uri, type);
      if (kind !== undefined) {
        openStub(uri, JSON.stringify({ ...kind, metadata: { name, namespace } }));
        return session.getLiveObject(uri, 0);
      }
      const target = await session.getTarget(uri);
      if ("problem" in target) return { problem: toOneLine(`The kind "${type}" cannot be looked up: ${target.problem}`) };
      return target.connected
        ? { problem: toOneLine(`No kind "${type}" was found in ${target.context}`) }
        : { problem: toOneLine(`Connect to ${target.context} to look up "${type}"`), next: "connect" };
    },
  };
}
