import { expect, test } from "vitest";
import { listPlainRows, toChangedObject } from "../../../../server/checks/printers/public.ts";
import { listConsequences } from "../../../../server/checks/rules/consequences/consequences.ts";
import { readFixture } from "../../../support/fixture.ts";

/** The consequences of turning the live text into the manifest's, taken as a whole object. */
function compare(kind: string, before: string, after: string) {
  const [snapshot] = readFixture(`//- manifest\nkind: ${kind}\n${after}\n//- live\n${before}\n`).snapshots;
  if (snapshot === undefined) throw new Error("the fixture has no object");
  return listConsequences(snapshot, snapshot.object.value);
}

const describeAll = (kind: string, before: string, after: string) =>
  compare(kind, before, after).map(({ category, text }) => `${category}: ${text}`);

test("every difference is listed, gravest first", () => {
  const before = `spec:
  replicas: 3
  minReadySeconds: 5
  template:
    metadata: {labels: {app: web, helm.sh/chart: web-1}}
    spec: {serviceAccountName: web, hostname: a}`;
  const after = "spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {hostname: a}}}";
  expect(describeAll("Deployment", before, after)).toEqual([
    'permissions: deletes serviceAccountName ("web")',
    "traffic: changes replicas from 3 to 2",
    "restart: restarts the pods",
    "value: deletes minReadySeconds (5)",
    'value: deletes the template\'s labels.helm.sh/chart ("web-1")',
  ]);
});

test("an atomic list is told value by value", () => {
  const toSpec = (tolerations: string) => `spec: {tolerations: ${tolerations}}`;
  expect(
    describeAll("Pod", toSpec("[{key: a, value: x}, {key: b}]"), toSpec("[{key: a, value: z}, {key: c}]")),
  ).toEqual(['value: changes tolerations: removes b; a.value from "x" to "z"; adds c']);
});

test("a keyed list that only changes its order is a difference, and restarts the pods", () => {
  const toSpec = (env: string) => `spec: {template: {spec: {containers: [{name: app, env: ${env}}]}}}`;
  expect(describeAll("Deployment", toSpec("[{name: A}, {name: B}]"), toSpec("[{name: B}, {name: A}]"))).toEqual([
    "restart: restarts the pods",
    "value: reorders containers[app].env",
  ]);
});

test("another spelling of a quantity is no difference", () => {
  const toSpec = (memory: string) => `spec: {containers: [{name: app, resources: {limits: {memory: ${memory}}}}]}`;
  expect(compare("Pod", toSpec("1Gi"), toSpec("1024Mi"))).toEqual([]);
});

test.each([
  ["fewer replicas", "replicas: 3", "replicas: 1", "deletes the PVCs of 2 pods"],
  ["another first ordinal", "replicas: 2, ordinals: {start: 1}", "replicas: 2", "deletes the PVCs of 1 pod"],
])("%s delete a StatefulSet's claims", (_, before, after, text) => {
  const toSpec = (fields: string) =>
    `spec: {${fields}, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, volumeClaimTemplates: [{metadata: {name: data}}]}`;
  expect(compare("StatefulSet", toSpec(before), toSpec(after))[0]).toMatchObject({
    category: "data",
    text,
    isDestructive: true,
  });
});

test("a Service that becomes a NodePort gets a port that nobody can name beforehand", () => {
  const consequences = describeAll(
    "Service",
    "spec: {type: ClusterIP, ports: [{port: 80}]}",
    "spec: {type: NodePort, ports: [{port: 80}]}",
  );
  expect(consequences).toContainEqual(expect.stringMatching(/^traffic: allocates .*nodePort$/));
});

test("a Secret's changed key is destructive", () => {
  const [consequence] = compare("Secret", "data: {password: b2xk}", "data: {password: bmV3}");
  expect(consequence).toMatchObject({ isDestructive: true, category: "data" });
});

test("what holds for many objects is said once", () => {
  const consequences = compare(
    "ConfigMap",
    "metadata:\n  annotations: {meta.helm.sh/release-name: shop}\ndata: {a: x}",
    "data: {a: z}",
  );
  const objects = Array.from({ length: 15 }, (_, index) =>
    toChangedObject({ kind: "ConfigMap", namespace: undefined, name: `c${index}` }, consequences),
  );
  const heading = `ConfigMap ${objects.map(({ name }) => name).join(", ")}`;
  expect(listPlainRows(objects)).toEqual([
    { heading, lines: ["~ a: x → z", "- annotations.meta.helm.sh/release-name: shop"] },
  ]);
});

test("a DaemonSet's generation counts the change of a command and that of the apply", () => {
  const metadata = 'metadata:\n  annotations: {deprecated.daemonset.template.generation: "1"}';
  const readVersion = (hostname: string) => {
    const text = `kind: DaemonSet\n${metadata}\nspec: {template: {spec: {hostname: ${hostname}}}}\n`;
    const [snapshot] = readFixture(`//- manifest\n${text}//- live\n${text}`).snapshots;
    if (snapshot === undefined) throw new Error("the fixture has no object");
    return snapshot;
  };
  const consequences = listConsequences(readVersion("a"), readVersion("c").object.value, readVersion("b").object.value);
  expect(consequences.map(({ change }) => change)).toContainEqual({ before: "1", after: "3" });
});
