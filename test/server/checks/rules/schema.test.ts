/**
 * What the API server refuses by the kind's schema, whatever the owners say: unknown fields, wrong types, items that
 * cannot be told apart.
 */
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { checkDiagnostics, checkFix, checkFixAll, fixIds } from "../../../support/check.ts";
import { expectLinearGrowth } from "../../../support/cpuTime.ts";
import { readFixture } from "../../../support/fixture.ts";

describe("unknown-field", () => {
  test("every unknown field is reported, with the closest name", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  replica: 3
  ^^^^^^^ warning unknown-field 💡 replica is not a field of spec … Did you mean replicas?
  Paused: true
  ^^^^^^ warning unknown-field 💡 paused?
  template:
    spec:
      containers:
        - name: a
          zzzzzzzz: 1
          ^^^^^^^^ warning unknown-field 💡 zzzzzzzz is not a field of containers[a] (by Kubernetes 1.37)
`));

  test("with the cluster's schema it is an error", () => {
    const { snapshots } = readFixture("//- manifest\nkind: ConfigMap\ndatas: {a: b}\n");
    const [given] = snapshots;
    if (given === undefined) throw new Error("no object");
    const [finding] = checkSnapshot({ ...given, kind: { ...given.kind, schemaSource: "server" } });
    expect(finding).toMatchObject({ severity: "error", certainty: { kind: "certain" } });
    expect(finding?.message).toMatch(/datas .*data\?/);
  });

  test.each([
    ["a kind without schema", "apiVersion: example.dev/v1\nkind: Widget\nspecs: {a: 1}"],
    [
      "a strategic merge patch",
      "kind: Deployment\nspec:\n  template: {spec: {containers: [{name: a, $patch: delete}]}}",
    ],
    ["a placeholder as name", "kind: Deployment\nspec:\n  <FIELD>: 1"],
    [
      "a test assertion file",
      "kind: Deployment\n(status.replicas == spec.replicas): true\nspec:\n  (replicas > `1`): true",
    ],
    ["text that does not parse", "kind: Deployment\nspec: {replica: 1"],
  ])("no finding: %s", (_, manifest) => checkDiagnostics(`\n//- manifest\n${manifest}\n`));

  test.each(["denied", "unreachable"])("needs no live object: %s", (state) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
dota: {a: b}
^^^^ warning unknown-field 💡 data?
//- live state=${state}
`),
  );

  test("conflicts are reported too, though the verdict is the rejection", () => {
    const fixture = `
//- manifest
kind: ConfigMap
dota: {a: b}
^^^^ warning unknown-field 💡 did you
data: {a: new}
       ^ error apply-conflict 💡 "other" sets a to old
//- live
data:
  a: old   # @other
`;
    checkDiagnostics(fixture.replace("did you", ""));
    expect(readFixture(fixture).snapshots.map((given) => predict(given).verdict)).toEqual(["refused"]);
  });

  test("the fixes rename or remove the field", () => {
    const fixture = '\n//- manifest\nkind: Deployment\nspec:\n  "replica": 3 # more\n  paused: true\n';
    expect(fixIds(fixture)).toEqual(["rename-field", "remove-field"]);
    checkFix(fixture, "rename-field", 'kind: Deployment\nspec:\n  "replicas": 3 # more\n  paused: true\n');
    checkFix(fixture, "remove-field", "kind: Deployment\nspec:\n  paused: true\n");
  });

  test("no rename to a key that already exists", () =>
    expect(fixIds("\n//- manifest\nkind: Deployment\nspec:\n  replica: 3\n  replicas: 3\n")).toEqual(["remove-field"]));
});

describe("wrong-type", () => {
  test("explains YAML 1.1 coercions", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  debug: yes
  ^^^^^ error wrong-type 💡 data.debug must be a string, and kubectl reads yes as true. Write "yes"
  release: 1.10
  ^^^^^^^ error wrong-type 💡 data.release must be a string, and kubectl reads 1.10 as 1.1. Write "1.10"
  mode: 0644
  ^^^^ error wrong-type 💡 data.mode must be a string, and kubectl reads 0644 as 420. Write "0644"
  port: 8080
  ^^^^ error wrong-type 💡 data.port must be a string, not 8080. Write "8080"
  date: 2026-01-01
`));

  test("a non-string label, which kubectl itself rejects", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
metadata:
  labels:
    canary: on
    ^^^^^^ error wrong-type 💡 labels.canary must be a string, and kubectl reads on as true. Write "on"
`));

  test("lists, maps and strings where another type is expected", () =>
    checkDiagnostics(
      `
//- manifest
kind: Deployment
spec:
  replicas: "3"
  ^^^^^^^^ error wrong-type 💡 replicas must be a number, not the text "3"
  paused: {a: b}
  ^^^^^^ error wrong-type paused must be true or false, not a map
  template:
    spec:
      containers:
        name: a
      volumes: none
      ^^^^^^^ error wrong-type volumes must be a list, not the text "none"
`.replace(
        "      containers:\n",
        "      containers:\n      ^^^^^^^^^^ error wrong-type containers must be a list, not a map\n",
      ),
    ));

  test("a Secret's value is not shown", () =>
    checkDiagnostics(`
//- manifest
kind: Secret
stringData:
  password: 12345
  ^^^^^^^^ error wrong-type 💡 stringData.password must be a string, not a number
`));

  test.each([
    ["yes", 'debug: "yes" # always', "debug: yes # always"],
    ["a number", 'debug: "0644"', "debug: 0644"],
  ])("the fix adds quotes: %s", (_, after, before) =>
    checkFix(
      `\n//- manifest\nkind: ConfigMap\ndata:\n  ${before}\n`,
      "retype-value",
      `kind: ConfigMap\ndata:\n  ${after}\n`,
    ),
  );

  test("the fix removes quotes", () =>
    checkFix(
      "\n//- manifest\nkind: Deployment\nspec: {replicas: '3'}\n",
      "retype-value",
      "kind: Deployment\nspec: {replicas: 3}\n",
    ));

  test.each([
    ["a placeholder", 'kind: Deployment\nspec: {replicas: "<REPLICAS>"}'],
    [
      "a quantity or a port may be a number or a string",
      "kind: Service\nspec: {ports: [{port: 80, targetPort: http}]}",
    ],
    ["null", "kind: Deployment\nspec: {minReadySeconds: null}"],
  ])("no finding: %s", (_, manifest) => checkDiagnostics(`\n//- manifest\n${manifest}\n`));

  test("an anchored value has no fix", () =>
    expect(
      fixIds(
        '\n//- manifest\nkind: ConfigMap\nmetadata: {name: web, annotations: {x: "y"}}\ndata:\n  a: &a yes\nbinaryData: {}\n',
      ),
    ).toEqual([]));
});

