/** Routes the requests of the views that display plans. Their code is loaded on the first request, so that the server starts quickly. */

import type { CancellationToken } from "vscode-languageserver";
import {
  type LiveObjectsStaleParams,
  liveObjectsStaleNotification,
  type StatusBarParams,
  statusNotification,
} from "../../shared/messages.ts";
import { explainErrorRequest, liveObjectByNameRequest } from "../../shared/protocol/explain.ts";
import { chooseResolutionRequest, previewApplyRequest } from "../../shared/protocol/preview.ts";
import type { RequestType } from "../../shared/protocol/request.ts";
import {
  applyUnitTreeRequest,
  changesStatusUri,
  changesTreeRequest,
  checkWorkspaceRequest,
  fieldManagerTreeRequest,
  type OwnershipTreeNode,
  treeNodeLiveObjectRequest,
  unitProblemsRequest,
} from "../../shared/protocol/units.ts";
import type { Changes } from "../model/changes.ts";
import type { Session } from "../model/session.ts";
import { describeHarmfulChanges } from "../queries/changeStatus.ts";
import { buildChangesTree } from "../views/changes/tree.ts";
import type { ExplainHandlers } from "./explain.ts";
import { handleRequest, type LspHandlerContext } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";
import type { PreviewHandlers } from "./preview.ts";
import type { UnitTreeHandlers } from "./units.ts";

type ViewHandlers = ExplainHandlers & PreviewHandlers & UnitTreeHandlers & Pick<PlanStore, "invalidate">;

const requestFailedResult = { problem: 'The request failed. Run "Field Ownership: Show Log" for details' };
/** Replaces a tree that could not be built, which would otherwise look as if there was nothing to report. */
const requestFailedNode: OwnershipTreeNode = {
  id: "gap",
  kind: "note",
  label: "Not checked",
  description: requestFailedResult.problem,
  outcome: "notChecked",
};

export function registerViewHandlers(context: LspHandlerContext): { filesChanged(files: readonly string[]): Promise<void> } {
  let viewsPromise: Promise<ViewHandlers> | undefined;

  function routeRequest<Params, Result>(
    type: RequestType<Params, Result>,
    fallback: NoInfer<Result>,
    handler: (views: ViewHandlers, params: Params, token: CancellationToken) => Promise<NoInfer<Result>>,
  ): void {
    handleRequest(context, type, fallback, async (session, params, token) => {
      viewsPromise ??= loadViews(session, context);
      return handler(await viewsPromise, params, token);
    });
  }

  routeRequest(previewApplyRequest, requestFailedResult, (views, params) => views.previewApply(params));
  routeRequest(chooseResolutionRequest, requestFailedResult, (views, params) => views.applyChosenResolution(params));
  routeRequest(explainErrorRequest, requestFailedResult, (views, { text, uris }, token) => views.explainError(text, uris, token));
  routeRequest(liveObjectByNameRequest, requestFailedResult, (views, params) => views.openLiveObjectByName(params));
  routeRequest(applyUnitTreeRequest, [requestFailedNode], (views, params) => views.listUnits(params));
  handleRequest(context, changesTreeRequest, null, async ({ changes }) => (changes && buildChangesTree(changes.get())) ?? null);
  void context.answer(undefined, undefined, async ({ changes }) => changes?.onChange(() => void announceChanges(context, changes.get())));
  routeRequest(fieldManagerTreeRequest, [], (views, params) => views.listManagers(params));
  routeRequest(unitProblemsRequest, [], (views, params) => views.listProblems(params));
  routeRequest(treeNodeLiveObjectRequest, requestFailedResult, (views, params) => views.printLiveObject(params));
  routeRequest(checkWorkspaceRequest, "stopped early, so the results are incomplete", (views, { uris }, token) =>
    views.checkWorkspace(uris, token),
  );

  return {
    async filesChanged(files) {
      if ((await viewsPromise)?.invalidate(files))
        await context.connection.sendNotification(liveObjectsStaleNotification, { uris: [] } satisfies LiveObjectsStaleParams);
    },
  };
}

/** Makes the extension's views ask again, and sends the status of all changes. */
function announceChanges({ connection, clientAbilities, answer }: LspHandlerContext, changes: Changes): Promise<void> {
  return answer(undefined, undefined, async () => {
    if (!clientAbilities.supportsCopyCommand) return;
    const status = describeHarmfulChanges(changes);
    await connection.sendNotification(statusNotification, { uri: changesStatusUri, ...(status && { status }) } satisfies StatusBarParams);
    await connection.sendNotification(liveObjectsStaleNotification, { uris: [] } satisfies LiveObjectsStaleParams);
  });
}

async function loadViews(session: Session, context: LspHandlerContext): Promise<ViewHandlers> {
  const [{ createPlanStore }, { createPreviewHandlers }, { createUnitTreeHandlers }, { createExplainHandlers }] = await Promise.all([
    import("./planStore.ts"),
    import("./preview.ts"),
    import("./units.ts"),
    import("./explain.ts"),
  ]);
  const store = createPlanStore(session, context);
  return {
    ...createPreviewHandlers(session, store, context),
    ...createUnitTreeHandlers(session, store, context),
    ...createExplainHandlers(session, store, context),
    invalidate: store.invalidate,
  };
}
