/** The language server gives the same Changes view, diagnostics, hovers and quick fixes on Windows as on Linux. */
import path from "node:path";
import { build } from "esbuild";
import { beforeAll, expect, test } from "vitest";
import { folderWith } from "../support/folder.ts";
import {
  checkOut,
  disablePersistence,
  dropClaim,
  misspellReference,
  normalizeAnswer,
  projectRoot,
  runLinuxNode,
} from "./checkouts.ts";
import { runWindowsProgram, toWindowsPath } from "./wine.ts";

const client = path.join(folderWith().root, "askServer.cjs");
const server = path.join(projectRoot, "dist/server.cjs");

beforeAll(async () => {
  const entryPoints = [path.join(import.meta.dirname, "askServer.ts")];
  await build({ entryPoints, outfile: client, bundle: true, platform: "node" });
});

test.each([
  // This message is the last to arrive, since it rests on the history of the file.
  { text: "added", source: "../../examples", file: "shop/storefront.yaml", edit: () => undefined },
  { text: "Data loss", source: "data/flux", file: "apps/shop/kustomization.yaml", edit: dropClaim },
  { text: "Config.yaml", source: "data/flux", file: "apps/shop/kustomization.yaml", edit: misspellReference },
  { text: "Data loss", source: "data/fleet", file: "clusters/prod/db.yaml", edit: disablePersistence },
])("$text in $file", async ({ text, source, file, edit }) => {
  const { linux, windows } = checkOut(source, { edit });
  const expected = normalizeAnswer(await runLinuxNode([client, server, file, text], linux), linux);
  const actual = await runWindowsProgram(["node", toWindowsPath(client), toWindowsPath(server), file, text], windows);
  expect(normalizeAnswer(actual, windows)).toEqual(expected);
});
