/** A cure for one write says that it does not last if a pipeline may repeat that write. */

import { expect, test } from "vitest";
import { allClear } from "../../support/allClear.ts";
import { setUp } from "../../support/resolve.ts";

const deployment = (image: string, owner = ""): string => `kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web${owner && " # @ci"}
          image: ${image}${owner}
`;
const setUpRelease = (manager: string) =>
  setUp(deployment("shop/web:latest"), deployment("shop/web:sha-1a2b3c4", ` # @${manager}=Update`));

test.each([
  ["kubectl-set", true],
  ["kubectl-patch", true],
  ["kubectl-edit", false],
])("after %s, no choice is promised to last, and the menu warns of that: %s", async (manager, warns) => {
  const { run, runJson } = setUpRelease(manager);
  const nextApply = "contestedIfRewritten";
  expect((await runJson("resolve")).fields[0].resolutions).toMatchObject([{ nextApply }, { nextApply }]);
  expect((await run("resolve")).stdout.includes("comes up again")).toBe(warns);
});

test("the command that the advice on a released image names ends the rollback", async () => {
  const { run } = setUpRelease("kubectl-set");
  const { stdout } = await run("check --force-conflicts --verbose");
  const [, command = ""] = /before each apply, with kubectl ownership (fix .* --write)/.exec(stdout) ?? [];
  expect(command).toBe("fix --keep-live image --write");
  expect((await run(command)).code).toBe(0);
  expect((await run("check --force-conflicts")).stdout).toMatch(allClear);
});

test("a hotfix of a versioned image gets no advice for pipelines", async () => {
  const { run } = setUp(deployment("shop/web:1.4"), deployment("shop/web:1.4-hotfix", " # @kubectl-set=Update"));
  const { stdout } = await run("check --force-conflicts --verbose");
  expect((await run("resolve")).stdout).not.toContain("comes up again");
  expect(stdout).toContain("copy it into the file");
  expect(stdout).not.toContain("pipeline");
});
