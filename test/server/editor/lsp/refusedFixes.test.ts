/** A safe fix that would harm another object of its unit is withheld with the reason. */
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { CodeActionRequest, CodeActionTriggerKind } from "vscode-languageserver";
import { pathWithHelm } from "../../../support/helm.ts";
import { helmProgram } from "../../../support/plantedPassword.ts";
import { createSavedObject } from "../../../support/savedObjects.ts";
import { startWorkspace } from "../../../support/workspace.ts";

afterEach(() => vi.unstubAllEnvs());

const live = [
  createSavedObject(
    "v1",
    "ResourceQuota",
    "quota",
    { spec: { hard: { memory: "1Gi" } } },
    { helm: { "f:spec": { "f:hard": { "f:memory": {} } } } },
  ),
  createSavedObject(
    "v1",
    "ConfigMap",
    "settings",
    { immutable: true, data: { text: "limit 1073741824\nother\n" } },
    { helm: { "f:immutable": {}, "f:data": { "f:text": {} } } },
  ),
];

test("Fix all is disabled with the reason, and absent on save", async () => {
  vi.stubEnv("PATH", [pathWithHelm(helmProgram), process.env.PATH].join(path.delimiter));
  const { editor, open } = await startWorkspace({
    ".field-ownership.yaml": "paths:\n- {path: chart/**, values: [prod.yaml], release: shop, namespace: shop}\n",
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": "memory: 2Gi\n",
    "chart/templates/quota.yaml":
      "apiVersion: v1\nkind: ResourceQuota\nmetadata:\n  name: quota\nspec:\n  hard:\n    memory: {{ toJson .Values.memory }}\n",
    "chart/templates/settings.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\nimmutable: true\ndata:\n  text: |\n    limit {{ .Values.memory }}\n    other\n",
    "prod.yaml": 'memory: "1073741824"\n',
    "live/all.json": JSON.stringify(live),
  });
  const uri = await open("prod.yaml");
  const [{ range } = expect.unreachable()] = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length > 0,
  );
  const request = (kind: string, triggerKind: CodeActionTriggerKind) =>
    editor.connection.sendRequest(CodeActionRequest.type, {
      textDocument: { uri },
      range,
      context: { diagnostics: [], only: [kind], triggerKind },
    });
  const disabled = { reason: expect.stringMatching(/would make the apply of ConfigMap \S*settings fail$/) };
  for (const kind of ["quickfix", "source.fixAll.fieldOwnership"])
    expect(await request(kind, CodeActionTriggerKind.Invoked)).toContainEqual({
      title: expect.any(String),
      kind,
      disabled,
    });
  expect(await request("source.fixAll", CodeActionTriggerKind.Automatic)).toEqual([]);
});
