/** Where the lenses of contested fields stand, and what they show. */
import { execFileSync } from "node:child_process";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { CodeLensRequest } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { placeRows } from "../../../../server/editor/lsp/lensRows.ts";
import { liveValuesRequest } from "../../../../shared/protocol/owners.ts";
import { acceptReviewRequest, compareFieldRequest } from "../../../../shared/protocol/review.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { createAdoptedRelease } from "../../../support/adoptedRelease.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { keepMine, remove, takeTheirs } from "../../../support/intentLabels.ts";
import { requestReview } from "../../../support/review.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { plainFiles, startWorkspace, type TestWorkspace } from "../../../support/workspace.ts";

function printLive(name: string): string {
  return JSON.stringify(liveObject(name))
    .replace("kube-controller-manager", "kubectl-edit")
    .replace('"subresource":"scale"', '"time":"2026-01-02T00:00:00Z"');
}

const fieldOf = (name: string): string => `Deployment/shop/${name}:.spec.replicas`;

async function listRows({ editor }: TestWorkspace, uri: string): Promise<readonly string[]> {
  const lenses = (await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } })) ?? [];
  return [...groupBy(lenses, ({ range }) => range.start.line).values()].map((row) =>
    row.map(({ command }) => command?.title).join(" | "),
  );
}

function waitForRow(workspace: TestWorkspace, uri: string, text: string): Promise<readonly string[]> {
  return workspace.editor.until(
    () => listRows(workspace, uri),
    (rows) => rows.some((row) => row.includes(text)),
  );
}

test("the lens follows the files and the cluster, and not an accepted review", async () => {
  const workspace = await startWorkspace({ "web.yaml": manifest, "live/web.json": printLive("web") });
  const uri = await workspace.open("web.yaml");
  const rows = await waitForRow(workspace, uri, "Conflict with kubectl edit");
  const choices = { [fieldOf("web")]: "keep-mine" };
  const { fingerprint } = await requestReview(workspace.editor, { uri, choices });
  await workspace.request(acceptReviewRequest, { uri, choices, fingerprint });
  expect(await listRows(workspace, uri)).toEqual(rows);
});

test("each contested line has its live value, and a base has that of its overlay", async () => {
  const workspace = await startWorkspace({
    "live/web.json": printLive("web"),
    "base/web.yaml": manifest,
    "base/kustomization.yaml": "resources:\n- web.yaml\n",
    "prod/kustomization.yaml": "namespace: shop\nresources:\n- ../base\n",
  });
  const uri = await workspace.open("base/web.yaml");
  await waitForRow(workspace, uri, "Conflict with");
  expect(await workspace.request(liveValuesRequest, { uri, firstLine: 0, lastLine: 20 })).toEqual([
    { line: 6, text: "live: 5" },
  ]);
  const comparison = await workspace.request(compareFieldRequest, { uri, field: fieldOf("web") });
  expect(comparison?.mine).toMatch(/^apiVersion: .*replicas: 3\n.*image: /s);
  expect(comparison?.theirs).toBe(comparison?.mine.replace("replicas: 3", "replicas: 5"));
});

test("a field of a packed chart is named in its lens, and has no live value beside a line of the values", async () => {
  vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter));
  onTestFinished(() => void vi.unstubAllEnvs());
  const live = JSON.parse(printLive("web").replace("team-cd", "helm"));
  live.metadata.labels = { "app.kubernetes.io/managed-by": "Helm" };
  live.metadata.annotations = { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" };
  const workspace = await startWorkspace({
    ".field-ownership.yaml": "paths:\n- {path: values.yaml, release: web, namespace: shop, chart: ./shop.tgz}\n",
    "values.yaml": '{"dns": "None"}\n',
    "live/web.json": JSON.stringify(live),
  });
  const { root } = folderWith({
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "Default"}\n',
    "chart/templates/web.yaml": manifest,
  });
  execFileSync("tar", ["czf", fileURLToPath(workspace.uriOf("shop.tgz")), "-C", root, "chart"]);
  const uri = await workspace.open("values.yaml");
  expect((await waitForRow(workspace, uri, "Conflict with")).at(-1)).toBe(
    "$(error) Conflict with kubectl edit · replicas of Deployment web | Choose…",
  );
  expect(await workspace.request(liveValuesRequest, { uri, firstLine: 0, lastLine: 20 })).toEqual([]);
});

