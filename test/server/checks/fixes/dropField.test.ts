import { describe, expect, test } from "vitest";
import { checkFix, checkFixAll, fixIds, fixTitles } from "../../../support/check.ts";

test("removes the field, its comment and its emptied parent", () =>
  checkFix(
    `
//- manifest
kind: Deployment
metadata:
  labels:
    app: web
spec:
  replicas: 3 # before the autoscaler came
//- live
spec:
  replicas: 5        # @hpa=Update/scale
`,
    "drop-field",
    `kind: Deployment
metadata:
  labels:
    app: web
`,
  ));

describe("an autoscaler's replicas", () => {
  const scaled = (how: string, owner = "@kube-controller-manager=Update/scale"): string =>
    `\n//- manifest ${how}\nkind: Deployment\nspec:\n  replicas: 3\n  minReadySeconds: 5\n//- live\nspec:\n  replicas: 5   # ${owner}\n`;

  test("removal is preferred and names a new cluster's pod count, but never runs on save", () => {
    const fixture = scaled("");
    expect(fixIds(fixture)[0]).toBe("★ drop-field");
    expect(fixTitles(fixture)[0]).toMatch(/\b5\b.*\b1\b/);
    checkFixAll(fixture, "kind: Deployment\nspec:\n  minReadySeconds: 5\n");
    checkFixAll(fixture, undefined, false);
  });

  test("with force the title promises no replica count", () => expect(fixTitles(scaled("force=on"))[0]).not.toMatch(/\b5\b/));

  test.each(["@kubectl=Update/scale", "@ops", "@kube-controller-manager=Update/scale @ops"])(
    "removal is not preferred for replicas set by %s",
    (owner) => expect(fixIds(scaled("", owner))).not.toContainEqual(expect.stringContaining("★")),
  );
});

describe("removing another manager's field is not preferred, since the file must still create the object", () => {
  test.each([
    [
      "NetworkPolicy",
      "podSelector: {}\n  ingress:\n    - from: [{ podSelector: {} }]",
      "podSelector: {}\n  ingress: [{}]   # @ops=Update",
      false,
    ],
    ["Service", "selector: { app: web, tier: one }", "selector: { app: web }   # @ops=Update", false],
    ["Deployment", "paused: true", "paused: false   # @ops=Update", true],
  ])("%s: it is offered only if the field holds no items of the user's", (kind, ours, live, isOffered) => {
    const fixture = `\n//- manifest\nkind: ${kind}\nspec:\n  ${ours}\n//- live\nspec:\n  ${live}\n`;
    expect(fixIds(fixture).includes("drop-field")).toBe(isOffered);
    expect(fixIds(fixture)).not.toContainEqual(expect.stringContaining("★"));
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
    expect(fixIds(webhook(bundle, annotation, owner))[0] === "★ drop-field").toBe(preferred);
  });
});

const annotated = (manifest: string, live: string, force = ""): string => `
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

test("offered only if an owner remains after kubectl migrates the client-side entry", () => {
  const offered = (owners: string): readonly string[] =>
    fixIds(annotated("kind: ConfigMap\ndata:\n  a: x\n  b: z", `data:\n  a: old   # ${owners}`));
  expect(offered("@kubectl-client-side-apply=Update @hpa=Update")).toContain("drop-field");
  expect(offered("@kubectl-client-side-apply=Update")).not.toContain("drop-field");
});

test("a container's image cannot be left out", () => {
  expect(
    fixIds(`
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
  ).toEqual(["use-live-value", "force"]);
});

test.each([
  ["the definition, which others use", "a: &value x\n  b: *value", ["force"]],
  ["one use of it", "z: &value x\n  a: *value", ["use-live-value", "drop-field", "force"]],
])("an anchor: %s", (_, data, offered) => {
  expect(
    fixIds(`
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
