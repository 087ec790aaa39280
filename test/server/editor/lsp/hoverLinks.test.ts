/**
 * What can be done from a hover: links for our own client, names for other editors, and only the choices in an
 * untrusted workspace.
 */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, expect, test } from "vitest";
import { type ApplyWorkspaceEditParams, ApplyWorkspaceEditRequest, type Hover } from "vscode-languageserver";
import { formatHoverLinks } from "../../../../server/editor/lsp/hoverLinks.ts";
import { type ApplyFixParams, applyFixRequest, workspaceTrustedNotification } from "../../../../shared/messages.ts";
import { folderWith } from "../../../support/folder.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { startWire, type WireOptions } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

const mistyped = manifest.replace("replicas: 3", 'minReadySeconds: "12"');
const replicas = { line: 6, character: 3 };

async function start(options: WireOptions) {
  const { root } = folderWith({ "live/web.json": JSON.stringify(liveObject()) });
  const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" } };
  const editor = await startWire({ settings, folderUri: pathToFileURL(root).href, ...options });
  toClose.push(() => editor.stop());
  const uri = pathToFileURL(path.join(root, "web.yaml")).href;
  await editor.open(uri, manifest);
  await editor.diagnostics(uri);
  return { editor, uri, lastLine: async (position = replicas) => last(await editor.hover(uri, position)) };
}

function last(hover: Hover | null): string | undefined {
  return (hover?.contents as { value: string } | undefined)?.value.split("  \n").at(-1);
}

/** The links of a line: label, command and argument. */
function linksOf(line: string | undefined) {
  return [...(line ?? "").matchAll(/\[([^\]]*)\]\(command:([\w.]+)\?([^\s)]*)(?: "([^"]*)")?\)/g)].map(
    ([, label, command, args, hint]) => ({
      label,
      command,
      hint,
      argument: JSON.parse(decodeURIComponent(args ?? ""))[0],
    }),
  );
}

test("the VS Code client gets command links, and a fix link applies its edit unless it is outdated", async () => {
  const { editor, uri, lastLine } = await start({ connected: [] });
  await editor.change(uri, mistyped);
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ code }) => code === "wrong-type"),
  );
  const links = linksOf(await lastLine());
  expect(links.map(({ command }) => command)).toEqual(["fieldOwnership.applyFix", "fieldOwnership.openLiveObject"]);
  const [drop] = await editor.fixes(uri, { start: replicas, end: replicas }, await editor.diagnostics(uri));
  expect(links[0]?.argument).toEqual({ uri, position: expect.objectContaining({ line: 6 }), title: drop?.title });

  const asked: ApplyWorkspaceEditParams[] = [];
  editor.connection.onRequest(ApplyWorkspaceEditRequest.type, (params) => {
    asked.push(params);
    return { applied: true };
  });
  const params: ApplyFixParams = links[0]?.argument;
  expect(await editor.connection.sendRequest(applyFixRequest, params)).toBeNull();
  expect(asked.map(({ edit }) => editor.edited(uri, { title: "", edit }))).toEqual([mistyped.replace('"12"', "12")]);

  await editor.change(uri, manifest);
  expect(await editor.connection.sendRequest(applyFixRequest, params)).toMatch(/no longer offered/);
});

test("other editors get the advice in place of links", async () => {
  const { lastLine } = await start({});
  expect(await lastLine()).toBe("Remove the line to keep 5");
});

test("an untrusted workspace gets only the choices", async () => {
  const { editor, lastLine } = await start({ connected: [], trusted: false });
  expect(linksOf(await lastLine())).toHaveLength(4);
  expect(await lastLine({ line: 1, character: 1 })).not.toContain("command:");
  await editor.connection.sendNotification(workspaceTrustedNotification);
  expect(await lastLine({ line: 1, character: 1 })).toContain("command:");
});

test("untrusted text cannot break out of a link", () => {
  const title = 'Drop .data["a) [x](command:evil?1 \\"b"] (owned by `m`)';
  const fix = { link: "Remove from file", title };
  const uri = "file:///a%20(b)/web.yaml";
  const line = formatHoverLinks({ actions: ["verify", "refresh"], fixes: [fix] }, { uri, position: replicas }, true);
  const links = linksOf(line);
  expect(links.map(({ label }) => label)).toEqual(["Remove from file", "Try a dry run", "Refresh"]);
  expect(links[0]?.argument).toEqual({ uri, position: replicas, title });
  expect(line?.replace(/\[[^\]]*\]\(command:fieldOwnership\.\w+\?[\w%.-]*(?: "[^"]*")?\)/g, "")).toBe(" ·  · ");
});