test("a field of a release that Argo CD has adopted has the plan of the command line, and no choices", async () => {
  vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter));
  onTestFinished(() => void vi.unstubAllEnvs());
  const workspace = await startWorkspace({
    ...createAdoptedRelease("web", true),
    ".field-ownership.yaml": "paths:\n- {path: prod.yaml, release: web, namespace: shop, chart: ./web}\n",
    "prod.yaml": '{"dns": "None"}\n',
  });
  const uri = await workspace.open("web/templates/web.yaml");
  expect((await waitForRow(workspace, uri, "Application web deploys")).at(-1)).toBe(
    "Application web deploys this now: commit, and do not upgrade",
  );
});

test("the lens and the hover offer to remove a field that was edited by hand, and the tooltips explain the choices", async () => {
  const workspace = await startWorkspace({ "web.yaml": manifest, "live/web.json": printLive("web") });
  const uri = await workspace.open("web.yaml");
  const rows = await waitForRow(workspace, uri, "Conflict with");
  expect(rows.at(-1)).toBe(`$(error) Conflict with kubectl edit | ${takeTheirs} | ${remove} | ${keepMine}… | Compare`);
  const hover = JSON.stringify(await workspace.editor.hover(uri, { line: 6, character: 4 }));
  expect(hover).toMatch(new RegExp(String.raw`\[${takeTheirs}\]\(\S+ \\"Copies the live 5 into your files`));
  expect(hover).toMatch(
    new RegExp(String.raw` · \[${remove}\]\(\S+ \\"Your files stop setting it, and leave it as it is in the cluster`),
  );
});

test("Compare masks a Secret that stands in the same file", async () => {
  const secret =
    "---\napiVersion: v1\nkind: Secret\nmetadata: {name: web, namespace: shop}\nstringData: {key: planted}\n";
  const workspace = await startWorkspace({ ...plainFiles, "web.yaml": manifest + secret });
  const uri = await workspace.open("web.yaml");
  await waitForRow(workspace, uri, "Conflict with");
  const comparison = await workspace.request(compareFieldRequest, { uri, field: fieldOf("web") });
  expect(comparison?.theirs).toMatch(/replicas: 5\n.*kind: Secret/s);
  expect(JSON.stringify(comparison)).not.toContain("planted");
});

function place(text: string, fieldLines: readonly number[]): readonly string[] {
  const toRow = (line: number, title: string) => ({
    position: { line, character: 0 },
    commands: [{ title, command: "" }],
  });
  const document = TextDocument.create("file:///values.yaml", "yaml", 1, text);
  const fieldRows = fieldLines.map((line) => toRow(line, "field"));
  return placeRows(document, [toRow(0, "verdict")], fieldRows).map(
    ({ range, command }) => `${range.start.line} ${command?.title}`,
  );
}

test.each([
  ["stays above a line without a conflict", "name: a\nreplicas: 2\n", [1], ["0 verdict", "1 field"]],
  ["moves to the next key", "replicas: 2\nimage:\n  tag: a\n", [0], ["1 verdict", "0 field"]],
  ["passes an empty line", "replicas: 2\n\nimage: a\n", [0], ["2 verdict", "0 field"]],
  ["passes nested and contested lines", "list:\n- a\ntag: a\nname: a\n", [0, 2], ["3 verdict", "0 field", "2 field"]],
  ["does not enter the next document", "{replicas: 2}\n---\nname: a\n", [0], ["0 verdict"]],
])("a verdict never shares a line with a field's choices: it %s", (_, text, fieldLines, expected) => {
  expect(place(text, fieldLines)).toEqual(expected);
});

test.each([
  [20, [0, 0, 0]],
  [70, [0, 1, 2]],
])("verdicts of %i characters stand on the lines %j", (length, lines) => {
  const document = TextDocument.create("file:///values.yaml", "yaml", 1, "a: 1\nb: 2\nc: 3\n");
  const row = { position: { line: 0, character: 0 }, commands: [{ title: "x".repeat(length), command: "" }] };
  expect(placeRows(document, [row, row, row], []).map(({ range }) => range.start.line)).toEqual(lines);
});

const longVerdict = "Apply of overlays/production would change 12 fields and restart pods";

test.each([
  [`${longVerdict} · pay/stage will fail`, [longVerdict, "pay/stage will fail"]],
  [`${longVerdict} of the release in its namespace`, [`${longVerdict} of the release in its namespace`]],
  [`${longVerdict} · pay/stage would change · not saved`, [longVerdict, "pay/stage would change · not saved"]],
])("a long lens is split only between sentences: %s", (title, expected) => {
  const document = TextDocument.create("file:///values.yaml", "yaml", 1, "a: 1\nb: 2\n");
  const row = { position: { line: 0, character: 0 }, commands: [{ title, command: "" }] };
  expect(placeRows(document, [row], []).map(({ command }) => command?.title)).toEqual(expected);
});
