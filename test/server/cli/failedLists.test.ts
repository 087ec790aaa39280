/** A list that the cluster does not answer is a gap, and not an empty list. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { ObjectList } from "../../../server/io/cluster/ports.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const outage: ObjectList = { problem: "the server answered HTTP 500", isUnanswered: true };
const denial: ObjectList = { problem: "forbidden", isDenied: true };

async function listGaps(files: Readonly<Record<string, string>>, plural: string, list: ObjectList) {
  const { stdout } = await cli("check -f web.yaml -o json", {
    cwd: folderWith(files).root,
    client: {
      ...createFakeCluster().cluster,
      listObjects: async (_target, resource) => (resource.plural === plural ? list : { objects: [] }),
    },
  });
  const { units }: JsonReport = JSON.parse(stdout);
  return units.flatMap(({ notChecked }) => notChecked.map(({ cause, reason }) => `${cause}: ${reason}`));
}

test("the Services that may hold a node port", async () => {
  const files = {
    "web.yaml":
      "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}\n",
  };
  expect(await listGaps(files, "services", outage)).toEqual([
    "unreachable: it may collide with another Service, and services could not be listed: the server answered HTTP 500",
  ]);
  expect(await listGaps(files, "services", denial)).toEqual([]);
});

test("the Applications that may deploy a file", async () => {
  const files = {
    ".git/HEAD": "ref: refs/heads/main\n",
    ".git/config": '[remote "origin"]\n\turl = https://git.example.com/shop.git\n',
    "web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n",
  };
  expect(await listGaps(files, "applications", outage)).toEqual([
    "unreachable: an Application of the cluster may deploy it, and applications could not be listed: the server answered HTTP 500",
  ]);
  expect(await listGaps(files, "applications", denial)).toEqual([]);
});
