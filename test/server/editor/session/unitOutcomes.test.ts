/** The editor shows a failing build as a squiggle, and follows `outOfScope`. */
import { expect, test } from "vitest";
import { summarize } from "../../../../server/applyPlan/plan/summary.ts";
import { startSession } from "../../../support/session.ts";

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n";

test("a missing resource has a squiggle until the entry is corrected", async () => {
  const text = "resources:\n- settings.yaml\n- service.yaml\n";
  const { session, open } = startSession({ "web/kustomization.yaml": text, "web/settings.yaml": settings });
  open("web/kustomization.yaml", text);
  expect(summarize(await session.getPlans("web/kustomization.yaml")).outcome).toBe("fail");
  const findings = await session.getDiagnostics("web/kustomization.yaml");
  expect(findings.map(({ severity, code, range }) => [severity, code, text.slice(range.start, range.end)])).toEqual([
    ["error", "build-fails", "service.yaml"],
  ]);
  session.change("web/kustomization.yaml", "resources:\n- settings.yaml\n", 2);
  await expect.poll(() => session.getDiagnostics("web/kustomization.yaml")).toEqual([]);
  session.dispose();
});

test.each([
  ["[]", "notChecked"],
  ["[encrypted]", "outOfScope"],
])("with outOfScope: %s, a locked file is %s", async (names, outcome) => {
  const text = "\0GITCRYPT\0";
  const { session, open } = startSession({
    ".field-ownership.yaml": `paths: [{path: "**", outOfScope: ${names}}]`,
    "secrets.yaml": text,
  });
  open("secrets.yaml", text);
  expect(summarize(await session.getPlans("secrets.yaml")).outcome).toBe(outcome);
  session.dispose();
});
