/** A hover on a live value links to its source, and names its deployer's last run. */
import { expect, onTestFinished, test, vi } from "vitest";
import { MarkupContent } from "vscode-languageserver";
import { startApiServer } from "../../../support/apiServer.ts";
import type { LspClient } from "../../../support/lspClient.ts";
import { uri } from "../../../support/shop.ts";
import { startWire } from "../../../support/wire.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\ndata:\n  level: info\n";
const exported = manifest.replace("metadata:\n", 'metadata:\n  uid: "1"\n');
const level = { line: 7, character: 3 };

const live = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: {
    name: "web",
    namespace: "shop",
    uid: "1",
    labels: { "kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux-system" },
    managedFields: [
      {
        manager: "kustomize-controller",
        operation: "Apply",
        apiVersion: "v1",
        fieldsType: "FieldsV1",
        fieldsV1: { "f:data": { "f:level": {} } },
      },
    ],
  },
  data: { level: "info" },
};

function createKustomization(path: string) {
  return {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "apps", namespace: "flux-system" },
    spec: { interval: "10m", path, prune: true, sourceRef: { kind: "GitRepository", name: "flux-system" } },
    status: { lastAppliedRevision: "main@sha1:3f2a1c9d4e5b6a7c8d9e0f1a2b3c4d5e6f7a8b9c" },
  };
}

async function readHover(editor: LspClient, documentUri: string): Promise<string> {
  const contents = (await editor.hover(documentUri, level))?.contents;
  return MarkupContent.is(contents) ? contents.value : "";
}

test("of two Kustomizations with one name, the link goes to the line of the one in this cluster", async () => {
  const { editor, open, uriOf } = await startWorkspace({
    "live/web.json": JSON.stringify(live),
    "live/apps.json": JSON.stringify(createKustomization("./prod")),
    "clusters/prod.yaml": JSON.stringify(createKustomization("./prod"), undefined, 2),
    "clusters/stage.yaml": JSON.stringify(createKustomization("./stage"), undefined, 2),
    "prod/web.yaml": manifest,
    "stage/web.yaml": manifest,
    "export.yaml": exported,
  });
  const exportUri = await open("export.yaml");
  const link = `[prod/web.yaml:7](${uriOf("prod/web.yaml")}#L7)`;
  await vi.waitFor(
    async () =>
      expect(await readHover(editor, exportUri)).toContain(`last applied main&#64;3f2a1c9  \nChange it in ${link}`),
    { timeout: 20_000 },
  );
}, 30_000);

test("the hover does not wait for a slow Kustomization", async () => {
  const server = await startApiServer();
  onTestFinished(() => server.close());
  const kustomizationPath = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/flux-system/kustomizations/apps";
  server.answer("/api/v1/namespaces/shop/configmaps/web", { body: live });
  server.answer(kustomizationPath, { body: createKustomization("./prod"), delayMs: 600_000 });
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const editor = await startWire({ settings, now: Date.now() });
  onTestFinished(() => editor.stop());
  await editor.open(uri, exported);
  const markdown = await editor.until(
    () => readHover(editor, uri),
    (text) => text.includes("Set by Flux"),
  );
  expect(markdown).toContain("**Set by Flux** · Kustomization apps  \n");
});
