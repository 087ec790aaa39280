/** What a retirement announces, what it withholds, and which writes its patch survives. */
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { simulateCommand } from "../../../../server/checks/rules/commands/simulateCommand.ts";
import { planRetirement, type Retirement } from "../../../../server/checks/rules/retirement/planRetirement.ts";
import { describeRetirement } from "../../../../server/checks/rules/retirement/retirementText.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { fromPlainJson, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../support/fixture.ts";

function readSnapshot(source: string): Snapshot {
  const [snapshot] = readFixture(source).snapshots;
  if (snapshot === undefined) throw new Error("the fixture has no object");
  return snapshot;
}

function listEntries({ live }: Snapshot): Retirement["entries"] {
  return live.state === "live" ? live.live.managedFields : [];
}

function retireHelm(snapshot: Snapshot): Retirement {
  return planRetirement(
    snapshot,
    listEntries(snapshot).filter(({ manager }) => manager === "helm"),
  );
}

function preview(source: string): readonly string[] {
  const snapshot = readSnapshot(source);
  return describeRetirement(snapshot, retireHelm(snapshot));
}

function patch(snapshot: Snapshot | undefined, operations: readonly Value[] = []): Snapshot | undefined {
  return snapshot && simulateCommand(snapshot, { kind: "jsonPatch", operations });
}

function add(snapshot: Snapshot | undefined, path: string, value: unknown): Snapshot {
  const patched = patch(snapshot, [fromPlainJson({ op: "add", path, value })]);
  if (patched === undefined) throw new Error(`nothing can be added at ${path}`);
  return patched;
}

const deployment = (options: string, podFields = ""): string => `
//- manifest ${options}
kind: Deployment
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: web:2
//- live context=prod
metadata: {name: web, namespace: shop, uid: "1", generation: 4}
spec:
  selector:                    # @helm=Update
    matchLabels: {app: web}
  template:
    metadata:
      labels:
        app: web               # @helm=Update
        chart: web-1           # @helm=Update
    spec:${podFields}
      containers:
        - name: web            # .@helm=Update @helm=Update
          image: web:1         # @helm=Update
`;

const account = `
      serviceAccountName: web  # @helm=Update
      serviceAccount: web      # @helm=Update`;

describe("the preview", () => {
  test("lists what the next apply overwrites and deletes, gravest first", () =>
    expect(
      preview(deployment("manager=ci", account)).filter((sentence) => /deletes|restarts|changes/.test(sentence)),
    ).toEqual([
      'The next apply then deletes serviceAccountName ("web")',
      "The next apply then restarts the pods",
      expect.stringContaining("deletes the template's labels.chart"),
      expect.stringMatching(/changes .*image from "web:1" to "web:2"/),
    ]));

  test("says that a removal restarts the pods at once", () =>
    expect(preview(deployment("manager=kubectl-client-side-apply with=client-side"))).toContain(
      "The command restarts the pods",
    ));
});

test("a service account is a leftover, and is removed together with its deprecated alias", () => {
  const snapshot = readSnapshot(deployment("manager=kubectl-client-side-apply with=client-side", account));
  const leftovers = checkSnapshot(snapshot).flatMap(({ code, fields = [] }) => (code === "left-behind" ? fields : []));
  expect(leftovers.map((path) => printPath(path)).filter((path) => path.includes("Account"))).toEqual([
    ".spec.template.spec.serviceAccountName",
  ]);
  expect(retireHelm(snapshot).step?.immediate[0]).toMatchObject({
    category: "permissions",
    change: { before: "web", after: undefined },
  });
});

test("an account that was set only under the deprecated name is a leftover too", () => {
  const deprecatedAccount = "\n      serviceAccountName: web\n      serviceAccount: web      # @helm=Update";
  const text = deployment("manager=ci", deprecatedAccount);
  const leftovers = checkSnapshot(readSnapshot(text)).flatMap(({ code, fields = [] }) =>
    code === "left-behind" ? fields : [],
  );
  expect(leftovers.map((path) => printPath(path))).toContain(".spec.template.spec.serviceAccount");
  expect(preview(text).filter((sentence) => sentence.includes("Account"))).toEqual([
    'The next apply then deletes serviceAccountName ("web")',
  ]);
});

