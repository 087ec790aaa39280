import { describe, expect, test } from "vitest";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { predictMigration } from "../../../../shared/ownership/consequences/migration.ts";
import { readFixture } from "../../../support/fixture.ts";

/** The migration's effect on the fixture's object, with the owners of conflicting fields. */
function previewMigration(source: string): unknown {
  const [snapshot] = readFixture(source).snapshots;
  const move = snapshot && predictMigration(snapshot);
  if (move === undefined || "problem" in move) return move;
  return {
    conflicts: move.conflicts.map(({ path, managers }) =>
      [printPath(path), ...managers.map(({ manager }) => manager)].join(" "),
    ),
    taken: move.migratedEntries.map(({ manager }) => manager),
    removed: move.removedFields.map(({ path }) => printPath(path)),
    changed: move.changedPaths.map(printPath),
    records: move.after.managedFields.map(({ manager, operation }) => `${manager} ${operation}`),
  };
}

const printLastApplied = (kind: string, content: string, owner = "kubectl-client-side-apply"): string =>
  `kind: ${kind}\nmetadata:\n  name: web\n  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"${kind}",${content}}'} # @${owner}=Update\n`;

describe("a changed value, a removed one, and one of kubectl edit", () => {
  const live = `//- live
${printLastApplied("ConfigMap", '"data":{"a":"1","gone":"x"}')}data:
  a: "1"     # @kubectl-client-side-apply=Update
  gone: "x"  # @kubectl-client-side-apply=Update
  more: "y"  # @kubectl-edit=Update
`;
  const removed = [".data.gone"];
  const changed = [".data.a"];
  const taken = ["kubectl-client-side-apply"];
  test.each<[string, string, object]>([
    [
      "kubectl keeps the annotation, and may change what it covers",
      "kubectl-client-side-apply with=client-side",
      {
        conflicts: [],
        taken,
        removed,
        changed,
        records: ["kubectl Apply", "kubectl-last-applied Apply", "kubectl-edit Update"],
      },
    ],
    [
      "kubectl under another name conflicts with its old entry",
      "ci",
      {
        conflicts: [".data.a kubectl-client-side-apply"],
        taken,
        removed,
        changed,
        records: ["ci Apply", "kubectl-edit Update"],
      },
    ],
    [
      "Argo CD takes over the entry first",
      "argocd-controller with=client-side",
      { conflicts: [], taken, removed, changed, records: ["argocd-controller Apply", "kubectl-edit Update"] },
    ],
    [
      "Flux takes all that kubectl wrote",
      "kustomize-controller force=on",
      {
        conflicts: [],
        taken: [...taken, "kubectl-edit"],
        removed: [...removed, ".data.more"],
        changed,
        records: ["kustomize-controller Apply"],
      },
    ],
    [
      "other tools are unknown",
      "Terraform",
      { problem: "how Terraform treats older managedFields entries is not known" },
    ],
  ])("%s", (_, manager, expected) => {
    expect(
      previewMigration(`//- manifest manager=${manager}\nmetadata: {name: web}\ndata:\n  a: "2"\n${live}`),
    ).toEqual(expected);
  });
});

test("defaults from a client-side apply are defaulted again, and the autoscaler's value stays", () => {
  const live = (replicas: string): string => `//- live
${printLastApplied("Deployment", '"spec":{}').replace('"v1"', '"apps/v1"')}spec:
  ${replicas}
  revisionHistoryLimit: 10         # @kubectl-client-side-apply=Update
  selector: {matchLabels: {a: b}}  # @kubectl-client-side-apply=Update
  template:                        # @kubectl-client-side-apply=Update
    metadata: {labels: {a: b}}
    spec:
      terminationGracePeriodSeconds: 30
      containers: [{name: web, image: "a:1", imagePullPolicy: IfNotPresent}]
`;
  const manifest = `//- manifest manager=kubectl
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec: {containers: [{name: web, image: "a:1"}]}
`;
  expect(previewMigration(manifest + live("replicas: 5   # @kubectl-client-side-apply=Update"))).toMatchObject({
    removed: [".spec.replicas"],
    changed: [],
  });
  expect(previewMigration(manifest + live("replicas: 5   # @kube-controller-manager=Update/scale"))).toMatchObject({
    removed: [],
    changed: [],
  });
});

