import { type PreviewApplyParams, previewApplyRequest } from "../../../shared/protocol/preview.ts";
import { hidePlan } from "../../applyPlan/masking/public.ts";
import { getViewObjectId } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { Session } from "../session/model.ts";
import { buildPreview, selectPreviewObjects } from "../views/preview.ts";
import { toFilePath } from "./editorSettings.ts";
import { getStore, handleRequest, type LspHandlerContext, requestFailed } from "./feature.ts";

export function handlePreviews(context: LspHandlerContext): void {
  const { documents, contestedFields } = context;

  function planPreview(session: Session, target: PreviewApplyParams): Promise<readonly Plan[]> {
    context.subscribeToLiveChanges(target.uri);
    return getStore(session).planTarget({
      target,
      file: toFilePath(target.uri) ?? "",
      // Plan at once for a new preview. Refreshing an open one waits for a pause in typing.
      isUrgent: target.shown === undefined,
      selectObjectIds: (plans) =>
        selectPreviewObjects(plans, target).map(({ planned }) => getViewObjectId(planned.object)),
      details: {},
      followsCluster: true,
    });
  }

  handleRequest(context, previewApplyRequest, requestFailed, async (session, request) => {
    const { uri, position } = request;
    const objectKey = position && (await session.objectKeyAt(uri, documents.get(uri)?.offsetAt(position) ?? 0));
    const params = objectKey === undefined ? request : { ...request, object: getViewObjectId(objectKey) };
    return buildPreview(
      (await planPreview(session, params)).map((plan) => hidePlan(plan)),
      params,
      contestedFields.getOffers,
    );
  });
}
