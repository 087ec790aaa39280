/**
 * "Leave it to its owner" on the wire, with saved live objects. test/cluster/leaveToOwner.test.ts applies the edits
 * with the real tools.
 *
 * @module-tag kubectl
 */
import { readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { type CodeAction, CodeLensRequest, TextDocumentEdit, TextEdit } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { parse } from "yaml";
import { acceptReviewRequest, type Review } from "../../../../shared/protocol/review.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { helmText, pathWithHelm } from "../../../support/helm.ts";
import { remove, takeTheirs } from "../../../support/intentLabels.ts";
import { printReleaseSecret } from "../../../support/releaseSecret.ts";
import { clickResolution, listRows, readEditedFiles, requestReview } from "../../../support/review.ts";
import { startWire } from "../../../support/wire.ts";

// Other test files run in the same process.
afterEach(() => vi.unstubAllEnvs());

const manifest =
  "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  replicas: 2\n  paused: true\n";

function printLive(
  manager: string,
  operation: "Apply" | "Update",
  metadata: { annotations?: object; labels?: object } = {},
): string {
  const entry = { apiVersion: "apps/v1", fieldsType: "FieldsV1" };
  const lastApplied = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(parse(manifest)) };
  const annotations = { ...(operation === "Update" && lastApplied), ...metadata.annotations };
  const ownedAnnotations = operation === "Update" && {
    "f:metadata": { "f:annotations": { [`f:${Object.keys(lastApplied)[0]}`]: {} } },
  };
  const managedFields = [
    { ...entry, manager, operation, fieldsV1: { ...ownedAnnotations, "f:spec": { "f:paused": {} } } },
    {
      ...entry,
      manager: "kube-controller-manager",
      operation: "Update",
      subresource: "scale",
      fieldsV1: { "f:spec": { "f:replicas": {} } },
    },
  ];
  const identity = { name: "web", namespace: "shop", uid: "1" };
  const object = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { ...identity, ...metadata, annotations, managedFields },
  };
  return JSON.stringify({ ...object, spec: { replicas: 5, paused: true } });
}

/** Opens a file, and waits for its finding about `replicas`. */
async function openUntilSquiggle(files: Readonly<Record<string, string>>, name: string, isOwnExtension = true) {
  const { root } = folderWith(files);
  const editor = await startWire({
    folderUri: pathToFileURL(root).href,
    trusted: true,
    ...(isOwnExtension && { connected: [] }),
    settings: { live: { files: ["live/**"] }, cluster: { connect: "off" } },
  });
  onTestFinished(() => editor.stop());
  const uri = pathToFileURL(path.join(root, name)).href;
  await editor.open(uri, files[name] ?? "");
  const findReplicas = async () =>
    (await editor.diagnostics(uri)).filter(({ message }) => String(message).includes("HPA"));
  const diagnostics = await editor.until(findReplicas, ({ length }) => length > 0, 60_000);
  return { root, editor, uri, diagnostics, findReplicas };
}

/** Opens a file, and returns the quick fixes of its finding about `replicas`. */
async function open(...args: Parameters<typeof openUntilSquiggle>) {
  const { root, editor, uri, diagnostics } = await openUntilSquiggle(...args);
  const range = diagnostics[0]?.range ?? expect.unreachable();
  return {
    root,
    fixes: await editor.fixes(uri, range, diagnostics),
    hover: async () => JSON.stringify(await editor.hover(uri, range.start)),
    editor,
    uri,
    /** The new text of each file that a click on a quick fix edits at once. */
    click: async (action: CodeAction | undefined) => readEditedFiles(root, await clickResolution(editor, action)),
    review: (choices = {}) => requestReview(editor, { uri, choices }),
  };
}

/** The new text of each file that an action edits. */
function readEditedTexts(root: string, action: CodeAction | undefined): Readonly<Record<string, string>> {
  const changes = (action?.edit?.documentChanges ?? []).filter(TextDocumentEdit.is);
  return Object.fromEntries(
    changes.map(({ textDocument: { uri }, edits }) => {
      const document = TextDocument.create(uri, "yaml", 0, readFileSync(fileURLToPath(uri), "utf8"));
      return [path.relative(root, fileURLToPath(uri)), TextDocument.applyEdits(document, edits.filter(TextEdit.is))];
    }),
  );
}

const withoutReplicas = manifest.replace("  replicas: 2\n", "");
const plainFiles = { "web.yaml": manifest, "live/web.yaml": printLive("kubectl-client-side-apply", "Update") };

