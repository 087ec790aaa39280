/** A field that a controller wrote after the last apply may have been the user's. Git tells, and mostly by a search. */
import { expect, test } from "vitest";
import { createHistoryReader } from "../../../server/io/files/public.ts";
import { cli } from "../../support/cli.ts";
import { readFixture } from "../../support/fixture.ts";
import { repositoryWith } from "../../support/repository.ts";
import { printLive } from "../../support/resolve.ts";

const toManifest = (data: string) => `kind: ConfigMap\ndata:\n  level: info\n${data}`;
const toText = (data: string) => readFixture(`//- manifest\n${toManifest(data)}`).text;
const live = printLive(toManifest(""), "data:\n  level: info # @kubectl\n  pool-size: large # @tuner=Update\n");

async function listFindings(committedData: string) {
  const { root, write } = repositoryWith({ "web.yaml": toText(committedData), "live.json": live });
  write("web.yaml", toText(""));
  const { stdout } = await cli("check -f web.yaml --live live.json --server-side -o json", { cwd: root });
  return JSON.parse(stdout).findings.map(({ code, path }: Record<string, string>) => `${code} ${path}`);
}

test("a removal is found if a commit has the field", async () =>
  expect(await listFindings('  "pool-size": small\n')).toEqual(["keeps-field .data.pool-size"]));

test.each(["", "  # pool-size is set by the tuner\n"])("a field that no commit had is no removal (%#)", async (data) =>
  expect(await listFindings(data)).toEqual([]),
);

test("the search covers every listed commit, and only those of the file", async () => {
  const { root, write, commit } = repositoryWith({ "a.yaml": "first: 1\n", "b.yaml": "other: 1\n" });
  const file = write("a.yaml", "second: 1\n");
  commit();
  const reader = createHistoryReader(root, { roots: [root], env: process.env });
  const answers = await Promise.all(["first", "second", "other"].map((word) => reader.openIfMentioning(file, [word])));
  expect(answers.map((history) => history?.commits.length)).toEqual([2, 2, undefined]);
});
