/** A squiggle is one sentence and its recommendation, and the rest of its finding is related information. */
import { expect, test } from "vitest";
import { composeSquiggle } from "../../../../server/editor/lsp/squiggles.ts";
import type { Offer } from "../../../../shared/intents.ts";
import {
  composeFindingMessage,
  type Finding,
  type FindingStatement,
} from "../../../../shared/ownership/model/finding.ts";
import { unitProblemsRequest } from "../../../../shared/protocol/units.ts";
import { overlayFiles, startWorkspace } from "../../../support/workspace.ts";

function toFinding(statement: FindingStatement): Finding {
  return {
    ...statement,
    message: composeFindingMessage(statement),
    code: "rule",
    severity: "error",
    path: [],
    ordinal: 0,
    range: { start: 0, end: 0 },
    related: [],
    managers: [],
    certainty: { kind: "certain" },
  };
}

test("further sentences of the detail and the advice, and the notes, become remarks", () => {
  const finding = toFinding({
    verdict: "changes",
    detail: 'delete data.motd (live "Hi. Bye"), if kubectl applies it. Other tools leave it',
    advice: "To keep it, add it to the file. To confirm, do nothing. That is all",
    notes: ["This file also serves staging"],
  });
  expect(composeSquiggle(finding, [])).toEqual({
    message: 'Apply will delete data.motd (live "Hi. Bye"), if kubectl applies it. To keep it, add it to the file',
    remarks: ["Other tools leave it", "To confirm, do nothing. That is all", "This file also serves staging"],
  });
});

test.each<Partial<FindingStatement>>([
  { detail: "remove the finalizer. The object disappears with its last finalizer" },
  { advice: "Recreate it. That cuts replicas from 5 to 3" },
  { advice: "Recreate it. No command is offered, because it would delete a claim" },
  { advice: "Suspend it first. Don't delete it while it is active: that uninstalls the release" },
  { advice: "Roll it back. That deletes claim data: check first" },
  { advice: "Roll it back. That resets replicas: check first with helm get manifest --revision" },
  { advice: "Data loss: the pods start on empty claims if you recreate it. Keep the name" },
  { notes: ["The data of claim uploads is lost too"] },
])("a warning of harm stays in the message: %j", (parts) => {
  const finding = toFinding({ verdict: "changes", detail: "change it", advice: "Undo it", ...parts });
  expect(composeSquiggle(finding, [])).toEqual({ message: finding.message, remarks: [] });
});

test("offers replace the advice, apart from its warnings", () => {
  const offer: Offer = {
    intent: "keep-mine",
    title: "",
    hint: "",
    effect: "",
    isRecommended: false,
    needsReview: true,
  };
  const finding = toFinding({
    verdict: "fails",
    detail: "Helm sets it",
    advice: "To overwrite it, apply once with force. Don't force yet: that would also delete a claim",
    isFromResolutions: true,
  });
  expect(composeSquiggle(finding, [offer])).toEqual({
    message: "Apply will fail: Helm sets it. Possible: keep mine",
    remarks: ["Don't force yet: that would also delete a claim"],
  });
});

test("the remarks are related information at the squiggle, whether its file is open or closed", async () => {
  const { editor, open, request, uriOf } = await startWorkspace({
    ...overlayFiles,
    "dev/kustomization.yaml": "resources:\n- ../base\nnamespace: dev\n",
  });
  const tabs = [await open("prod/kustomization.yaml")];
  const [closed] = await editor.until(
    () => request(unitProblemsRequest, { tabs, previewed: [] }),
    ({ length }) => length > 0,
  );
  const remark = "This file also serves dev";
  const location = { uri: uriOf("base/web.yaml"), range: closed?.range };
  expect(closed?.message).not.toContain(remark);
  expect(closed?.related).toEqual([{ ...location, message: remark }]);
  const uri = await open("base/web.yaml");
  const diagnostics = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ severity }) => severity === 1),
  );
  expect(diagnostics.filter(({ severity }) => severity === 1)).toMatchObject([
    { message: closed?.message, relatedInformation: [{ location, message: remark }] },
  ]);
});
