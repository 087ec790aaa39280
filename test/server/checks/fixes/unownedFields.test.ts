/** "Remove Fields I Don't Own": which fields it lists, and which of them it ticks. */

import { describe, expect, test } from "vitest";
import { listFieldsNotRecreated } from "../../../../server/checks/fixes/unowned/creation.ts";
import { listPossibleAppliers } from "../../../../server/checks/fixes/unowned/possibleAppliers.ts";
import { findUnownedFields } from "../../../../server/checks/fixes/unowned/unownedFields.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { emptySet } from "../../../../shared/fieldpath/set.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { readFixture } from "../../../support/fixture.ts";

function listFields(source: string): readonly string[] {
  return readFixture(source)
    .snapshots.flatMap(findUnownedFields)
    .map(({ state, path, cause, reason }) => `${state} ${formatShortFieldPath(path)}: ${reason || cause}`);
}

/** An export of the live object, which `edit` may change. */
function listInExport(live: string, options = "", edit = (text: string): string => text): readonly string[] {
  const object = `metadata:\n  uid: u1\n${live.replace(/^\n/, "")}`;
  return listFields(`\n//- manifest ${options}\n${edit(object)}//- live\n${object}`).filter(
    (row) => !row.endsWith("serverSet"),
  );
}

function readExport(live: string, options = ""): Snapshot {
  const object = `metadata:\n  uid: u1\n${live.replace(/^\n/, "")}`;
  return readFixture(`\n//- manifest ${options}\n${object}//- live\n${object}`).snapshots[0] ?? expect.unreachable();
}

describe("a manifest", () => {
  test("keeps own, shared, new and unowned fields", () =>
    expect(
      listFields(`
//- manifest manager=ci
kind: ConfigMap
data: {own: a, shared: a, added: a, nobodys: a, same: a, other: a, edited: a}
//- live
data:
  own: a      # @ci
  shared: a   # @ci @ops
  nobodys: a
  same: a     # @ops
  other: b    # @ops
  edited: b   # @kubectl-edit=Update
`),
    ).toEqual([
      'ticked data.same: set by "ops"',
      'ticked data.other: set by "ops"',
      "unticked data.edited: set by kubectl edit; may be your own field, changed in the cluster",
    ]));

  test("is not emptied when another tool has applied all of it", () =>
    expect(
      listFields("\n//- manifest manager=ci\nkind: ConfigMap\ndata: {a: x}\n//- live\ndata:\n  a: x  # @helm\n"),
    ).toEqual(["unticked data.a: set by Helm; this file owns nothing in the cluster yet"]));

  const withSidecar = (more: string): string => `
//- manifest manager=ci
kind: Deployment
spec:
  template:
    spec:
      containers:
        - {name: app, image: "app:1"}
        - {name: proxy, image: "proxy:1"${more}}
//- live
spec:
  template:
    spec:
      containers:
        - name: app        # .@ci @ci
          image: app:1     # @ci
        - name: proxy      # .@mesh @mesh
          image: proxy:1   # @mesh
`;

  test("loses another manager's list item as a whole", () =>
    expect(listFields(withSidecar(""))).toEqual(['ticked containers[proxy]: set by "mesh"']));

  test("keeps an item to which it adds a field, with what that item requires", () =>
    expect(listFields(withSidecar(", tty: true"))).toEqual([
      'locked containers[proxy].image: set by "mesh"; a container needs one',
    ]));

  test("keeps what a CRD requires", () =>
    expect(
      listFields(`
//- manifest manager=ci
apiVersion: example.dev/v1
kind: Widget
spec: {size: 1, colour: red, own: x}
//- live
spec:
  size: 2      # @ops
  colour: red  # @ops
  own: x       # @ci
//- definition
type: object
properties:
  spec: {type: object, required: [size], properties: {size: {type: integer}, colour: {type: string}, own: {type: string}}}
`),
    ).toEqual(['locked size: set by "ops"; a new Widget needs it', 'ticked colour: set by "ops"']));

  test("keeps a contested field of a traffic rule, which a new cluster would lack", () =>
    expect(
      listFields(`
//- manifest manager=ci
apiVersion: networking.k8s.io/v1
kind: Ingress
spec: {ingressClassName: internal, rules: [{host: a.example}]}
//- live
spec:
  ingressClassName: private  # @ops
  rules:                     # @ci
    - host: a.example
`),
    ).toEqual(['unticked ingressClassName: set by "ops"; without it, more access may be allowed']));

  test("keeps an anchor that other fields use", () =>
    expect(
      listFields(
        "\n//- manifest manager=ci\nkind: ConfigMap\ndata: {a: &x v, b: *x}\n//- live\ndata:\n  a: v  # @ops\n  b: v  # @ci\n",
      ),
    ).toEqual(['locked data.a: set by "ops"; it holds the anchor &x, which other fields use']));
});

