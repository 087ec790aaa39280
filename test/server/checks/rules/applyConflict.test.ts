import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { readMenuIds } from "../../../support/resolutions.ts";

describe("another manager owns a different value", () => {
  test("the HPA is named, with the live value", () =>
    checkDiagnostics(`
//- manifest manager=ci
kind: Deployment
spec:
  replicas: 3
  ^^^^^^^^ error apply-conflict 💡 the HPA sets replicas to 5
//- live age=3h
spec:
  replicas: 5        # @kube-controller-manager=Update/scale
`));

  test("several owners, one finding", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  mode: fast
  ^^^^ error apply-conflict 💡 "a" and "b" set mode to slow
  size: big
//- live
data:
  mode: slow         # @a @b=Update
  size: big          # @a
`));

  test("keyed items are matched by their keys, with defaults", () =>
    checkDiagnostics(`
//- manifest
kind: Service
spec:
  ports:
    - port: 443
      targetPort: 8443
    - port: 80
      targetPort: 9000
      ^^^^^^^^^^ error apply-conflict 💡 "mesh" sets ports[80/TCP].targetPort to 8080
//- live
spec:
  ports:
    - port: 80           # .@mesh=Update
      protocol: TCP
      targetPort: 8080   # @mesh=Update
    - port: 443
      protocol: TCP
      targetPort: 8443   # @mesh=Update
`));

  test("an atomic list is one field", () =>
    checkDiagnostics(`
//- manifest
kind: Pod
spec:
  tolerations:
  ^^^^^^^^^^^ error apply-conflict 💡 "pools" owns tolerations, an atomic list, and the file lacks spot
    - key: gpu
//- live
spec:
  tolerations:         # @pools=Update
    - key: spot
`));

  test("conflicts are reported alongside a validation error, except in lists with type errors", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  minReadySeconds: "5"
  ^^^^^^^^^^^^^^^ error wrong-type 💡
  replicas: 3
  ^^^^^^^^ error apply-conflict 💡 "ops" sets replicas to 5
  template:
    spec:
      tolerations:
        - key: 5
          ^^^ error wrong-type 💡
//- live
spec:
  replicas: 5          # @ops=Update
  template:
    spec:
      tolerations:     # @ops=Update
        - key: "5"
`));

  test("conflicts are reported alongside server-set and missing required fields", () =>
    checkDiagnostics(`
//- manifest manager=ci
kind: Deployment
metadata:
  name: web
  managedFields: []
  ^^^^^^^^^^^^^ error server-set-field 💡
spec:
  replicas: 3
  ^^^^^^^^ error apply-conflict 💡 Remove the line to keep 5
  paused: "no"
  ^^^^^^ error wrong-type
  template:
    spec:
      containers:
        - name: web
          ^^^^^^^^^ error invalid-field containers[web].image is required
//- live
spec:
  replicas: 5                  # @kube-controller-manager=Update/scale
  template:
    spec:
      containers:
        - name: web            # .@ci @ci
          image: registry.example.test/web:1   # @ci
`));

  test("the applier's own Update entry together with another manager", () =>
    checkDiagnostics(`
//- manifest manager=ci
kind: ConfigMap
data:
  mode: fast
  ^^^^ error apply-conflict 💡 older managedFields entry
//- live
data:
  mode: slow         # @ci=Update @a
`));

  test("a differently written equal quantity still conflicts, and the cause is named", () =>
    checkDiagnostics(`
//- manifest
kind: PersistentVolumeClaim
spec:
  resources:
    requests: { storage: 1024Mi }
                ^^^^^^^ error apply-conflict 💡 resources.requests.storage is 1024Mi here and 1Gi in the cluster. Same amount: write 1Gi
//- live
spec:
  resources:
    requests:
      storage: 1Gi   # @ops
`));

  test("an assumed namespace is named with its source", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
metadata: { name: web }
data:
  mode: fast
  ^^^^ error apply-conflict 💡 "a" sets mode to slow
//- live context=prod namespace=assumed
data:
  mode: slow         # @a
`));

  test("a conflict in a Secret is reported", () => {
    const { snapshots } = readFixture(`
//- manifest
kind: Secret
data:
  password: YQ==
//- live
data:
  password: Yg==     # @rotator=Update
`);
    expect(snapshots.flatMap(checkSnapshot)).toHaveLength(1);
  });
});

test.each([
  ["", "error apply-conflict 💡 ops", "warning apply-conflict 💡 unless"],
  ["manager=kustomize-controller force=on", "warning takes-over 💡 ops", "warning takes-over 💡 unless"],
])("placeholders for numbers and quantities hide no findings: %s", (options, finding, warning) =>
  checkDiagnostics(`
//- manifest ${options}
kind: Deployment
spec:
  replicas: \${COUNT}
  ^^^^^^^^ ${warning}
  minReadySeconds: 3
  ^^^^^^^^^^^^^^^ ${finding}
  template:
    spec:
      tolerations:
      ^^^^^^^^^^^ ${warning}
        - {key: spot, tolerationSeconds: <SECONDS>}
      containers:
        - name: app
          ports:
            - containerPort: \${PORT}
          resources:
            limits:
              memory: \${MEMORY}
              ^^^^^^ ${warning}
//- live
spec:
  replicas: 5          # @ops=Update
  minReadySeconds: 9   # @ops=Update
  template:
    spec:
      tolerations:     # @ops=Update
        - {key: spot, tolerationSeconds: 60}
      containers:
        - name: app
          resources:
            limits:
              memory: 1Gi  # @ops=Update
`),
);

describe("text that is not a placeholder", () => {
  test("a value with Kubernetes $(VAR) references conflicts like any other", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: app
          args: ["--ip=$(POD_IP)", "--v=1"]
          ^^^^ error apply-conflict 💡 ops
//- live
spec:
  template:
    spec:
      containers:
        - name: app
          args: ["--v=5"]  # @ops=Update
`));

  test.each(["<p>hello</p> and more", `cd \${HOME} && ls`, "Pod {{ $labels.pod }} is down"])("%s", (text) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  page: "${text}"
  ^^^^ error apply-conflict 💡 ops
//- live
data:
  page: old          # @ops=Update
`),
  );
});

describe("no conflict", () => {
  test.each([
    ["equal values", "data:\n  mode: fast", "", "data:\n  mode: fast   # @a"],
    ["an unowned value", "data:\n  mode: fast", "", "data:\n  mode: slow\n  other: x   # @a"],
    ["the applier's own value", "data:\n  mode: fast", "", "data:\n  mode: slow   # @ci"],
    ["a placeholder whose value it shares", "data:\n  mode: <MODE>", "", "data:\n  mode: slow   # @a @ci"],
    ["left to its owner", "data:\n  other: x", "", "data:\n  mode: slow   # @a"],
  ])("%s", (_, manifest, options, live) =>
    checkDiagnostics(`
//- manifest ${options}
kind: ConfigMap
${manifest}
//- live
${live}
`),
  );

  test("an atomic list that contains a placeholder, and that it shares", () =>
    checkDiagnostics(`
//- manifest
kind: Pod
spec:
  tolerations:
    - key: \${POOL}
//- live
spec:
  tolerations:         # @pools=Update @ci
    - key: spot
`));

  test.each(["absent", "denied", "unreachable", "slow"])("the live object is %s", (state) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  mode: fast
//- live state=${state}
`),
  );

  test("an object saved without managedFields gets only the first-apply note", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
^^^^ information first-apply 💡 Not checked … data.mode (before-first-apply). Force it once
data:
  mode: fast
//- live state=ownersUnknown
data:
  mode: slow
`));

  test("unreadable managedFields fail the apply before conflict detection", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
^^^^ error unreadable-owners
data:
  mode: fast
//- live records=unreadable
data:
  mode: slow         # @a=Update
`));

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data: {
  mode: fast
//- live
data:
  mode: slow   # @a
`));
});

test("an object without managedFields conflicts with before-first-apply", () =>
  checkDiagnostics(`
//- manifest
kind: ConfigMap
^^^^ hint first-apply Apply will fail where it changes a value: the object has no managedFields yet. Force this apply, then merge the managedFields entry that it leaves
data:
  mode: fast
  ^^^^ error apply-conflict 💡 no field manager is recorded for mode, whose live value is slow … To overwrite it, apply once with --force-conflicts
//- live
data:
  mode: slow
`));

describe("without a schema", () => {
  test("a scalar in plain maps is reported, with the missing schema as a caveat", () => {
    const fixture = `
//- manifest
apiVersion: example.dev/v1
kind: Widget
spec:
  size: 3
  ^^^^ error apply-conflict 💡 "tuner" sets size to 5
//- live
spec:
  size: 5            # @tuner=Update
`;
    checkDiagnostics(fixture);
    const [finding] = readFixture(fixture).snapshots.flatMap(checkSnapshot);
    expect(finding?.certainty).toEqual({
      kind: "serverDecides",
      reason: "no schema is known for example.dev/v1 Widget",
    });
  });

  test.each([
    ["a list", "spec:\n  steps: [a]", "spec:\n  steps: [b]   # @tuner=Update"],
    ["a list's container alone", "spec:\n  steps: [a]", "spec:\n  steps:   # .@tuner=Update\n    - b"],
    ["status", "status:\n  phase: a", "status:\n  phase: b   # @tuner=Update"],
    ["a map in place of a value", "spec:\n  size: {a: 1}", "spec:\n  size: 5   # @tuner=Update"],
  ])("no diagnostic from a guess: %s", (_, manifest, live) =>
    checkDiagnostics(`
//- manifest
apiVersion: example.dev/v1
kind: Widget
${manifest}
//- live
${live}
`),
  );

  test("the cluster's schema enables conflicts inside lists", () =>
    checkDiagnostics(`
//- manifest
apiVersion: example.dev/v1
kind: Widget
spec:
  servers:
    - name: a
      port: 2
      ^^^^ error apply-conflict 💡 "tuner" sets servers[a].port to 1
//- live
spec:
  servers:
    - name: a
      port: 1        # @tuner=Update
//- schema
types:
- name: root
  map:
    fields:
    - {name: apiVersion, type: {scalar: string}}
    - {name: kind, type: {scalar: string}}
    - {name: metadata, type: {namedType: any}}
    - name: spec
      type:
        map:
          fields:
          - name: servers
            type:
              list:
                elementRelationship: associative
                keys: [name]
                elementType: {map: {fields: [{name: name, type: {scalar: string}}, {name: port, type: {scalar: numeric}}]}}
- name: any
  scalar: untyped
  list: {elementType: {namedType: any}, elementRelationship: atomic}
  map: {elementType: {namedType: any}}
`));
});

test("an owner at another API version leaves the field undecided, without a diagnostic", () =>
  checkDiagnostics(`
//- manifest
apiVersion: example.dev/v2
kind: Widget
spec:
  size: 3
//- live
spec:
  size: 5            # @tuner=Update@example.dev/v1
`));

test("a stale live object gives no diagnostic", () =>
  checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  a: new
//- live state=stale context=prod
data:
  a: old   # @other
`));

