import path from "node:path";
import { expect, test } from "vitest";
import { createLineEndLookup } from "../../../../server/io/files/git/lineEnds.ts";
import { repositoryWith } from "../../../support/repository.ts";

const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_SYSTEM: "/dev/null" };

test.each([
  ["false", "", "a\n", "kept"],
  ["true", "", "a\n", "converted"],
  ["input", "", undefined, "converted"],
  ["true", "", "a\r\n", "kept"],
  ["true", "*.ini -text", "a\n", "kept"],
  ["false", "* text=auto", "a\n", "converted"],
  ["false", "* text=auto", "a\r\n", "kept"],
  ["false", "*.ini text", "a\n", "converted"],
  ["false", "*.ini eol=crlf", "a\n", "attribute"],
])(
  "with core.autocrlf=%s and the attributes %j, a file committed as %j is %s",
  async (autocrlf, attributes, committed, expected) => {
    const { root, git, write } = repositoryWith(committed === undefined ? {} : { "app/settings.ini": committed });
    git("config", "core.autocrlf", autocrlf);
    write(".gitattributes", attributes);
    write("app/settings.ini", "a\r\n");
    expect(await createLineEndLookup({ roots: [root], env })(path.join(root, "app/settings.ini"))).toBe(expected);
  },
);
