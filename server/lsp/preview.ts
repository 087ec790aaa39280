/** Answers the requests of Preview Apply. */
import { TextDocument } from "vscode-languageserver-textdocument";
import type { NoLiveObject } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import type { ApplyPreview, ChooseParams, ChooseResult, PreviewApplyParams } from "../../shared/protocol/preview.ts";
import type { Plan } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { identifyFinding, identifyObject, toUri } from "../views/identity.ts";
import { buildPreview, requestDetails, selectObjects } from "../views/preview.ts";
import type { FeatureContext } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";
import { toProtocolRange } from "./protocol.ts";

export interface PreviewHandlers {
  preview(params: PreviewApplyParams): Promise<ApplyPreview | NoLiveObject>;
  choose(params: ChooseParams): Promise<ChooseResult>;
}

const noLongerOffered = "This choice is no longer available: the source or the live object has changed";

export function createPreviewHandlers(session: Session, store: PlanStore, { connection, documents }: FeatureContext): PreviewHandlers {
  const planPreview = (params: PreviewApplyParams): Promise<readonly Plan[]> =>
    store.plan(params, (outline) => requestDetails(selectObjects(outline, params).map(({ planned }) => identifyObject(planned.object))));

  return {
    async preview(request) {
      const { uri, position } = request;
      const key = position && (await session.objectKeyAt(uri, documents.get(uri)?.offsetAt(position) ?? 0));
      const params = key === undefined ? request : { ...request, object: identifyObject(key) };
      return buildPreview(await planPreview(params), params);
    },
    async choose({ target, diff, problem, title }) {
      const params = { ...target, shown: [diff] };
      const selected = selectObjects(await planPreview(params), params).find(({ id }) => id === diff);
      const finding = selected?.planned.findings.find((one) => identifyFinding(one) === problem);
      const fix = finding?.fixes?.find((one) => toOneLine(one.title) === title);
      if (selected === undefined || fix === undefined) return { problem: noLongerOffered };
      if (fix.copies !== undefined) return { copies: fix.copies };

      const open = store.findOpen(fix.file);
      const document = open ?? TextDocument.create(toUri(fix.file), "yaml", 0, await store.readText(fix.file));
      if (!selected.plan.texts.isCurrent(fix.file, document.getText())) return { problem: noLongerOffered };
      const edits = fix.edits.map(({ range, newText }) => ({ range: toProtocolRange(document, range), newText }));
      const documentChanges = [{ textDocument: { uri: document.uri, version: open?.version ?? null }, edits }];
      const { applied, failureReason } = await connection.workspace.applyEdit({ label: title, edit: { documentChanges } });
      if (!applied) return { problem: failureReason ?? noLongerOffered };
      // Only a preferred removal is known to leave the field to a manager that every cluster has.
      const losesField = fix.id === "drop-field" && !fix.preferred;
      return { edited: [document.uri], ...(losesField && { warning: "A new cluster will not get this field" }) };
    },
  };
}