describe("duplicate-item", () => {
  test("reported at the second item after defaulting, with the first as related", () => {
    const fixture = `
//- manifest
kind: Service
spec:
  ports:
    - port: 80
      name: a
    - port: 443
    - port: 80
      ^^^^^^^^ error duplicate-item 💡 ports[80/TCP]
      protocol: TCP
    - port: 80
      protocol: UDP
`;
    checkDiagnostics(fixture);
    const { snapshots, text } = readFixture(fixture);
    const [finding] = snapshots.flatMap(checkSnapshot);
    expect(finding?.related.map(({ message, range }) => [message, text.slice(range.start, range.end)])).toEqual([
      ["the first one", "port: 80"],
    ]);
  });

  test("reported for a repeated value in a set", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
metadata:
  finalizers:
    - example.dev/a
    - example.dev/a
      ^^^^^^^^^^^^^ error duplicate-item 💡 finalizers[example.dev/a]
`));

  const env = (...items: string[]): string =>
    `kind: Pod\nspec:\n  containers:\n    - name: a\n      env:\n${items.map((item) => `        - ${item}\n`).join("")}`;
  const one = "{name: A, value: one}";
  const two = "{name: A, value: two} # newer";
  const other = "{name: B}";

  test("the fix removes the earlier env variable, since the last one wins", () => {
    const fixture = `\n//- manifest\n${env(one, other, two)}`;
    expect(fixIds(fixture)).toEqual(["★ remove-duplicate", "remove-duplicate"]);
    checkFix(fixture, "remove-duplicate this", env(one, other));
    checkFixAll(fixture, env(other, two), false);
  });
  test("of three duplicates the last one stays", () => {
    checkFixAll(`\n//- manifest\n${env(two, one, other, two)}`, env(other, two));
    checkFixAll(`\n//- manifest\n${env(one, one, two)}`, env(two));
  });
  test("no safe fix if another variable references the earlier one", () =>
    checkFixAll(`\n//- manifest\n${env(one, "{name: B, value: $(A)}", two)}`, undefined));
  test("no safe fix for two different ports with one key", () =>
    checkFixAll(
      "\n//- manifest\nkind: Service\nspec:\n  ports:\n    - {port: 80, name: a}\n    - {port: 80, name: b}\n",
      undefined,
    ));
  test("removing an identical duplicate is preferred", () =>
    expect(fixIds(`\n//- manifest\n${env(one, one)}`)[0]).toBe("★ remove-duplicate"));

  test.each(["client-side", "helm3"])("%s accepts duplicates", (way) =>
    checkDiagnostics(`\n//- manifest with=${way}\n${env(one, two)}`),
  );
});

