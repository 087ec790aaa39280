import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { applier } from "../../../support/snapshots.ts";

describe("a co-owned field removed from the file", () => {
  test("stays, with one finding for sibling fields", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
^^^^ warning keeps-field 💡 Apply won't delete 2 fields (data.b and data.c)
  a: x
//- live
data:
  a: x         # @ci
  b: x         # @ci @ops
  c: x         # @ci @old=Update
`));

  test("stays if the applier sent it with an Update, before its first server-side apply", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
^^^^ information keeps-field Apply won't delete data.b (live "x"): "ops" sets it too
  a: x
//- live
data:
  a: x         # @ci=Update
  b: x         # @ci=Update @ops
`));

  test("an item of a list", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          env:
          ^^^ warning keeps-field 💡 Apply won't delete env[B]
            - name: A
//- live
spec:
  template:
    spec:
      containers:
        - name: web          # .@ci @ci
          env:
            - name: A        # .@ci @ci
            - name: B        # .@ci .@ops @ci @ops
              value: b       # @ci @ops
`));
});

describe("no finding", () => {
  test.each([
    ["never owned by the applier", "", "b: x         # @ops"],
    ["still in the file", "", "a: x         # @ci @ops"],
    ["client-side", "with=client-side", "b: x         # @ci @ops"],
  ])("%s", (_, options, live) =>
    checkDiagnostics(`
//- manifest ${options}
kind: ConfigMap
data:
  a: x
//- live
data:
  ${live}
`),
  );

  test.each(["denied", "stale", "ownersUnknown"])("the live object is %s", (state) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  a: x
//- live state=${state}
data:
  b: x
`),
  );

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data: {
  a: x
//- live
data:
  b: x       # @ci @ops
`));
});

describe("items of a list that was atomic when it was applied", () => {
  const widget = (servers: string, records: string): string => `
//- manifest manager=one
apiVersion: example.dev/v1
kind: Widget
${servers}
//- live
servers:       # ${records}
  - name: a
  - name: b
//- schema
types:
- name: root
  map:
    fields:
    - {name: apiVersion, type: {scalar: string}}
    - {name: kind, type: {scalar: string}}
    - {name: metadata, type: {namedType: any}}
    - name: servers
      type:
        list:
          elementRelationship: associative
          keys: [name]
          elementType: {map: {fields: [{name: name, type: {scalar: string}}]}}
- name: any
  scalar: untyped
  list: {elementType: {namedType: any}, elementRelationship: atomic}
  map: {elementType: {namedType: any}}
`;
  test("stay", () =>
    checkDiagnostics(
      widget(
        `servers:
^^^^^^^ hint keeps-field Apply won't delete servers[b]
  - name: a`,
        ".@one",
      ),
    ));
  test.each([
    ["all are in the file", "servers: [{name: b}, {name: a}]", ".@one"],
    ["another manager's entry", "servers: [{name: a}]", ".@two"],
    ["an item's key is a placeholder", 'servers: [{name: "<NAME>"}]', ".@one"],
  ])("no finding: %s", (_, servers, records) => checkDiagnostics(widget(servers, records)));

  test("no finding if the file is configured as partial", () => {
    const found = readFixture(widget("servers: [{name: a}]", ".@one")).snapshots.flatMap((snapshot) =>
      [false, true].map(
        (partial) => checkSnapshot({ ...snapshot, applier: applier("one", partial ? { partial } : {}) }).length,
      ),
    );
    expect(found).toEqual([1, 0]);
  });
});

test("serviceAccountName is restored from serviceAccount, and the advice is to write default", () => {
  const source = `
//- manifest
kind: PodTemplate
template:
  spec:
    containers: [{ name: app, image: "app:1" }]
//- live
template:
  spec:
    containers:
    - name: app             # @ci
      image: app:1          # @ci
    serviceAccountName: ci  # @ci
    serviceAccount: ci
`;
  checkDiagnostics(
    source.replace(
      "spec:\n",
      'spec:\n  ^^^^ warning keeps-field 💡 serviceAccountName (live "ci") … Write "default"\n',
    ),
  );
});
