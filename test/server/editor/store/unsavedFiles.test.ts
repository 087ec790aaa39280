import { symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { createUnsavedFiles } from "../../../../server/editor/store/unsavedFiles.ts";
import { folderWith } from "../../../support/folder.ts";

test("a link is compared with its target in any folder of the workspace, and with none outside it", async () => {
  const targets = ["outside/web.yaml", "first/base/web.yaml", "second/web.yaml"];
  const { root, write } = folderWith({
    "first/prod/README": "",
    ...Object.fromEntries(targets.map((name) => [name, "old"])),
  });
  const unsavedFiles = createUnsavedFiles(() => ["first", "second"].map((name) => path.join(root, name)), vi.fn());
  const links = targets.map((target, index) => {
    const link = path.join(root, "first/prod", `${index}.yaml`);
    symlinkSync(path.join(root, target), link);
    unsavedFiles.setText(link, "old");
    return link;
  });

  // The editor reports the reload of a changed target as an edit.
  for (const target of targets) write(target, "new");
  for (const link of links) unsavedFiles.setText(link, "new");
  await vi.waitFor(() => expect(unsavedFiles.list()).toEqual(links.slice(0, 1)), { timeout: 20_000 });
});