describe("a field stays with the old entry if taking it would", () => {
  test("overwrite a Secret's value", () =>
    expect(
      preview(`
//- manifest manager=ci
kind: Secret
data: {user: YXBw, password: Y2hhbmdlbWU=}
//- live context=prod
metadata: {name: web, namespace: shop}
data:
  user: YXBw              # @helm
  password: Z2VuZXJhdGVk  # @helm
`).slice(-2),
    ).toEqual([
      expect.stringMatching(/^data\.password stays with "helm": taking it would overwrite a Secret's value/),
      expect.stringMatching(/^The next apply still conflicts on data\.password/),
    ]));

  test("write a credential into the undo file, and the other leftovers still go", () => {
    const snapshot = readSnapshot(`
//- manifest manager=kubectl-client-side-apply with=client-side
kind: ConfigMap
data: {level: info}
//- live context=prod
metadata: {name: web, namespace: shop}
data:
  level: info                 # @helm=Update
  debug: "on"                 # @helm=Update
  password: Zk3mQ9vXr2LpT7wY  # @helm=Update
`);
    const retirement = retireHelm(snapshot);
    const { removed = [], operations = [], undoOperations = [] } = retirement.step ?? {};
    expect(removed.map(({ path }) => printPath(path))).toEqual([".data.debug"]);
    expect(printJson([...operations, ...undoOperations])).not.toContain("Zk3m");
    expect(describeRetirement(snapshot, retirement)).toContain(
      'data.password stays with "helm": taking it would write a possible credential into the undo file',
    );
  });

  test("delete a claim", () =>
    expect(
      preview(`
//- manifest manager=ci
kind: StatefulSet
spec:
  replicas: 2
  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
  volumeClaimTemplates: [{metadata: {name: data}}]
//- live context=prod
metadata: {name: web, namespace: shop}
spec:
  replicas: 2             # @helm
  ordinals:
    start: 1              # @helm
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Delete    # @helm
  volumeClaimTemplates: [{metadata: {name: data}}]  # @helm
`),
    ).toContain(
      'ordinals stays with "helm": taking it would destroy data, since the apply then deletes the PVCs of 1 pod',
    ));

  test("be refused as immutable, under a client-side deployer too", () =>
    expect(
      preview(`
//- manifest manager=kubectl-client-side-apply with=client-side
kind: PersistentVolumeClaim
spec:
  accessModes: [ReadWriteOnce]
//- live context=prod
metadata: {name: web, namespace: shop}
spec:
  accessModes: [ReadWriteOnce]  # @helm
  storageClassName: fast        # @helm
`),
    ).toEqual(['storageClassName stays with "helm": taking it would be refused by the API server']));
});

describe("the patch and its undo", () => {
  const snapshot = readSnapshot(deployment("manager=ci"));
  const { step } = retireHelm(snapshot);
  const statusEntry = {
    manager: "operator",
    operation: "Apply",
    apiVersion: "apps/v1",
    subresource: "status",
    fieldsType: "FieldsV1",
  };
  const applyStatus = (state: Snapshot | undefined): Snapshot =>
    add(state, "/metadata/managedFields/-", { ...statusEntry, fieldsV1: { "f:status": { "f:replicas": {} } } });
  const listManagers = (state: Snapshot | undefined): readonly string[] =>
    (state ? listEntries(state) : []).map(({ manager }) => manager);

  test("survive a status write that moves the entries", () => {
    expect(listManagers(patch(applyStatus(snapshot), step?.operations))).toEqual(["ci", "operator"]);
    expect(listManagers(patch(applyStatus(step?.after), step?.undoOperations))).toEqual(["operator", "helm"]);
  });

  test.each([
    ["/metadata/generation", 5],
    ["/metadata/labels", { tier: "front" }],
    ["/metadata/uid", "2"],
  ])("are refused after a change of %s", (path, value) =>
    expect(patch(add(snapshot, path, value), step?.operations)).toBeUndefined(),
  );

  test("do not overwrite a value that was set after a removal", () => {
    const removal = retireHelm(readSnapshot(deployment("manager=kubectl-client-side-apply with=client-side"))).step;
    const restored = patch(removal?.after, removal?.undoOperations);
    expect(
      valueAt(restored && getUpToDateLiveObject(restored.live), "spec", "template", "metadata", "labels", "chart"),
    ).toBe("web-1");
    expect(
      patch(add(removal?.after, "/spec/template/metadata/labels/chart", "web-2"), removal?.undoOperations),
    ).toBeUndefined();
  });
});

describe("a merge key that was changed in the cluster", () => {
  const service = (fileName: string, liveName: string): string => `
//- manifest manager=ci
kind: Service
spec:
  selector: {app: web}
  ports:
    - {port: 80${fileName}}
//- live context=prod
metadata: {name: web, namespace: shop}
spec:
  selector: {app: web}   # @ci
  ports:
    - port: 8080         # .@kubectl-edit=Update @kubectl-edit=Update
      protocol: TCP      # @kubectl-edit=Update${liveName}
`;
  const named = service(", name: http", "\n      name: http         # @kubectl-edit=Update");

  test.each([named, service("", "")])("gets one finding, whose command ends it", (source) => {
    const snapshot = readSnapshot(source);
    const findings = checkSnapshot(snapshot);
    expect(findings).toMatchObject([
      { code: "invalid-field", detail: expect.stringMatching(/^the number of .*\(live 8080, file 80\)/) },
    ]);
    const effect = findings[0]?.command?.effect;
    const after = effect?.kind === "jsonPatch" ? patch(snapshot, effect.operations) : undefined;
    expect(after && checkSnapshot(after)).toMatchObject([{ severity: "hint", managers: [] }]);
  });

  test("is not assumed of a port with another name", () => {
    const findings = checkSnapshot(
      readSnapshot(service(", name: http", "\n      name: admin  # @kubectl-edit=Update")),
    );
    expect(findings).toMatchObject([
      { code: "edited-by-hand", detail: expect.stringContaining("added in the cluster") },
    ]);
    // The server refuses a Service without ports.
    expect(findings[0]?.command).toBeUndefined();
  });
});

test("a DaemonSet's generation, which the server counts up, is not among the removed fields", () => {
  const source = deployment("manager=kubectl-client-side-apply with=client-side")
    .replace("Deployment", "DaemonSet")
    .replace("generation: 4", 'annotations: {deprecated.daemonset.template.generation: "4"}');
  const removed = retireHelm(readSnapshot(source)).step?.removed.map(({ path }) => printPath(path));
  expect(removed).toEqual([".spec.template.metadata.labels.chart"]);
});
