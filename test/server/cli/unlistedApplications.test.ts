/** An ApplicationSet whose Applications cannot be listed, in a cluster and in saved files. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { printSavedCluster } from "../../../server/cli/saved/format.ts";
import { createClusterResponseRecorder } from "../../../server/cli/saved/record.ts";
import type { Cluster, ObjectList } from "../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const apiVersion = "argoproj.io/v1alpha1";
const toValue = (object: object): Value => parseJson(JSON.stringify(object)).value;
const createSet = (spec: object = {}, metadata: object = {}) => ({
  apiVersion,
  kind: "ApplicationSet",
  metadata: { name: "set", namespace: "team", ...metadata },
  spec: { generators: [{ list: { elements: [] } }], template: { metadata: { name: "{{name}}" }, spec: {} }, ...spec },
});
const managedFields = [{ manager: "ci", operation: "Apply", apiVersion, fieldsType: "FieldsV1", fieldsV1: {} }];
const liveSet = createSet({}, { managedFields });
const application = toValue({
  apiVersion,
  kind: "Application",
  metadata: { name: "web", namespace: "team", ownerReferences: [{ kind: "ApplicationSet", name: "set" }] },
});
const denial: ObjectList = { problem: "forbidden", isDenied: true };
const inputs = "-f set.yaml --field-manager ci";

function createClient(list: ObjectList, isSetLive = true): Cluster {
  const objects: Readonly<Record<string, Value>> = isSetLive ? { set: toValue(liveSet), web: application } : {};
  const { cluster } = liveCluster(
    ({ name }) => objects[name],
    () => undefined,
    0,
  );
  return { ...cluster, listObjects: async (_target, _resource, namespace) => (namespace === "team" ? list : denial) };
}

async function check(source: Cluster | string, set: object = createSet()) {
  const isSaved = typeof source === "string";
  const { root: cwd } = folderWith({ "set.yaml": JSON.stringify(set), ...(isSaved && { "live.txt": source }) });
  const { stdout } = await cli(`check ${inputs} -o json${isSaved ? " --live live.txt" : ""}`, {
    cwd,
    ...(!isSaved && { client: source }),
  });
  const { units }: JsonReport = JSON.parse(stdout);
  return {
    deleted: units.flatMap(({ objects }) =>
      objects.flatMap(({ action, object }) => (action === "delete" ? object.name : [])),
    ),
    gaps: units.flatMap(({ notChecked }) => notChecked.map(({ reason, nextStep }) => `${reason}. ${nextStep}`)),
  };
}

async function save(client: Cluster): Promise<string> {
  return (await cli(`save ${inputs}`, { cwd: folderWith({ "set.yaml": JSON.stringify(createSet()) }).root, client }))
    .stdout;
}

const deniedGap =
  "deletions were not checked: the Applications of ApplicationSet set could not be listed: forbidden. Check that kubectl can list applications in team";

test.each<[string, ObjectList, string[], string[]]>([
  ["a list", { objects: [application] }, ["web"], []],
  ["an empty list", { objects: [] }, [], []],
  ["a failure", denial, [], [deniedGap]],
])("%s means the same in the cluster and after save", async (_, list, deleted, gaps) => {
  expect(await check(createClient(list))).toEqual({ deleted, gaps });
  expect(await check(await save(createClient(list)))).toEqual({ deleted, gaps });
});

test.each<[string, ObjectList]>([
  ["not-permitted", denial],
  ["unreachable", { problem: "connection refused" }],
])("a list that fails has the cause %s", async (cause, list) => {
  const { root: cwd } = folderWith({ "set.yaml": JSON.stringify(createSet()) });
  const { units }: JsonReport = JSON.parse(
    (await cli(`check ${inputs} -o json`, { cwd, client: createClient(list) })).stdout,
  );
  expect(units.flatMap(({ notChecked }) => notChecked)).toMatchObject([{ cause }]);
});

test("a set that is new, or may not delete, needs no list", async () => {
  expect((await check(createClient(denial, false))).gaps).toEqual([]);
  expect(
    (await check(createClient(denial), createSet({ syncPolicy: { applicationsSync: "create-update" } }))).gaps,
  ).toEqual([]);
});

test("a set that was saved by hand without its Applications is a gap", async () => {
  expect((await check(`# saved\n${JSON.stringify(liveSet)}`)).gaps).toEqual([
    expect.stringContaining("none of the Applications"),
  ]);
});

test.each([
  [[application], { deleted: ["web"], gaps: [] }],
  [[], { deleted: [], gaps: [expect.stringContaining("run save again")] }],
])("a saved file with one list for all namespaces and no failures opens: %#", async (applications, expected) => {
  const { saved, wrap } = createClusterResponseRecorder(undefined);
  await cli(`check ${inputs}`, {
    cwd: folderWith({ "set.yaml": JSON.stringify(createSet()) }).root,
    client: wrap(createClient({ objects: [application] })),
  });
  const { listFailures: _, ...olderAnswers } = saved;
  expect(
    await check(printSavedCluster({ ...olderAnswers, lists: new Map([[`${apiVersion} Application`, applications]]) })),
  ).toEqual(expected);
});
