/** What an export left in a manifest, and live objects that cannot be applied to. */
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { checkDiagnostics, checkFix, fixIds } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const exported = `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: shop
  uid: 11111111-0000-4000-8000-000000000000
  resourceVersion: "4711"
  creationTimestamp: "2026-01-01T00:00:00Z"
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: "{}"
  managedFields:
  - manager: kubectl
    operation: Apply
    apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1: {f:data: {f:key: {}}}
data:
  key: value # mine
`;
const cleaned = `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: shop
data:
  key: value # mine
`;
const live = (metadata: string): string => `//- live
metadata:
  name: web
  namespace: shop
${metadata.replace(/^/gm, "  ")}
data:
  key: value   # @ci
`;

describe("server-set-field", () => {
  test("each leftover of an export gets a severity by its effect", () =>
    checkDiagnostics(
      `
//- manifest
kind: ConfigMap
metadata:
  name: web
  namespace: shop
  uid: 11111111
  ^^^ error server-set-field 💡 uid belongs to another object
  resourceVersion: "4711"
  ^^^^^^^^^^^^^^^ error stale-resource-version 💡 resourceVersion is out of date
  creationTimestamp: "2026-01-01T00:00:00Z"
  ^^^^^^^^^^^^^^^^^ hint server-set-field 💡 Apply ignores creationTimestamp
  generation: 3
  ^^^^^^^^^^ hint server-set-field 💡 Apply ignores generation
  selfLink: /api
  ^^^^^^^^ hint server-set-field 💡 Apply ignores selfLink
  managedFields: []
  ^^^^^^^^^^^^^ error server-set-field 💡 only the server writes managedFields
data:
  key: value
${live('uid: "22222222"\nresourceVersion: "5000"')}`.replace("uid: 11111111", 'uid: "11111111"'),
    ));

  test.each([
    ["denied", []],
    ["absent", ["error .metadata.uid"]],
  ])("without a live object the text is checked, and an absent one has no uid: %s", (state, uidFindings) =>
    expect(found(`//- manifest\n${exported}//- live state=${state}\n`)).toEqual([
      ...uidFindings,
      "hint .metadata.creationTimestamp",
      "error .metadata.managedFields",
    ]),
  );

  test("client-side apply accepts managedFields", () =>
    expect(found(`//- manifest with=client-side\n${exported}//- live state=denied\n`)).toEqual([
      "hint .metadata.creationTimestamp",
      "hint .metadata.managedFields",
    ]));

  test.each([
    [
      "null at the top and an empty status",
      "kind: Deployment\nmetadata: {name: web, creationTimestamp: null, managedFields: null}\nstatus: {}",
    ],
    ["a placeholder", "kind: ConfigMap\nmetadata: {name: web, generation: <GENERATION>}"],
    ["text that does not parse", "kind: ConfigMap\nmetadata: {name: web, generation: 1"],
  ])("no finding: %s", (_, manifest) =>
    expect(found(`//- manifest\n${manifest}\n`).filter((line) => !line.startsWith("error"))).toEqual([]),
  );

  const template = (owner: string, options = ""): string => `
//- manifest ${options}
kind: Deployment
spec:
  template:
    metadata:
      creationTimestamp: null
      labels: {app: web}
//- live
spec:
  template:
    metadata:
      creationTimestamp: null   ${owner}
      labels: {app: web}
`;
  test("a null creationTimestamp in a pod template gives a warning", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    metadata:
      creationTimestamp: null
      ^^^^^^^^^^^^^^^^^ warning server-set-field 💡 A later apply will fail
`));
  test.each([
    ["the applier already owns it", template("# @ci")],
    ["client-side", template("", "with=client-side")],
    ["undecided", template("", "manager=auto")],
  ])("no warning for a pod template: %s", (_, fixture) =>
    expect(found(fixture)).not.toContain("warning .spec.template.metadata.creationTimestamp"),
  );

  test("one fix removes all leftovers", () => {
    const fixture = `\n//- manifest\n${exported.replace("  creation", "  $0creation")}`;
    expect(fixIds(fixture)).toEqual(["★ clean-export"]);
    checkFix(fixture, "clean-export", cleaned);
  });
});

describe("stale-resource-version", () => {
  const pinned =
    "\n//- manifest\nkind: ConfigMap\nmetadata: {name: web, namespace: shop, resourceVersion: '4711'}\ndata: {key: value}\n";
  test.each([
    ["the current resourceVersion", `${pinned}${live('resourceVersion: "4711"')}`],
    ["absent: it is created", `${pinned}//- live state=absent\n`],
    ["denied", `${pinned}//- live state=denied\n`],
    ["stale", `${pinned}${live('resourceVersion: "5000"').replace("live", "live state=stale context=prod")}`],
  ])("no finding: %s", (_, fixture) => expect(found(fixture)).toEqual([]));
});

describe("being-deleted", () => {
  const fixture = (state: string): string => `
//- manifest
kind: ConfigMap
^^^^ warning being-deleted 2 hours ago … example.dev/a
metadata:
  name: web
  namespace: shop
  finalizers:
    - example.dev/a
    - example.dev/b
      ^^^^^^^^^^^^^ error being-deleted this object is being deleted and takes no new finalizer (example.dev/b)
data:
  key: value
//- live ${state}
metadata:
  name: web
  namespace: shop
  deletionTimestamp: "2026-01-05T10:00:00Z"
  finalizers:
    - example.dev/a  # @ci
data:
  key: value  # @ci
`;
  test("reported for the object and for added finalizers", () => checkDiagnostics(fixture("")));
  test("not reported for a stale live object", () =>
    checkDiagnostics(fixture("state=stale context=prod").replace(/^ *\^.*\n/gm, "")));
  test("not reported without a deletionTimestamp", () =>
    checkDiagnostics(
      fixture("")
        .replace(/^ *\^.*\n/gm, "")
        .replace(/.*deletionTimestamp.*\n/, ""),
    ));
});

