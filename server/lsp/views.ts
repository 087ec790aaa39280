/** Routes the requests of the views that read plans. Their code is loaded at the first request, to keep the server's start short. */

import type { CancellationToken } from "vscode-languageserver";
import { type LiveObjectsParams, liveObjectsNotification } from "../../shared/messages.ts";
import { explainErrorRequest, namedObjectRequest } from "../../shared/protocol/explain.ts";
import { chooseRequest, previewRequest } from "../../shared/protocol/preview.ts";
import type { RequestType } from "../../shared/protocol/request.ts";
import {
  checkWorkspaceRequest,
  managerTreeRequest,
  plannedLiveObjectRequest,
  unitProblemsRequest,
  unitTreeRequest,
} from "../../shared/protocol/units.ts";
import type { Session } from "../model/session.ts";
import type { ExplainHandlers } from "./explain.ts";
import { type FeatureContext, handleRequest } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";
import type { PreviewHandlers } from "./preview.ts";
import type { UnitHandlers } from "./units.ts";

type Views = ExplainHandlers & PreviewHandlers & UnitHandlers & Pick<PlanStore, "invalidate">;

const failure = { problem: 'The request failed. Run "Field Ownership: Show Log" for details' };

export function handleViews(context: FeatureContext): { filesChanged(files: readonly string[]): Promise<void> } {
  let loaded: Promise<Views> | undefined;

  function route<Params, Result>(
    type: RequestType<Params, Result>,
    fallback: NoInfer<Result>,
    handler: (views: Views, params: Params, token: CancellationToken) => Promise<NoInfer<Result>>,
  ): void {
    handleRequest(context, type, fallback, async (session, params, token) => {
      loaded ??= loadViews(session, context);
      return handler(await loaded, params, token);
    });
  }

  route(previewRequest, failure, (views, params) => views.preview(params));
  route(chooseRequest, failure, (views, params) => views.choose(params));
  route(explainErrorRequest, failure, (views, { text, uris }, token) => views.explainError(text, uris, token));
  route(namedObjectRequest, failure, (views, params) => views.openNamedObject(params));
  route(unitTreeRequest, [], (views, params) => views.listUnits(params));
  route(managerTreeRequest, [], (views, params) => views.listManagers(params));
  route(unitProblemsRequest, [], (views, params) => views.listProblems(params));
  route(plannedLiveObjectRequest, failure, (views, params) => views.printLiveObject(params));
  route(checkWorkspaceRequest, "stopped early, so the results are incomplete", (views, { uris }, token) =>
    views.checkWorkspace(uris, token),
  );

  return {
    async filesChanged(files) {
      if ((await loaded)?.invalidate(files))
        await context.connection.sendNotification(liveObjectsNotification, { uris: [] } satisfies LiveObjectsParams);
    },
  };
}

async function loadViews(session: Session, context: FeatureContext): Promise<Views> {
  const [{ createPlanStore }, { createPreviewHandlers }, { createUnitHandlers }, { createExplainHandlers }] = await Promise.all([
    import("./planStore.ts"),
    import("./preview.ts"),
    import("./units.ts"),
    import("./explain.ts"),
  ]);
  const store = createPlanStore(session, context);
  return {
    ...createPreviewHandlers(session, store, context),
    ...createUnitHandlers(session, store, context),
    ...createExplainHandlers(session, store, context),
    invalidate: store.invalidate,
  };
}
