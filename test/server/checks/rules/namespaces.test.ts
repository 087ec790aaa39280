import { describe, expect, test } from "vitest";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const manifest = (mark: string, options = ""): string => `
//- manifest manager=ci ${options}
kind: ConfigMap
metadata:
  name: web
  namespace: shop
${mark === "" ? "" : `  ^^^^^^^^^ error ${mark}\n`}data:
  a: x
`;

describe.each(["missing", "terminating"])("a namespace that is %s", (space) => {
  const code = `namespace-${space}`;
  const absent = `//- live state=absent context=prod space=${space}`;

  test("is reported if the object does not exist", () => checkDiagnostics(`${manifest(code)}${absent}`));

  test("if assumed from the context, is reported at metadata with its source", () =>
    checkDiagnostics(`
//- manifest manager=ci
kind: ConfigMap
metadata: { name: web }
^^^^^^^^ error ${code} namespace shop (from context prod)
data:
  a: x
${absent} namespace=assumed
`));

  test.each(["denied", "unreachable", "noSuchKind", "stale"])(
    "is not reported if the object's state is unknown: %s",
    (state) => checkDiagnostics(`${manifest("")}//- live state=${state} space=${space}\ndata:\n  a: x    # @ci`),
  );

  test("is not reported for saved live objects", () =>
    checkDiagnostics(`${manifest("")}//- live state=absent space=${space}`));

  test("is not reported for text that does not parse", () =>
    checkDiagnostics(`
//- manifest manager=ci
kind: ConfigMap
metadata: {
data: { a: x }
${absent}
`));

  test("fails the apply, by any apply method", () => {
    for (const options of ["", "with=client-side", "with=helm3"]) {
      const [snapshot] = readFixture(`${manifest("", options)}${absent}`).snapshots;
      expect(snapshot && predict(snapshot).verdict, options).toBe("refused");
    }
  });

  test("is checked after schema validation", () => {
    const [snapshot] = readFixture(`${manifest("").replace("a: x", "a: [x]")}${absent}`).snapshots;
    expect(snapshot && predict(snapshot).serverMessage).toContain(".data.a");
  });
});

describe("-n", () => {
  test("a different namespace is a mismatch", () =>
    checkDiagnostics(`${manifest("namespace-mismatch", "namespace=staging")}`));

  test.each(["shop"])("%s is not a mismatch", (flag) => checkDiagnostics(manifest("", `namespace=${flag}`)));

  test("is ignored for cluster-scoped and unknown kinds", () => {
    for (const kind of ["ClusterRole", "Gadget"])
      checkDiagnostics(`
//- manifest manager=ci namespace=staging
kind: ${kind}
metadata:
  name: web
  namespace: shop
//- live state=denied
`);
  });

  test("is ignored if the namespace is a placeholder", () =>
    checkDiagnostics(manifest("", "namespace=staging").replace("namespace: shop", `namespace: "\${NS}"`)));

  test.each(["denied", "unreachable"])("is checked without a live object: %s", (state) =>
    checkDiagnostics(`${manifest("namespace-mismatch", "namespace=staging")}//- live state=${state} context=prod`),
  );

  test("is not checked in text that does not parse", () =>
    checkDiagnostics(manifest("", "namespace=staging").replace("data:", "data: [")));
});
