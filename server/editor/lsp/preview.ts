/** Handles the requests of the Preview Apply command. */
import type { TextDocumentEdit } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { toSanitizedLine } from "../../../shared/ownership/words.ts";
import { chooseResolutionRequest, type PreviewApplyParams, previewApplyRequest } from "../../../shared/protocol/preview.ts";
import { joinCommandsToRunFirst } from "../../unit/analysis/public.ts";
import { getViewFindingId, getViewObjectId, toUri } from "../../unit/plan/public.ts";
import type { Plan } from "../../unit/types/public.ts";
import type { Session } from "../session/model.ts";
import { buildPreview, selectPreviewObjects } from "../views/preview.ts";
import { toFilePath } from "./editorSettings.ts";
import { getStore, handleRequest, type LspHandlerContext, requestFailed } from "./feature.ts";
import { toCommandPreview, toProtocolEdits } from "./protocol.ts";

const choiceOutdatedMessage = "This choice is no longer available: the source or the live object has changed";

export function handlePreviews(context: LspHandlerContext): void {
  const { connection, documents } = context;
  const findOpenDocument = (file: string): TextDocument | undefined =>
    [...documents.values()].find(({ uri }) => (toFilePath(uri) ?? uri) === file);

  function planPreview(session: Session, target: PreviewApplyParams): Promise<readonly Plan[]> {
    context.subscribeToLiveChanges(target.uri);
    return getStore(session).planTarget({
      target,
      file: toFilePath(target.uri) ?? "",
      // A preview that is open already follows the user's typing, and waits for a pause in it.
      isUrgent: target.shown === undefined,
      selectObjectIds: (plans) => selectPreviewObjects(plans, target).map(({ planned }) => getViewObjectId(planned.object)),
      details: { fixes: true },
    });
  }

  handleRequest(context, previewApplyRequest, requestFailed, async (session, request) => {
    const { uri, position } = request;
    const objectKey = position && (await session.objectKeyAt(uri, documents.get(uri)?.offsetAt(position) ?? 0));
    const params = objectKey === undefined ? request : { ...request, object: getViewObjectId(objectKey) };
    return buildPreview(await planPreview(session, params), params);
  });

  handleRequest(context, chooseResolutionRequest, requestFailed, async (session, { target, diff, problem, title }) => {
    const params = { ...target, shown: [diff] };
    const selectedObject = selectPreviewObjects(await planPreview(session, params), params).find(({ id }) => id === diff);
    const finding = selectedObject?.planned.findings.find((candidate) => getViewFindingId(candidate) === problem);
    const fix = finding?.fixes?.find((candidate) => toSanitizedLine(candidate.title) === title);
    if (selectedObject === undefined || fix === undefined) return { problem: choiceOutdatedMessage };
    const { refusal, furtherFiles = [] } = fix;
    if (refusal !== undefined) return { problem: toSanitizedLine(refusal) };
    if (fix.copies !== undefined && fix.edits.length === 0)
      return { copies: fix.copies, ...toCommandPreview(fix.copies, selectedObject.planned.findings) };
    const unitFindings = selectedObject.plan.objects.flatMap(({ findings }) => findings);
    const copies = fix.copies && joinCommandsToRunFirst([fix.copies], unitFindings);

    const documentChanges: TextDocumentEdit[] = [];
    for (const { path, text, edits } of [{ path: fix.file, text: fix.text, edits: fix.edits }, ...furtherFiles]) {
      const openDocument = findOpenDocument(path);
      const document = openDocument ?? TextDocument.create(toUri(path), "yaml", 0, await getStore(session).readText(path));
      const isCurrent = text === undefined ? selectedObject.plan.texts.isCurrent(path, document.getText()) : text === document.getText();
      if (!isCurrent) return { problem: choiceOutdatedMessage };
      const textDocument = { uri: document.uri, version: openDocument?.version ?? null };
      documentChanges.push({ textDocument, edits: toProtocolEdits(document, { edits }) });
    }
    const { applied, failureReason } = await connection.workspace.applyEdit({ label: title, edit: { documentChanges } });
    if (!applied) return { problem: failureReason ?? choiceOutdatedMessage };
    // Warn unless the removal is preferred: only then is the field known to be set by a manager that every cluster has.
    const losesField = fix.id === "drop-field" && !fix.preferred && copies === undefined;
    const edited = documentChanges.map(({ textDocument }) => textDocument.uri);
    return { edited, ...(copies !== undefined && { copies }), ...(losesField && { warning: "A new cluster will not get this field" }) };
  });
}
