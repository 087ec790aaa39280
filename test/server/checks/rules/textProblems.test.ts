import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics, fixIds } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const list = (lost: string): string => `//- manifest
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: a, namespace: shop}
  data: {k: "1"}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: b, namespace: shop}
  data:
    k: "1"
    k: "2"
${lost}`;

test("a problem belongs to the object that contains it, otherwise to the first", () => {
  const found = readFixture(list("...\nlost\n")).snapshots.map((snapshot) =>
    checkSnapshot(snapshot).map(({ code }) => code),
  );
  expect(found).toEqual([["text-after-document-end"], ["yaml-duplicate-key"]]);
});

test("each overridden duplicate key is reported", () =>
  checkDiagnostics(`//- manifest
kind: ConfigMap
data:
  a: "1"
  ^ warning yaml-duplicate-key 💡 "a"
  a: "2"
  ^ warning yaml-duplicate-key 💡 "a"
  b: "1"
  a: "3"
`));

test("duplicate keys in a list item, and without a fix inside a duplicated map", () => {
  checkDiagnostics(`//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: app
          image: a
          ^^^^^ warning yaml-duplicate-key 💡 "image"
          image: b
`);
  checkDiagnostics(`//- manifest
kind: ConfigMap
data:
^^^^ warning yaml-duplicate-key 💡 "data"
  k: a
  ^ warning yaml-duplicate-key "k"
  k: b
data:
  k: c
`);
});

test("a comment suppresses the finding, and it needs no live object", () => {
  checkDiagnostics(`//- manifest
kind: ConfigMap
data:
  # field-ownership-ignore: yaml-duplicate-key the generator writes it
  a: "1"
  a: "2"
//- live state=denied
`);
  checkDiagnostics(`//- manifest manager=auto
kind: ConfigMap
data:
  a: "1"
  ^ warning yaml-duplicate-key 💡
  a: "2"
//- live state=unreachable
`);
});

test("no fix for a duplicate key whose anchor is in use", () =>
  expect(
    fixIds(`//- manifest
kind: ConfigMap
data:
  a: &one "1"
  a: "2"
  b: *one
`),
  ).toEqual([]));
