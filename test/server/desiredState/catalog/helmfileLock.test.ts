import { expect, test } from "vitest";
import { findRequestedSource } from "../../../support/requestedSources.ts";

const repositories = "repositories: [{name: acme, url: 'https://a.test'}, {name: reg, url: r.test, oci: true}]\n";
const lock = "dependencies: [{name: web, version: 1.0.0}, {name: web, version: 2.0.0}]\n";
const stale = (reason: string): object => ({
  message: `helmfile.lock has no version of ${reason}`,
  nextStep: 'Run "helmfile deps"',
});

test.each([
  ["chart: acme/web, version: ^1.0.0", { version: "1.0.0" }],
  ["chart: acme/web, version: ^2.0.0", { version: "2.0.0" }],
  ["chart: acme/web", { version: "1.0.0" }],
  ["chart: reg/team/web, version: 2.x", { repository: "oci://r.test/team", version: "2.0.0" }],
  ["chart: undeclared/web, version: ^1.0.0", { version: "^1.0.0" }],
  ["chart: acme/web, version: ^3.0.0", stale("web that matches ^3.0.0")],
  ["chart: acme/web, version: 1.1.0", stale("web that matches 1.1.0")],
  ["chart: acme/db", stale("db that matches *")],
])("a lock with two versions gives the release's source, or is called stale: %s", async (release, expected) => {
  const tree = { "helmfile.yaml": `${repositories}releases:\n- {name: a, ${release}}\n`, "helmfile.lock": lock };
  expect(await findRequestedSource(tree, "helmfile.yaml")).toMatchObject(expected);
});