describe("an export", () => {
  const service = `
kind: Service
spec:
  clusterIP: 10.0.0.7
  sessionAffinity: None
  type: ClusterIP     # @ci
  ports:
    - port: 80        # .@ci @ci
      protocol: TCP
      targetPort: 80
`;

  test("loses defaults and assigned addresses, but not a default that the user applied", () =>
    expect(listInExport(service, "manager=ci")).toEqual([
      "ticked clusterIP: default",
      "ticked sessionAffinity: default",
      "ticked ports[80/TCP].protocol: default",
      "ticked ports[80/TCP].targetPort: default",
    ]));

  test("keeps a default that the user has changed since", () => {
    const edited = listInExport(service, "manager=ci", (text) => text.replace("None", "ClientIP"));
    expect(edited).toEqual(listInExport(service, "manager=ci").filter((row) => !row.includes("sessionAffinity")));
  });

  test("keeps one of two fields that default to each other", () =>
    expect(
      listInExport(`
kind: Deployment
spec:    # @kubectl-create=Update
  template:
    spec:
      hostname: web
      serviceAccount: web
      serviceAccountName: web
`),
    ).toEqual(["ticked serviceAccount: default"]));

  test("ticks the replicas that a command keeps from being reset", () =>
    expect(
      listInExport(
        `
  annotations:   # @kubectl-client-side-apply=Update
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"replicas":2,"paused":true}}'
kind: Deployment
spec:
  replicas: 5    # @kube-controller-manager=Update/scale
  paused: true   # @kubectl-client-side-apply=Update
`,
        "manager=kubectl-client-side-apply with=client-side",
      ),
    ).toEqual(["ticked replicas: set by the HPA"]));

  test("keeps a value without a manager that is no default", () =>
    expect(listInExport("kind: ConfigMap\ndata:\n  a: x  # @ci\n  b: x\n", "manager=ci")).toEqual([
      "unticked data.b: no manager owns it, but it is not a known default",
    ]));
});

describe("the last-applied record", () => {
  const clientSide = "manager=kubectl-client-side-apply with=client-side";
  const writeRecord = (record: object): string => `
  annotations:   # @kubectl-client-side-apply=Update
    kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(record)}'`;

  test("keeps its fields, whoever owns them or has changed them", () =>
    expect(
      listInExport(
        `${writeRecord({ data: { same: "a", changed: "a", nobodys: "a" } })}
kind: ConfigMap
data:
  same: a     # @sync-controller=Update
  changed: b  # @sync-controller=Update
  nobodys: a
  added: a    # @sync-controller=Update
`,
        clientSide,
      ),
    ).toEqual([
      'unticked data.changed: set by "sync-controller"; it is in the last applied file',
      'ticked data.added: set by "sync-controller"',
    ]));

  test("does not pin an address for which it has an empty value", () =>
    expect(
      listInExport(
        `${writeRecord({ spec: { clusterIP: "", ports: [{ port: 80 }] } })}
kind: Service
spec:
  clusterIP: 10.0.0.7
  ports:
    - port: 80   # .@kubectl-client-side-apply=Update @kubectl-client-side-apply=Update
`,
        clientSide,
      ),
    ).toEqual(["ticked clusterIP: default"]));

  test("is read from the export itself if the cluster lacks the object", () =>
    expect(
      listFields(`
//- manifest ${clientSide}
kind: Service
metadata:
  uid: u1
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"clusterIP":"10.0.0.7"}}'
spec: {clusterIP: 10.0.0.7, sessionAffinity: None, ports: [{port: 80}]}
//- absent
`).filter((row) => !row.endsWith("serverSet")),
    ).toEqual(["ticked sessionAffinity: default"]));

  test("keeps a field that has replaced one of its own", () =>
    expect(
      listInExport(
        `${writeRecord({ data: { "app.ini": "a", own: "a" } })}
kind: ConfigMap
data:
  app.toml: a   # @tuner=Update
  own: a        # @kubectl-client-side-apply=Update
`,
        "manager=auto",
      ),
    ).toEqual(['unticked data.app.toml: set by "tuner"; may be your own field, changed in the cluster']));
});

