/** A list that a controller took over by only normalizing it stays when the user removes it from the file. */

import { expect, test } from "vitest";
import { stringify } from "yaml";
import { allClear } from "../../support/allClear.ts";
import { cli } from "../../support/cli.ts";
import { repositoryWith } from "../../support/repository.ts";
import { printLive, printOpenDefinition } from "../../support/resolve.ts";

const step = { name: "prepare", image: "tools:1" };
const printWorker = (spec: object): string =>
  stringify({ apiVersion: "example.com/v1", kind: "Worker", metadata: { name: "web", namespace: "shop" }, spec });

async function check(committedSpec: object, liveSteps: readonly object[]): Promise<string> {
  const manifest = printWorker({ size: 1 });
  const live = `metadata:\n  uid: "1"\nspec:\n  size: 1 # @kubectl\n  steps: ${JSON.stringify(liveSteps)} # @batch-controller=Update\n`;
  const { root, write, commit } = repositoryWith({
    "web.yaml": printWorker(committedSpec),
    "crd.yaml": printOpenDefinition("example.com", "Worker"),
    "live.json": printLive(manifest, live),
  });
  write("web.yaml", manifest);
  commit();
  return (await cli("check -f web.yaml --live live.json --crds crd.yaml --server-side --verbose", { cwd: root }))
    .stdout;
}

test("a list that a commit removed is reported, with the command that removes it", async () => {
  const stdout = await check({ size: 1, steps: [step] }, [{ ...step, resources: {} }]);
  expect(stdout).toMatch(/! steps.*\n.*Apply won't delete steps.*only normalized it.*\[left-behind\]/);
  expect(stdout).toContain('{"op":"remove","path":"/spec/steps"}');
});

test.each([
  ["that the file never had", { size: 2 }, [step]],
  ["that the controller has filled", { size: 1, steps: [] }, [step]],
])("a list %s is the controller's", async (_, committedSpec, liveSteps) => {
  expect(await check(committedSpec, liveSteps)).toMatch(allClear);
});

test("a removed list that the controller has changed is reported without a command", async () => {
  const stdout = await check({ size: 1, steps: [step] }, [{ ...step, image: "tools:2" }]);
  expect(stdout).toMatch(/= steps.*\n.*Apply won't delete steps.*Your prepare stays too \[keeps-field\]/);
  expect(stdout).not.toContain("kubectl patch");
});
