/** A language server on a folder of files with saved live objects, stopped when the test ends. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { onTestFinished } from "vitest";
import type { RequestType } from "../../shared/messages.ts";
import { folderWith } from "./folder.ts";
import type { LspClient } from "./lspClient.ts";
import { liveObject, manifest } from "./shop.ts";
import { startWire, type WireOptions } from "./wire.ts";

type Files = Readonly<Record<string, string>>;

export interface TestWorkspace {
  readonly editor: LspClient;
  write(name: string, text: string): string;
  uriOf(name: string): string;
  /** Opens one of the files and returns its URI. */
  open(name: string): Promise<string>;
  request<Params, Result>(type: RequestType<Params, Result>, params: Params): Promise<Result>;
}

/** A Deployment whose replicas conflict with the autoscaler. */
export const plainFiles: Files = { "live/web.json": JSON.stringify(liveObject()), "web.yaml": manifest };

/** The same Deployment as the base of an overlay. */
export const overlayFiles: Files = {
  "live/web.json": JSON.stringify(liveObject()),
  "base/web.yaml": manifest,
  "base/kustomization.yaml": "resources:\n- web.yaml\n",
  "prod/kustomization.yaml": "namespace: shop\nresources:\n- ../base\n",
};

export async function startWorkspace(files: Files, options: WireOptions = { connected: [] }): Promise<TestWorkspace> {
  const { root, write } = folderWith(files);
  const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" }, ...options.settings };
  const editor = await startWire({ ...options, settings, folderUri: pathToFileURL(root).href });
  onTestFinished(() => editor.stop());
  const uriOf = (name: string): string => pathToFileURL(path.join(root, name)).href;
  return {
    editor,
    write,
    uriOf,
    async open(name) {
      await editor.open(uriOf(name), files[name] ?? "");
      return uriOf(name);
    },
    request: (method, params) => editor.connection.sendRequest(method, params),
  };
}
