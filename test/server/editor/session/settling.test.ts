/** The fixes that edit an Application, from the files in which a user meets the warning. */
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { startSession } from "../../../support/session.ts";

const readInput = (name: string): string => readFileSync(`test/data/settling/claim-templates/${name}`, "utf8");
const application = readInput("argocd/app.yaml");
const manifest = readInput("app/all.yaml");

async function listFixes(applicationText: string) {
  const { session, open } = startSession({
    ".git/config": '[remote "origin"]\n\turl = https://git.example.test/acme/sts-ssa-vct.git\n',
    ...{ "argocd/app.yaml": applicationText, "app/all.yaml": manifest, "live/all.yaml": readInput("live.yaml") },
  });
  onTestFinished(() => session.dispose());
  open("app/all.yaml", manifest);
  await session.getDiagnostics("app/all.yaml");
  await session.waitForLiveReads("app/all.yaml");
  const finding =
    (await session.getDiagnostics("app/all.yaml")).find(({ code }) => code === "stays-out-of-sync") ??
    expect.unreachable();
  const fixes = await session.fixesAt("app/all.yaml", finding.range);
  return fixes.map(({ title, files: [file] }) => ({
    title,
    application: file?.text.includes("kind: Application") ? parse(applyEdits(file.text, file.edits)) : undefined,
  }));
}

test("the manifest's own fix comes first, and the ignore rule hides only the two defaults", async () => {
  const fixes = await listFixes(application);
  expect(fixes.map(({ title }) => title)).toEqual([
    "Add the defaults of volumeClaimTemplates to the file",
    "Turn on server-side diff for the Application",
    "Ignore defaults of volumeClaimTemplates in the Application",
  ]);
  expect(fixes[1]?.application.metadata.annotations).toEqual({
    "argocd.argoproj.io/compare-options": "ServerSideDiff=true",
  });
  const jqPathExpressions = [".spec.volumeClaimTemplates[]?.apiVersion", ".spec.volumeClaimTemplates[]?.kind"];
  expect(fixes[2]?.application.spec.ignoreDifferences).toEqual([
    { group: "apps", kind: "StatefulSet", name: "db", namespace: "sts-ssa-vct", jqPathExpressions },
  ]);
});

test("other compare options stay", async () => {
  const annotation = "metadata:\n  annotations: {argocd.argoproj.io/compare-options: IncludeMutationWebhook=true}\n";
  const fixes = await listFixes(application.replace("metadata:\n", annotation));
  expect(Object.values(fixes[1]?.application.metadata.annotations)).toEqual([
    "IncludeMutationWebhook=true,ServerSideDiff=true",
  ]);
});

test("no ignore rule is offered that would freeze the list", async () => {
  const fixes = await listFixes(application.replace("- CreateNamespace=true", "- RespectIgnoreDifferences=true"));
  expect(fixes.map(({ title }) => title.split(" ")[0])).toEqual(["Add", "Turn"]);
});
