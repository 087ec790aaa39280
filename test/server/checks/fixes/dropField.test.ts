import { describe, expect, test } from "vitest";
import { checkFixAll } from "../../../support/check.ts";
import { checkResolution, readMenuIds } from "../../../support/resolutions.ts";

test("removes the field, its comment and its emptied parent", () =>
  checkResolution(
    `
//- manifest
kind: Deployment
metadata:
  labels:
    app: web
spec:
  replicas: 3 # before the HPA came
//- live
spec:
  replicas: 5        # @hpa=Update/scale
`,
    "leave",
    `kind: Deployment
metadata:
  labels:
    app: web
`,
  ));

describe("an autoscaler's replicas", () => {
  const scaled = (how: string, owner = "@kube-controller-manager=Update/scale"): string =>
    `\n//- manifest ${how}\nkind: Deployment\nspec:\n  replicas: 3\n  minReadySeconds: 5\n//- live\nspec:\n  replicas: 5   # ${owner}\n`;

  test("removal is preferred, but never runs on save", async () => {
    const fixture = scaled("");
    expect((await readMenuIds(fixture))[0]).toBe("★ leave");
    checkFixAll(fixture, "kind: Deployment\nspec:\n  minReadySeconds: 5\n");
    checkFixAll(fixture, undefined, false);
  });

  test.each(["@kubectl=Update/scale", "@ops", "@kube-controller-manager=Update/scale @ops"])(
    "fix all keeps replicas set by %s",
    (owner) => checkFixAll(scaled("", owner), undefined),
  );
});

describe("removing another manager's field is not preferred, since the file must still create the object", () => {
  test.each([
    [
      "NetworkPolicy",
      "podSelector: {}\n  ingress:\n    - from: [{ podSelector: {} }]",
      "podSelector: {}\n  ingress: [{}]   # @ops=Update",
    ],
    ["Service", "selector: { app: web, tier: one }", "selector: { app: web }   # @ops=Update"],
    ["Deployment", "paused: true", "paused: false   # @ops=Update"],
  ])("%s: it is offered, and fix all does not make it", async (kind, ours, live) => {
    const fixture = `\n//- manifest\nkind: ${kind}\nspec:\n  ${ours}\n//- live\nspec:\n  ${live}\n`;
    expect(await readMenuIds(fixture)).toContain("leave");
    checkFixAll(fixture, undefined);
  });
});

describe("removal is preferred if a controller sets the field on every cluster", () => {
  const webhook = (bundle: string, annotation: string, owner: string): string => `
//- manifest
kind: ValidatingWebhookConfiguration
metadata: { name: web, annotations: { ${annotation} } }
webhooks:
  - name: a.example.dev
    clientConfig:
      url: https://a.example.dev
      caBundle: ${bundle}
//- live
metadata: { name: web }
webhooks:
  - name: a.example.dev
    clientConfig:
      caBundle: TElWRQ==   # @${owner}
`;
  const long = "TE9ORyBFTk9VR0ggVE8gQkUgQSBDRVJUSUZJQ0FURSBBVVRIT1JJVFk=";
  test.each([
    ["an injector owns it", long, "a: x", "cert-manager-cainjector=Update", true],
    ["the file requests injection", long, "cert-manager.io/inject-ca-from: shop/web", "ops", true],
    ["the file's value is empty", '""', "a: x", "kube-webhook-certgen=Update", true],
    ["a manually set CA bundle", long, "a: x", "ops", false],
    ["a manually set CA bundle that looks like a placeholder", "Cg==", "a: x", "ops", false],
  ])("%s", (_, bundle, annotation, owner, preferred) => {
    const fixture = webhook(bundle, annotation, owner);
    checkFixAll(
      fixture,
      preferred ? fixture.slice("\n//- manifest\n".length, fixture.indexOf("      caBundle")) : undefined,
      false,
    );
  });
});

const printAnnotatedFixture = (manifest: string, live: string, force = ""): string => `
//- manifest ${force}
${manifest}
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: "{}"   # @kubectl-client-side-apply=Update
${live}
`;

test("offered only if an owner remains after kubectl migrates the client-side entry", async () => {
  const offered = (owners: string): Promise<readonly string[]> =>
    readMenuIds(printAnnotatedFixture("kind: ConfigMap\ndata:\n  a: x\n  b: z", `data:\n  a: old   # ${owners}`));
  expect(await offered("@kubectl-client-side-apply=Update @hpa=Update")).toContain("leave");
  expect(await offered("@kubectl-client-side-apply=Update")).not.toContain("leave");
});

test("a container's image cannot be left out", async () => {
  expect(
    await readMenuIds(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: app
          image: app:1
//- live
spec:
  template:
    spec:
      containers:
        - name: app
          image: app:2   # @kubectl-set=Update
`),
  ).toEqual(["take-theirs", "keep-mine"]);
});

test.each([
  ["the definition, which others use", "a: &value x\n  b: *value", ["take-theirs", "keep-mine"]],
  ["one use of it", "z: &value x\n  a: *value", ["take-theirs", "leave", "keep-mine"]],
])("a field with an anchor can be removed only if no alias needs it: %s", async (_, data, offered) => {
  expect(
    await readMenuIds(`
//- manifest
kind: ConfigMap
data:
  ${data}
//- live
data:
  a: old   # @other
`),
  ).toEqual(offered);
});
