/** A squiggle's message has no advice. That, its warnings of harm and the notes are related information. */

import { expect, test } from "vitest";
import { withSafeAdvice } from "../../../../server/applyPlan/plan/toPlan.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { composeSquiggle, hasChoices } from "../../../../server/editor/lsp/squiggles.ts";
import {
  composeAdvice,
  composeFindingHeadline,
  composeFindingMessage,
  type Finding,
  type FindingStatement,
  rewordFinding,
  warn,
} from "../../../../shared/ownership/model/finding.ts";
import { unitProblemsRequest } from "../../../../shared/protocol/units.ts";
import { readFixture } from "../../../support/fixture.ts";
import { printLive } from "../../../support/resolve.ts";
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

test("the advice and the notes become remarks, but a further loss stays in the message", () => {
  const warning = "The data of claim uploads is lost too";
  const finding = toFinding({
    verdict: "changes",
    detail: "delete claim data. Other tools leave it",
    ...composeAdvice("Recreate it", warn("That cuts replicas from 5 to 3")),
    notes: ["This file also serves staging", warning],
  });
  expect(composeSquiggle({ ...finding, warnings: [...(finding.warnings ?? []), warning] }, false)).toEqual({
    message: `Apply will delete claim data. Other tools leave it. ${warning}`,
    remarks: ["Recreate it. That cuts replicas from 5 to 3", "This file also serves staging"],
  });
});

function checkScaledDatabase(): Finding {
  const [snapshot] = readFixture(`//- manifest manager=ci
kind: StatefulSet
spec:
  replicas: 2
  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
  volumeClaimTemplates: [{metadata: {name: data}}]
//- live
spec:
  replicas: 5 # @kubectl=Update/scale
  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
  volumeClaimTemplates: [{metadata: {name: data}}]
`).snapshots;
  const conflict = snapshot && checkSnapshot(snapshot).find(({ code }) => code === "apply-conflict");
  if (conflict === undefined) throw new Error("the fixture has no conflict");
  return conflict;
}

test("offers replace the advice, but not its warning against force", () => {
  const finding = checkScaledDatabase();
  const warning = "Don't force it: that would cut replicas and delete PVCs";
  expect(finding).toMatchObject({ advice: `${warning}. To keep it, use the live value`, warnings: [warning] });
  expect(composeSquiggle(finding, hasChoices(finding, finding.contested?.offers ?? []))).toEqual({
    message: composeFindingHeadline(finding),
    remarks: [warning],
  });
});

test("a warning against forcing another field of the same apply is a remark", () => {
  const finding = toFinding({
    verdict: "fails",
    detail: "Helm sets it",
    advice: "To overwrite it, apply once with --force-conflicts",
    adviceWithoutForce: "To overwrite it, apply once with force",
    isFromResolutions: true,
  });
  expect(composeSquiggle(withSafeAdvice(finding, "delete a claim"), true)).toEqual({
    message: "Apply will fail: Helm sets it",
    remarks: ["Don't force yet: that would also delete a claim"],
  });
});

test("new advice drops the warnings of the old", () => {
  expect(rewordFinding(checkScaledDatabase(), { advice: "Undo it" }).warnings).toEqual([]);
});

test("a remark that names a page of the manual links the installed page", async () => {
  const text = "kind: ConfigMap\ndata:\n  a: x\n";
  const { editor, open } = await startWorkspace({
    "web.yaml": `# field-manager: ci\n${readFixture(`//- manifest\n${text}`).text}`,
    "live/web.json": printLive(text, "data:\n  a: x # @ci\n  b: z # @ci @tuner\n"),
  });
  const uri = await open("web.yaml");
  const [diagnostic] = await editor.until(
    () => editor.diagnostics(uri),
    ({ length }) => length > 0,
  );
  expect(diagnostic?.relatedInformation).toMatchObject([
    {
      message: "See rules/keeps-field.md in the manual",
      location: { uri: "file:///extension/docs/rules/keeps-field.md", range: { start: { line: 0 } } },
    },
  ]);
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