describe("missing-merge-key", () => {
  const schema = `
//- schema
types:
- name: root
  map:
    fields:
    - {name: apiVersion, type: {scalar: string}}
    - {name: kind, type: {scalar: string}}
    - {name: metadata, type: {map: {elementType: {scalar: untyped}}}}
    - name: servers
      type: {list: {elementRelationship: associative, keys: [name], elementType: {map: {fields: [{name: name, type: {scalar: string}}, {name: port, type: {scalar: numeric}}]}}}}
`;

  test("an item without its key", () =>
    checkDiagnostics(`
//- manifest
apiVersion: example.dev/v1
kind: Widget
servers:
  - port: 1
    ^^^^^^^ error missing-merge-key this item of servers has no name, which the list uses as its merge key
  - name: b
  - text
    ^^^^ error missing-merge-key this item of servers must be a map with name
${schema}`));

  test("not reported for client-side apply", () =>
    checkDiagnostics(
      `\n//- manifest with=client-side\napiVersion: example.dev/v1\nkind: Widget\nservers: [{port: 1}]\n${schema}`,
    ));
});

test("a file full of type errors is checked in linear time", { tags: "cpu-ratio" }, () => {
  expectLinearGrowth(8_000, (length) => {
    const lines = Array.from({ length }, (_, index) => `  key-${index}: ${index}\n`).join("");
    const { snapshots } = readFixture(`//- manifest\nkind: ConfigMap\ndata:\n${lines}`);
    return () => expect(snapshots.flatMap(checkSnapshot)).toHaveLength(100);
  });
});