test("plain kubectl apply: the line is removed together with the command that prevents the reset", async () => {
  const { root, editor, uri, fixes, click, review } = await open(plainFiles, "web.yaml");
  expect(fixes[0]).toMatchObject({
    title: "Remove replicas: the live value stays, left to the HPA… (recommended)",
    isPreferred: false,
  });
  expect(await click(fixes[0])).toEqual({});
  const { fingerprint } = await review();
  const accepted: Review = await editor.connection.sendRequest(acceptReviewRequest, { uri, fingerprint });
  expect(readEditedFiles(root, accepted.files)).toEqual({ "web.yaml": withoutReplicas });
  expect(accepted.steps).toMatchObject([
    {
      kind: "command",
      line: expect.stringMatching(/^kubectl apply view-last-applied .*set-last-applied -f- --namespace=shop$/),
    },
    { text: "Apply as usual" },
  ]);
  expect((await cli("fix -f web.yaml --live live/web.yaml", { cwd: root })).stdout).toBe("");
  expect((await cli("fix --unowned -f web.yaml --live live/web.yaml", { cwd: root })).stderr).toMatch(
    /unless you first run this.*set-last-applied.*\n$/,
  );
});

test("an editor that cannot copy the command is not offered the removal", async () => {
  const { root, fixes } = await open(plainFiles, "web.yaml", false);
  expect(fixes.map((fix) => readEditedTexts(root, fix)["web.yaml"])).not.toContain(withoutReplicas);
});

test("an overlay's entry and the line of its own base are removed in one edit", async () => {
  const files = {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": manifest,
    "prod/kustomization.yaml": "resources: [../base]\nreplicas:\n  - name: web\n    count: 3\n",
    "live/web.yaml": printLive("kubectl", "Apply"),
  };
  const { root, fixes, hover, click, review } = await open(files, "prod/kustomization.yaml");
  const editedTexts = { "prod/kustomization.yaml": "resources: [../base]\n", "base/web.yaml": withoutReplicas };
  // The base is another file, so the click opens the review.
  expect(await click(fixes[0])).toEqual({});
  expect(await hover()).toContain(`[★ ${remove}`);
  expect(readEditedFiles(root, (await review()).files)).toEqual(editedTexts);
  const otherEditor = await open(files, "prod/kustomization.yaml", false);
  expect(readEditedTexts(otherEditor.root, otherEditor.fixes[0])).toEqual(editedTexts);
});

const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  source: {repoURL: "https://example.test/shop", path: shop}
  destination: {namespace: shop, server: "https://kubernetes.default.svc"}