describe("unreadable-owners", () => {
  const given = (options = ""): string =>
    `\n//- manifest ${options}\nkind: ConfigMap\ndata: {a: b}\n//- live records=unreadable\ndata:\n  a: x   # @other\n`;
  test("every apply fails", () =>
    expect(readFixture(given("force=on")).snapshots.flatMap(checkSnapshot)).toMatchObject([
      {
        code: "unreadable-owners",
        severity: "error",
        message: expect.stringContaining("forced or not"),
      },
    ]));
  test("an entry at a version that is no longer served gives a warning", () => {
    const widget = "apiVersion: example.dev/v2\nkind: Widget\nspec: {size: 1}\n";
    const [snapshot] = readFixture(
      `//- manifest\n${widget}//- live\nspec:\n  size: 1   # @a=Update@example.dev/v1\n`,
    ).snapshots;
    const codesWith = (served: readonly string[]) =>
      snapshot === undefined
        ? []
        : checkSnapshot({ ...snapshot, kind: { ...snapshot.kind, served } }).map(
            ({ severity, code }) => `${severity} ${code}`,
          );
    expect(codesWith(["example.dev/v2"])).toEqual(["warning unreadable-owners"]);
    expect(codesWith(["example.dev/v1", "example.dev/v2"])).toEqual([]);
  });
  test("not reported for client-side apply", () =>
    expect(readFixture(given("with=client-side")).snapshots.flatMap(checkSnapshot)).toEqual([]));
});

describe("status-ignored", () => {
  const pdb = "kind: PodDisruptionBudget\nspec: {minAvailable: 1}\nstatus:\n  currentHealthy: 1\n";
  test("reported for a kind with a status subresource, with a fix that removes it", () => {
    checkDiagnostics(`\n//- manifest\n${pdb.replace("status:\n", "status:\n^^^^^^ hint status-ignored 💡\n")}`);
    expect(fixIds(`\n//- manifest\n${pdb}`)).toEqual(["★ remove-field"]);
    checkFix(`\n//- manifest\n${pdb}`, "remove-field", "kind: PodDisruptionBudget\nspec: {minAvailable: 1}\n");
  });
  test.each([
    ["an empty one", "kind: PodDisruptionBudget\nspec: {minAvailable: 1}\nstatus: {}\n"],
    [
      "the empty status of a generated Service",
      "kind: Service\nspec: {ports: [{port: 80}]}\nstatus:\n  loadBalancer: {}\n",
    ],
    [
      "the empty status of a generated CRD",
      "kind: CustomResourceDefinition\nstatus:\n  acceptedNames: {kind: '', plural: ''}\n  conditions: []\n  storedVersions: null\n",
    ],
    ["a kind without a schema", "apiVersion: example.dev/v1\nkind: Widget\nstatus: {phase: a}\n"],
    ["text that does not parse", "kind: PodDisruptionBudget\nstatus: {a: 1\n"],
  ])("no finding: %s", (_, manifest) => checkDiagnostics(`\n//- manifest\n${manifest}`));
});

function found(fixture: string): string[] {
  const known = ["server-set-field", "stale-resource-version"];
  return readFixture(fixture)
    .snapshots.flatMap(checkSnapshot)
    .filter(({ code }) => known.includes(code))
    .map(({ severity, path, code }) => `${severity} ${code === "server-set-field" ? printPath(path) : code}`);
}

describe.each(["server-side", "client-side"])("a %s apply", (method) => {
  test.each([
    ["v1", "ConfigMap", []],
    ["coordination.k8s.io/v1", "Lease", [expect.stringContaining("resourceVersion 0 counts as none")]],
  ])("takes resourceVersion 0 for none in %s %s", (apiVersion, kind, errors) => {
    const [snapshot = expect.unreachable()] = readFixture(`//- manifest with=${method}
apiVersion: ${apiVersion}
kind: ${kind}
metadata: {name: web, resourceVersion: "0", labels: {app: web}}
//- live
metadata:
  resourceVersion: "7"
  labels:
    app: web # @ci
`).snapshots;
    const findings = checkSnapshot(snapshot).filter(({ severity }) => severity === "error");
    expect(findings.map(({ message }) => message)).toEqual(errors);
  });

  test("is not predicted from an object that was saved at another version", () => {
    const [snapshot = expect.unreachable()] = readFixture(`//- manifest with=${method}
apiVersion: example.com/v1beta1
kind: Queue
spec: {size: 1}
//- live
apiVersion: example.com/v1
spec:
  size: 1 # @ci
`).snapshots;
    const answer = snapshot.live.state === "live" ? snapshot.live : expect.unreachable();
    const saved = { ...snapshot, live: { ...answer, source: { from: "file", file: "live.yaml" } as const } };
    expect(predict(saved)).toMatchObject({
      verdict: "undecided",
      uncertain: [expect.stringContaining("saved at example.com/v1,")],
    });
  });
});
