/** Go to Definition and Find References between objects. */
import path from "node:path";
import { expect, test } from "vitest";
import type { Location } from "vscode-languageserver";
import {
  configMap,
  createObject,
  deployment,
  fromConfigMap,
  fromSecret,
  job,
  printObjects,
} from "../../../support/linkedObjects.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const files: Readonly<Record<string, string>> = {
  "app/web.yaml": printObjects(deployment(fromConfigMap("settings")), job(fromSecret("login"))),
  "app/settings.yaml": printObjects(configMap("settings")),
  "app/login.yaml": printObjects(
    createObject("cert-manager.io/v1", "Certificate", "tls", { spec: { secretName: "login" } }),
  ),
  "app/broken.yaml": "name: settings\n{{ if }}: [",
  "other/namespace.yaml": printObjects(configMap("settings")).replace("shop", "other"),
  "other/kustomization.yaml": "configMapGenerator:\n- name: settings\n",
};

test.each([
  ["definition", "app/web.yaml", "settings", ["settings.yaml:4", "kustomization.yaml:2"]],
  ["definition", "app/web.yaml", "login", ["login.yaml:7"]],
  ["definition", "app/web.yaml", "web:1", []],
  ["references", "app/settings.yaml", "settings", ["web.yaml:20"]],
])("%s in %s at %s gives the expected locations", async (method, file, word, expected) => {
  const { editor, open } = await startWorkspace(files);
  const lines = files[file]?.split("\n") ?? [];
  const line = lines.findIndex((text) => text.includes(word));
  const locations: Location[] = await editor.connection.sendRequest(`textDocument/${method}`, {
    textDocument: { uri: await open(file) },
    position: { line, character: (lines[line]?.indexOf(word) ?? 0) + 1 },
    context: { includeDeclaration: false },
  });
  expect(locations.map(({ uri, range }) => `${path.basename(uri)}:${range.start.line + 1}`)).toEqual(expected);
});
