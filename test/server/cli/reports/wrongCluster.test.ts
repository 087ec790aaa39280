import { expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import { applied, type ClusterContent, claim, clusterWith, toYaml } from "../../../support/environments.ts";
import { folderWith } from "../../../support/folder.ts";

const teams = ["a", "b", "c", "d", "e", "f"];
const widget = (namespace: string) => ({
  apiVersion: "example.org/v1",
  kind: "Widget",
  metadata: { name: "web", namespace },
});
const files = Object.fromEntries(
  teams.map((team) => [`${team}/all.yaml`, toYaml(claim("fast", "data", team), widget(team))]),
);

async function check(flags: string, content: ClusterContent) {
  const { root } = folderWith({ ".git/HEAD": "", ...files });
  const { code, stdout, stderr } = await cli(`check ${flags}`, { cwd: root, client: clusterWith(content) });
  return { code, stdout, output: stderr + stdout };
}

const empty = { missingNamespaces: teams, missingKinds: ["Widget"] };

test("where almost nothing exists, the report says so once, and still fails", async () => {
  const { code, output } = await check("-R -f .", empty);
  expect(output.match(/^! This may be the wrong cluster: context test has none of these 12 objects/gm)).toHaveLength(1);
  expect(output).toMatch(/will fail: 12 errors\.\n$/);
  expect(code).toBe(1);
  expect(JSON.parse((await check("-R -f . -o json", empty)).stdout).findings).toHaveLength(12);
  expect((await check("-R -f . -o markdown", empty)).stdout.match(/may be the wrong cluster/g)).toHaveLength(1);
});

test("on the right cluster, a missing CRD is one finding with a count", async () => {
  const { output } = await check("-R -f .", {
    missingKinds: ["Widget"],
    objects: teams.map((team) => applied(claim("fast", "data", team))),
  });
  expect(output).not.toContain("wrong cluster");
  expect(output.match(/has no kind Widget/g)).toHaveLength(1);
  expect(output).toContain("Also at b/all.yaml:7, c/all.yaml:7, d/all.yaml:7, e/all.yaml:7 and f/all.yaml:7");
});