`;

test("a client-side sync would reset a removed field, so the Application ignores it", async () => {
  const annotations = { "argocd.argoproj.io/tracking-id": "shop:apps/Deployment:shop/web" };
  const files = {
    "app.yaml": application,
    "shop/web.yaml": manifest,
    "live/web.yaml": printLive("argocd-controller", "Update", { annotations }),
  };
  const { root, fixes, click } = await open(files, "shop/web.yaml");
  const editedTexts = await click(fixes[0]);
  expect(Object.keys(editedTexts)).toEqual(["app.yaml"]);
  expect(parse(editedTexts["app.yaml"] ?? "").spec).toMatchObject({
    ignoreDifferences: [{ group: "apps", kind: "Deployment", name: "web", jsonPointers: ["/spec/replicas"] }],
    syncPolicy: { syncOptions: ["RespectIgnoreDifferences=true"] },
  });
  await cli("fix --unowned --write -f shop/web.yaml --live live/web.yaml", { cwd: root });
  expect(readFileSync(`${root}/app.yaml`, "utf8")).toBe(editedTexts["app.yaml"]);
  expect((await cli("check -f shop/web.yaml --live live/web.yaml --fail-on warning", { cwd: root })).code).toBe(0);
});

const releaseMetadata = {
  labels: { "app.kubernetes.io/managed-by": "Helm" },
  annotations: { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" },
};
const chartFiles = (template: string, applyWith: string) => ({
  ".field-ownership.yaml": `paths:\n- {path: shop/**, release: web, namespace: shop, manager: helm, applyWith: ${applyWith}}\n`,
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": '{"count": 2, "dns": "None"}\n',
  "shop/templates/web.yaml": template,
  "live/web.yaml": `${printLive("helm", "Apply", releaseMetadata)}\n---\n${printReleaseSecret("web", manifest)}`,
});
const template = manifest.replace("replicas: 2", "replicas: {{ .Values.count }}");

/**
 * Puts a Helm on the PATH that counts the runs of searches, and holds them until they are released. A rendering of the
 * real files is recognized by its values, and a traced one by its flags.
 */
function stubHelmWithHeldSearches(): { countSearches(): number; release(): void } {
  const { write } = folderWith();
  const [log, lock] = [write("searches", ""), write("lock", "")];
  const program = `const fs = require("node:fs");
const isEdited = () => fs.readFileSync("chart/values.yaml", "utf8") + fs.readFileSync("chart/templates/web.yaml", "utf8") !==
  ${JSON.stringify(chartFiles(template, "")["shop/values.yaml"] + template)};
if (process.argv.includes("--values=extra-values.yaml") || (process.argv.includes("--include-crds") && isEdited())) {
  fs.appendFileSync(${JSON.stringify(log)}, "x");
  while (fs.existsSync(${JSON.stringify(lock)})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
}
${helmText}`;
  vi.stubEnv("PATH", pathWithHelm(program));
  const release = (): void => rmSync(lock, { force: true });
  onTestFinished(release);
  return { countSearches: () => readFileSync(log).length, release };
}

test("a chart's squiggle and lens show before any search, and still answer during one", async () => {
  const { countSearches, release } = stubHelmWithHeldSearches();
  const { editor, uri, diagnostics, findReplicas } = await openUntilSquiggle(
    chartFiles(template, "server-side"),
    "shop/values.yaml",
  );
  expect(countSearches()).toBe(0);
  const listLenses = () => editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } });
  const lenses = await listLenses();
  expect(JSON.stringify(lenses)).toContain(takeTheirs);
  await vi.waitFor(() => expect(countSearches()).toBeGreaterThan(0), 60_000);
  expect(await findReplicas()).toEqual(diagnostics);
  expect(await listLenses()).toEqual(lenses);
  release();
});

test("resolve does not search the chart again before it writes", async () => {
  const { countSearches, release } = stubHelmWithHeldSearches();
  release();
  const { root } = folderWith(chartFiles(template, "server-side"));
  const line = "resolve --helm shop --live live/web.yaml --choose replicas=leave";
  await cli(line, { cwd: root });
  const searchCount = countSearches();
  expect(searchCount).toBeGreaterThan(0);
  await cli(`${line} --write`, { cwd: root });
  expect(readFileSync(path.join(root, "shop/templates/web.yaml"), "utf8")).toBe(withoutReplicas);
  expect(countSearches()).toBe(2 * searchCount);
});

test("Helm 3 resets the count once, so leaving it goes through the review, which says so", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const { root, fixes, click, review } = await open(chartFiles(template, "helm3"), "shop/templates/web.yaml");
  expect(fixes[1]).toMatchObject({
    title: expect.stringMatching(/^Remove replicas: the live value is reset once.*…/),
    isPreferred: false,
  });
  expect(await click(fixes[1])).toEqual({});
  const shown = await review({ [fixes[1]?.command?.arguments?.[0].field]: "leave" });
  expect(readEditedFiles(root, shown.files)).toEqual({
    "shop/templates/web.yaml": withoutReplicas,
    "shop/values.yaml": '{"dns": "None"}\n',
  });
  expect(shown.rows[0]?.remarks.join()).toContain("resets it to 1 once");
  expect((await cli("fix --unowned --helm shop --live live/web.yaml", { cwd: root })).stdout).toBe("");
});

test("if removing the line would take another field with it, that is not offered, and the review says why and ends in force", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const oneLine = template.replace(/spec:.*/s, "spec: {replicas: {{ .Values.count }}, paused: true}\n");
  const { fixes, review } = await open(chartFiles(oneLine, "server-side"), "shop/values.yaml");
  expect(fixes.map(({ title }) => title).join()).not.toMatch(/leave it to/i);
  const shown = await review();
  expect(listRows(shown)).toEqual(["replicas: take-theirs keep-mine"]);
  expect(shown.rows[0]?.obstacles.join()).toContain("no value of the chart is known to remove it");
  const forced = await review({ [shown.rows[0]?.id ?? ""]: "keep-mine" });
  expect(forced.steps).toMatchObject([{ kind: "option", line: expect.stringContaining("--force-conflicts") }]);
  expect(forced.consequences[0]?.lines).toContain("~ replicas: 5 → 2");
});