test("Helm 4 takes over Helm 3's entry, with its tracking metadata, before it applies", () => {
  expect(
    previewMigration(`//- manifest manager=helm with=helm3
metadata: {name: web}
data: {a: "1"}
//- live
metadata:
  name: web
  annotations: {meta.helm.sh/release-name: web} # @helm=Update
  labels: {app.kubernetes.io/managed-by: Helm}  # @helm=Update
data:
  a: "2"      # @kubectl-edit=Update
  gone: "1"   # @helm=Update
`),
  ).toEqual({
    conflicts: [".data.a kubectl-edit"],
    taken: ["helm"],
    removed: [".data.gone"],
    changed: [".data.a"],
    records: ["helm Apply"],
  });
});

test("values that the server always sets are not reported as lost", () => {
  const set = "# @kubectl-client-side-apply=Update";
  const text = `'{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"web"}}'`;
  const live = `kind: Namespace
metadata:
  name: web
  annotations: {kubectl.kubernetes.io/last-applied-configuration: ${text}} ${set}
  labels: {kubernetes.io/metadata.name: web} ${set}
`;
  const manifest = "//- manifest manager=ci\nkind: Namespace\nmetadata: {name: web}\n";
  expect(previewMigration(`${manifest}//- live\n${live}`)).toMatchObject({ removed: [], changed: [] });
});

test("a field that cannot be removed makes every later apply fail", () => {
  const set = "# @kubectl-client-side-apply=Update";
  const spec = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";
  const live = printLastApplied("PersistentVolumeClaim", '"spec":{"volumeName":"a"}');
  const manifest = `//- manifest manager=kubectl\nkind: PersistentVolumeClaim\nmetadata: {name: web}\nspec: {${spec}}\n`;
  expect(
    previewMigration(`${manifest}//- live\n${live}spec: {${spec}, volumeMode: Filesystem, volumeName: a} ${set}\n`),
  ).toEqual({
    problem: "every later apply will fail: volumeName can't change",
    isRefused: true,
  });
});

describe("no migration", () => {
  const manifest = (manager: string): string =>
    `//- manifest manager=${manager}\nmetadata: {name: web}\ndata: {a: "1"}\n`;
  test("an object never applied client-side", () =>
    expect(
      previewMigration(`${manifest("ci")}//- live\ndata:\n  a: "1"  # @ci\n  b: "1" # @kubectl-edit=Update\n`),
    ).toBeUndefined());
  test("an object defined twice", () =>
    expect(
      previewMigration(
        `${manifest("ci")}//- live\n${printLastApplied("ConfigMap", '"data":{}')}//- before\ndata: {}\n`,
      ),
    ).toEqual({
      problem: "the manifests name it more than once",
    }));
  test("a kind without a schema", () =>
    expect(
      previewMigration(
        `${manifest("ci")}//- live\n${printLastApplied("ConfigMap", '"data":{}')}`.replaceAll(
          "metadata:",
          "apiVersion: a/v1\nmetadata:",
        ),
      ),
    ).toEqual({
      problem: "no schema is known for a/v1 ConfigMap",
    }));
});

test("without a configured applier, kubectl is assumed for what it applied", () => {
  const set = "# @kubectl-client-side-apply=Update";
  const live = `//- live\n${printLastApplied("ConfigMap", '"data":{"a":"1","b":"1"}')}data:\n  a: "1" ${set}\n  b: "1" ${set}\n`;
  expect(previewMigration(`//- manifest manager=auto\nmetadata: {name: web}\ndata: {a: "1"}\n${live}`)).toMatchObject({
    removed: [".data.b"],
    records: ["kubectl Apply", "kubectl-last-applied Apply"],
  });
});

test("a field manager named like a property of Object keeps its name", () => {
  const live = `${printLastApplied("ConfigMap", '"data":{"a":"1"}', "constructor")}data:\n  a: "1"  # @constructor=Update\n`;
  const manifest = 'kind: ConfigMap\nmetadata:\n  name: web\ndata:\n  a: "1"\n';
  expect(
    previewMigration(`//- manifest  manager=constructor with=client-side\n${manifest}//- live\n${live}`),
  ).toMatchObject({
    records: expect.arrayContaining(["constructor Apply"]),
  });
});
