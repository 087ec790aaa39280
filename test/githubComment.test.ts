/** How the Action keeps its comment. test/cluster/recipes.test.ts runs the whole Action. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { folderWith } from "./support/folder.ts";
import { type MockGithub, startGithub } from "./support/github.ts";

const script = path.resolve(import.meta.dirname, "../scripts/githubComment.ts");
const emptyPlan = "### No changes\n\n<!-- kubectl-ownership: empty plan -->\n";

async function publish(
  { variables }: MockGithub,
  report: string,
  overrides: Readonly<Record<string, string>> = {},
): Promise<string> {
  const env = {
    ...variables,
    PULL_REQUEST: "7",
    GH_TOKEN: "workflow",
    COMMENT_KEY: "prod",
    CHECK_STATUS: "0",
    ...overrides,
  };
  return (await promisify(execFile)(process.execPath, [script, folderWith().write("report.md", report)], { env }))
    .stdout;
}

const listReports = ({ comments }: MockGithub): readonly string[] =>
  comments.map(({ body }) => body.replace(/^<!--.*\n/, ""));

test("an empty plan gets no comment, unless the check failed or an older comment must be corrected", async () => {
  const github = await startGithub();
  await publish(github, emptyPlan);
  expect(github.comments).toEqual([]);
  await publish(github, "first");
  await publish(github, emptyPlan, { COMMENT_KEY: "staging", CHECK_STATUS: "1" });
  expect(listReports(github)).toEqual(["first", emptyPlan]);
  await publish(github, emptyPlan);
  expect(listReports(github)).toEqual([emptyPlan, emptyPlan]);
});

test.each(["workflow", "app", "personal"])(
  "with a %s token, only the own comment is edited, also on a later page",
  async (token) => {
    const github = await startGithub();
    await publish(github, "first", { GH_TOKEN: token });
    const [{ body, user } = { body: "", user: { login: "" } }] = github.comments;
    const copies = Array.from({ length: 150 }, (_, index) => ({
      id: 1_000 + index,
      user: { login: "other[bot]" },
      body,
    }));
    github.comments.unshift({ id: 999, user, body: `> ${body}` }, ...copies);
    await publish(github, "second", { GH_TOKEN: token });
    expect(github.comments).toHaveLength(152);
    expect(github.comments.filter((comment) => comment.body.includes("second"))).toMatchObject([{ id: 1 }]);
  },
);

test("a refused token is a warning", async () => {
  expect(await publish(await startGithub(), "first", { GH_TOKEN: "wrong" })).toMatch(
    /^::warning::.*HTTP 401.*pull-requests: write.*\n$/,
  );
});

test.each([
  [{ "x-ratelimit-remaining": "0" }, "", "rate limit"],
  [{ "x-ratelimit-remaining": "9" }, "You have exceeded a secondary rate limit", "rate limit"],
  [{ "x-ratelimit-remaining": "9" }, "Resource not accessible by integration", "pull-requests: write"],
])("a 403 with %j and %j names its cause", async (headers, message, cause) => {
  const server = createServer((_, response) => response.writeHead(403, headers).end(JSON.stringify({ message })));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await publish(await startGithub(), "first", { GITHUB_API_URL: url, GITHUB_GRAPHQL_URL: url })).toContain(
    cause,
  );
});