describe("an export whose applier is not named", () => {
  const listManagers = (live: string, options = "manager=auto"): readonly string[] =>
    listPossibleAppliers(readExport(live, options)).map(({ manager }) => manager);
  const generated = `
kind: Deployment
spec:                  # .@app-operator=Update
  paused: true         # @app-operator=Update
  minReadySeconds: 5   # @janitor
  replicas: 5          # @kube-controller-manager=Update/scale
`;

  test("keeps the fields of its creator and of its autoscaler, although one tool has applied a field", () => {
    expect(listInExport(generated, "manager=auto")).toEqual([
      "unticked replicas: set by the HPA; it is not known who applies this file",
    ]);
    expect(listManagers(generated)).toEqual([]);
    expect(listManagers(generated.replaceAll("app-operator", "installer")).toSorted()).toEqual([
      "installer",
      "janitor",
    ]);
  });

  test("loses them once it is named", () => {
    expect(listInExport(generated, "manager=janitor")).toEqual([
      'ticked paused: set by "app-operator"',
      "ticked replicas: set by the HPA",
    ]);
    expect(listManagers(generated, "manager=janitor")).toEqual([]);
  });

  const withoutStatusSubresource = (snapshot: Snapshot): Snapshot => ({
    ...snapshot,
    kind: { ...snapshot.kind, resetFields: emptySet },
  });
  const listRemoved = (live: string): readonly string[] =>
    findUnownedFields(withoutStatusSubresource(readExport(live, "manager=auto")))
      .filter(({ state }) => state === "ticked")
      .map(({ path }) => formatShortFieldPath(path))
      .slice(1);
  const feed = "apiVersion: example.com/v1\nkind: Feed\nspec:   # .@flux=Update\n  path: web   # @flux=Update\n";
  const printClaim = (annotation: string): string => `
  annotations:
    pv.kubernetes.io/${annotation}: "yes"   # @kube-controller-manager=Update
kind: PersistentVolumeClaim
spec:
  accessModes: [ReadWriteOnce]   # @OpenAPI-Generator=Update
  volumeName: pvc-1              # @kube-controller-manager=Update
`;

  test.each([
    ["a controller's finalizer", `  finalizers: [cleanup]   # @source-controller=Update\n${feed}`, ["finalizers"]],
    ["no finalizer of its author", `  finalizers: [cleanup]   # @flux=Update\n${feed}`, []],
    ["a controller's annotation", `  annotations:\n    seen: x   # @source-controller=Update\n${feed}`, ["seen"]],
    ["no field that a controller may have changed", `${feed}  size: 2   # @source-controller=Update\n`, []],
    [
      "a status without a subresource",
      `${feed}status:   # .@flux=Update\n  ready: true   # @agent=Update\n`,
      ["status"],
    ],
    ["no status that a person wrote", `${feed}status:\n  ready: true   # @kubectl-create=Update\n`, []],
    ["a generated volume name", printClaim("bound-by-controller"), ["bound-by-controller", "volumeName"]],
    ["no volume name that was chosen", printClaim("bind-completed"), ["bind-completed"]],
    [
      "a generated token",
      "kind: ServiceAccount\nsecrets:\n- name: own   # .@helm=Update\n- name: web-token-x7k2p   # .@kube-controller-manager=Update\n",
      ["web-token-x7k2p"],
    ],
    [
      "nothing that was set by hand",
      "  labels:\n    team: a   # @kubectl-label=Update\nkind: ConfigMap\ndata:\n  a: x   # @kubectl-create=Update\n",
      [],
    ],
  ])("loses %s, without a question", (_, live, names) => {
    expect(listRemoved(live)).toEqual(names.map((name) => expect.stringContaining(name)));
    expect(listManagers(live)).toEqual([]);
  });

  test("raises no question if one manager wrote all that stays", () =>
    expect(listManagers("kind: ConfigMap\ndata:\n  a: x  # @app-operator=Update\n")).toEqual([]));

  test("loses a controller's key, but not one that an unknown program may have changed", () =>
    expect(
      listInExport(
        `
kind: ConfigMap
data:
  a: x  # @ci
  b: x  # @ci
  c: x  # @ci
  d: x  # @tuner=Update
  e: x  # @sync-controller=Update
`,
        "manager=auto",
      ),
    ).toEqual([
      'unticked data.d: set by "tuner"; may be your own field, changed in the cluster',
      'ticked data.e: set by "sync-controller"',
    ]));
});

describe("the simulated creation", () => {
  const deployment = `
kind: Deployment
spec:
  paused: true   # @ci
  template:
    spec:
      hostname: web             # @ci
      serviceAccount: web       # @installer=Update
      serviceAccountName: web   # @installer=Update
`;
  const account = fieldPath("spec", "template", "spec", "serviceAccount");
  const accountName = fieldPath("spec", "template", "spec", "serviceAccountName");

  test("gets back one of two fields that default to each other, but not both", () => {
    const snapshot = readExport(deployment, "manager=ci");
    expect(listFieldsNotRecreated(snapshot, [account])).toEqual([]);
    expect(listFieldsNotRecreated(snapshot, [account, accountName])).toEqual([account, accountName]);
  });

  test("names no default that is copied from a field which goes too", () =>
    expect(findUnownedFields(readExport(deployment, "manager=ci")).flatMap(({ lack }) => lack ?? [])).toEqual([
      "serviceAccountName",
    ]));
});
