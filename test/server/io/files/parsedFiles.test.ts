import { expect, test } from "vitest";
import { createParsedFileCache } from "../../../../server/io/files/parsedFiles.ts";
import { limitExceededCode } from "../../../../server/io/files/regularFile.ts";
import { folderWith } from "../../../support/folder.ts";

test("a new file beyond the limit on files is reported by a partial scan too", async () => {
  const { root, write } = folderWith({ "a.yaml": "a" });
  const unread: [string, string][] = [];
  const files = createParsedFileCache({
    parse: (text) => text,
    maxBytes: 10,
    maxTotalBytes: 100,
    onUnread: (...args) => unread.push(args),
  });
  const scope = { globs: ["*.yaml"], roots: [root], allowedRoots: undefined };
  await files.refreshByGlobs(scope, 1);
  const added = write("b.yaml", "b");
  await files.refreshByGlobs(scope, 1, [added]);
  expect(unread).toEqual([[added, limitExceededCode]]);
});
