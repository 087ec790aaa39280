/** Uses the language server of the packaged extension as an editor does, against a real API server. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { CodeLensRequest, LogMessageNotification, MessageType } from "vscode-languageserver/node";
import { stageExtension } from "../../scripts/extensionFiles.ts";
import { reviewRequest } from "../../shared/protocol/review.ts";
import { changesTreeRequest } from "../../shared/protocol/units.ts";
import { startLanguageServer } from "../cluster/languageServer.ts";
import type { TestServer } from "../cluster/server.ts";
import { findHelmPrograms } from "../controllers/tools/helm.ts";
import { folderWith } from "../support/folder.ts";
import { createProject, deployment } from "./project.ts";

const maxWaitMs = 240_000;

export function testLanguageServer(findNode: () => string, getServer: () => TestServer): void {
  test("it finds a conflict, offers its fixes, and renders an overlay and a chart, without an error", async () => {
    const extension = path.join(folderWith().root, "extension");
    await stageExtension(extension, undefined);
    const project = createProject();
    project.write(".field-ownership.yaml", "paths:\n- {path: chart/**, release: blog}\n");
    project.write("chart/values.yaml", "word: edited\n");
    project.write(
      "overlay/settings.yaml",
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {word: a, b: c}\n",
    );
    const { kubeconfig, kubectlPath } = getServer();
    const editor = await startLanguageServer(
      {
        folderUri: pathToFileURL(project.root).href,
        connected: [],
        settings: {
          cluster: { connect: "auto", kubeconfig },
          tools: { kubectl: kubectlPath, helm: findHelmPrograms().helm4 },
        },
      },
      { node: findNode(), extension },
    );
    onTestFinished(editor.stop);
    const errors: string[] = [];
    editor.connection.onNotification(LogMessageNotification.type, ({ type, message }) => {
      if (type === MessageType.Error) errors.push(message);
    });

    const uri = pathToFileURL(path.join(project.root, "web.yaml")).href;
    await editor.open(uri, deployment);
    const conflicts = await editor.until(
      async () => (await editor.diagnostics(uri)).filter(({ code }) => code === "apply-conflict"),
      (found) => found.length > 0,
      maxWaitMs,
    );
    const { range } = conflicts[0] ?? expect.unreachable();
    expect(JSON.stringify(await editor.hover(uri, range.start))).toContain("1.1");
    expect(await editor.fixes(uri, range, conflicts)).not.toEqual([]);
    expect(await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } })).not.toEqual([]);
    expect(JSON.stringify(await editor.connection.sendRequest(reviewRequest, { uri }))).toContain("take-theirs");
    await editor.until(
      async () => JSON.stringify(await editor.connection.sendRequest(changesTreeRequest, {})),
      (tree) => tree.includes("v1/ConfigMap//blog") && tree.includes("v1/ConfigMap//settings"),
      maxWaitMs,
    );
    expect(errors).toEqual([]);
  });
}