describe("invalid-field", () => {
  test("Secret data that is not base64 is reported without its value", () =>
    checkDiagnostics(`
//- manifest
kind: Secret
data:
  token: hunter2
  ^^^^^ error invalid-field data.token … base64
  other: aHVudGVyMg==
//- live
data:
  token: aHVudGVyMQ== # @ci
  other: aHVudGVyMg== # @ci
`));

  test.each([`\${TOKEN}`, "<path:vault/data/shop#token>", "TOKEN_HERE", "aHVudGVyMg=="])(
    "no finding for a possible placeholder: %s",
    (text) =>
      checkDiagnostics(
        `\n//- manifest\nkind: Secret\ndata:\n  token: "${text}"\n//- live\ndata:\n  token: aHVudGVyMg== # @ci\n`,
      ),
  );

  // Each is what a real server refuses.
  test.each([
    [
      "an empty NetworkPolicy peer",
      "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec: { podSelector: {}, ingress: [{ from: [{}] }] }",
      "spec: { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] }",
      "from[0] needs one of podSelector, namespaceSelector, ipBlock",
    ],
    [
      "a ServiceAccount subject without a namespace",
      "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRoleBinding\nsubjects: [{ kind: ServiceAccount, name: a }]",
      "subjects: [{ kind: ServiceAccount, name: a, namespace: b }]",
      "subjects[0].namespace is required and no longer in the file",
    ],
    [
      "an unknown type in a CRD",
      "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec: { versions: [{ name: v1, schema: { openAPIV3Schema: { type: map } } }] }",
      "spec: { versions: [{ name: v1, schema: { openAPIV3Schema: { type: object } } }] }",
      'schema.openAPIV3Schema.type is "map", allowed: "array", "boolean", "integer", "number", "object", "string"',
    ],
    [
      "a field without a type",
      "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec: { versions: [{ name: v1, schema: { openAPIV3Schema: { type: object, properties: { a: { description: x } } } } }] }",
      "spec: { versions: [{ name: v1, schema: { openAPIV3Schema: { type: object, properties: { a: { type: string } } } } }] }",
      "properties.a.type is required and no longer in the file",
    ],
    [
      "an unknown type of items",
      "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec: { versions: [{ name: v1, schema: { openAPIV3Schema: { type: object, properties: { a: { type: array, items: { type: object, properties: { b: { type: text } } } } } } } }] }",
      "spec: { versions: [{ name: v1, schema: { openAPIV3Schema: { type: object } } }] }",
      'items.properties.b.type is "text", allowed: "array"',
    ],
    [
      "an unknown pod security level",
      "kind: Namespace\nmetadata: { name: shop, labels: { pod-security.kubernetes.io/enforce: strict } }",
      "metadata: { name: shop }",
      'labels.pod-security.kubernetes.io/enforce is "strict", allowed: "privileged", "baseline", "restricted"',
    ],
    [
      "a backend without a port",
      "apiVersion: networking.k8s.io/v1\nkind: Ingress\nspec: { defaultBackend: { service: { name: web } } }",
      "spec:\n  defaultBackend:\n    service:\n      name: web   # @ci\n      port: { number: 80 }   # @ci",
      "defaultBackend.service.port is required and no longer in the file",
    ],
    [
      "a probe without a handler",
      "apiVersion: apps/v1\nkind: Deployment\nspec: { template: { spec: { containers: [{ name: web, image: web, livenessProbe: { periodSeconds: 3 } }] } } }",
      "spec: { template: { spec: { containers: [{ name: web, image: web }] } } }",
      "containers[web].livenessProbe needs one of exec, grpc, httpGet, tcpSocket",
    ],
    [
      "two containers with one hostPort",
      "kind: Pod\nspec: { containers: [{ name: a, image: a, ports: [{ containerPort: 80, hostPort: 80 }] }, { name: b, image: b, ports: [{ containerPort: 81, hostPort: 80 }] }] }",
      "spec: { containers: [{ name: a, image: a }] }",
      "ports[81/TCP].hostPort is 80, which may be there only once",
    ],
    [
      "a claim that shrinks",
      "kind: PersistentVolumeClaim\nspec: { resources: { requests: { storage: 1Gi } } }",
      "spec: { resources: { requests: { storage: 2Gi } } }\nstatus: { phase: Bound, capacity: { storage: 2Gi } }",
      'resources.requests.storage is "1Gi", and must be at least "2Gi"',
    ],
    [
      "a resized claim that is still pending",
      "kind: PersistentVolumeClaim\nspec: { resources: { requests: { storage: 3Gi } } }",
      "spec: { resources: { requests: { storage: 2Gi } } }\nstatus: { phase: Pending }",
      'resources.requests.storage is "3Gi", and stays "2Gi" until the PVC has a volume',
    ],
  ])("%s", (_, manifest, live, message) => {
    const { snapshots } = readFixture(`//- manifest manager=ci force=on\n${manifest}\n//- live\n${live}\n`);
    expect(snapshots.flatMap(checkSnapshot).map((finding) => finding.message)).toContainEqual(
      expect.stringContaining(message),
    );
  });

  test("growing a StatefulSet's volumeClaimTemplates is an immutable-field error", () =>
    checkDiagnostics(`
//- manifest manager=ci force=on
kind: StatefulSet
spec:
  volumeClaimTemplates:
    - metadata: { name: a }
      spec:
        resources:
          requests:
            storage: 2Gi
            ^^^^^^^ error immutable-field 💡 can't change
//- live
spec:
  volumeClaimTemplates:       # @ci
    - metadata: { name: a }
      spec: { resources: { requests: { storage: 1Gi } } }
      status: { phase: Pending }
`));

  test.each([
    ["5Gi", ""],
    ["6Gi", `${" ".repeat(33)}^^^^^^^ information claim-cannot-grow\n`],
  ])("no error for a 5Gi claim changed to %s within its larger volume", (wanted, note) =>
    checkDiagnostics(`
//- manifest manager=ci force=on
kind: PersistentVolumeClaim
spec: { resources: { requests: { storage: ${wanted} } }, storageClassName: fast }
${note}//- live
spec: { storageClassName: fast, resources: { requests: { storage: 5Gi } } }     # @ci
status: { phase: Bound, capacity: { storage: 1Ti } }
`),
  );
});
