/** Handles the requests of the Preview Apply command. */
import { TextDocument } from "vscode-languageserver-textdocument";
import type { NoLiveObject } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import type { ApplyPreview, ChooseResolutionParams, ChooseResolutionResult, PreviewApplyParams } from "../../shared/protocol/preview.ts";
import type { Plan } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { getViewFindingId, getViewObjectId, toUri } from "../views/identity.ts";
import { buildPreview, createDetailOptions, selectPreviewObjects } from "../views/preview.ts";
import type { FeatureContext } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";
import { toProtocolRange } from "./protocol.ts";

export interface PreviewHandlers {
  preview(params: PreviewApplyParams): Promise<ApplyPreview | NoLiveObject>;
  choose(params: ChooseResolutionParams): Promise<ChooseResolutionResult>;
}

const choiceOutdatedMessage = "This choice is no longer available: the source or the live object has changed";

export function createPreviewHandlers(session: Session, store: PlanStore, { connection, documents }: FeatureContext): PreviewHandlers {
  const planPreview = (params: PreviewApplyParams): Promise<readonly Plan[]> =>
    store.plan(params, (outlinePlans) =>
      createDetailOptions(selectPreviewObjects(outlinePlans, params).map(({ planned }) => getViewObjectId(planned.object))),
    );

  return {
    async preview(request) {
      const { uri, position } = request;
      const objectKey = position && (await session.objectKeyAt(uri, documents.get(uri)?.offsetAt(position) ?? 0));
      const params = objectKey === undefined ? request : { ...request, object: getViewObjectId(objectKey) };
      return buildPreview(await planPreview(params), params);
    },
    async choose({ target, diff, problem, title }) {
      const params = { ...target, shown: [diff] };
      const selectedObject = selectPreviewObjects(await planPreview(params), params).find(({ id }) => id === diff);
      const finding = selectedObject?.planned.findings.find((candidate) => getViewFindingId(candidate) === problem);
      const fix = finding?.fixes?.find((candidate) => toOneLine(candidate.title) === title);
      if (selectedObject === undefined || fix === undefined) return { problem: choiceOutdatedMessage };
      if (fix.copies !== undefined) return { copies: fix.copies };

      const openDocument = store.findOpen(fix.file);
      const document = openDocument ?? TextDocument.create(toUri(fix.file), "yaml", 0, await store.readText(fix.file));
      if (!selectedObject.plan.texts.isCurrent(fix.file, document.getText())) return { problem: choiceOutdatedMessage };
      const edits = fix.edits.map(({ range, newText }) => ({ range: toProtocolRange(document, range), newText }));
      const documentChanges = [{ textDocument: { uri: document.uri, version: openDocument?.version ?? null }, edits }];
      const { applied, failureReason } = await connection.workspace.applyEdit({ label: title, edit: { documentChanges } });
      if (!applied) return { problem: failureReason ?? choiceOutdatedMessage };
      // Warn unless the removal is preferred: only then is the field known to be set by a manager that every cluster has.
      const losesField = fix.id === "drop-field" && !fix.preferred;
      return { edited: [document.uri], ...(losesField && { warning: "A new cluster will not get this field" }) };
    },
  };
}