test("a configured alias replaces the manager's name", () => {
  const [given] = readFixture(
    "\n//- manifest\nkind: ConfigMap\ndata:\n  a: new\n//- live\ndata:\n  a: old   # @curl=Update\n",
  ).snapshots;
  const [finding] =
    given === undefined ? [] : checkSnapshot({ ...given, names: { aliases: { "cu*": "the desktop client" }, us: [] } });
  expect(finding?.message).toContain("the desktop client changed");
});

describe("advice when only one remedy exists", () => {
  const changed = (owner: string, manager: string, other = ""): string => `
//- manifest manager=${manager}
kind: ConfigMap
data:
  mode: fast
  size: big
//- live
data:
  mode: slow   # @${owner}
  size: big    # @${owner}${other}
`;
  const said = (fixture: string): string =>
    readFixture(fixture).snapshots.flatMap((one) => checkSnapshot(one))[0]?.message ?? "";

  test("a backup tool's field: force in the deployer's syntax, and no advice to leave it", async () => {
    const restored = changed("gkebackup=Update", "pulumi-kubernetes-1a2b");
    expect(said(restored)).toContain('a restore by "gkebackup" set mode');
    expect(said(restored)).toContain('pulumi.com/patchForce: "true"');
    expect(said(restored)).not.toContain("leave it");
    expect((await readMenuIds(restored.replace("mode: fast", "mode: f$0ast"))).slice(-2)).toEqual([
      "leave",
      "keep-mine",
    ]);
  });

  test("a deployer that applied the whole object under another name: apply under that name", () => {
    expect(said(changed("helm", "embedded"))).toContain("apply it as helm");
    expect(said(changed("helm", "embedded", " @embedded"))).not.toContain("apply it as");
    expect(said(changed("ops", "embedded"))).not.toContain("apply it as");
  });

  test("a rendered object is not told to take another deployer's name", () => {
    const { snapshots } = readFixture(changed("Terraform", "embedded"));
    const [finding] = snapshots.flatMap((snapshot) => checkSnapshot({ ...snapshot, rendered: "alone" }));
    expect(finding?.code).toBe("apply-conflict");
    expect(finding?.message).not.toContain("apply it as");
  });
});
