/** Commands to copy: their content, and when they are not offered. test/cluster/fixes.test.ts runs them on a real server. */
import { describe, expect, test } from "vitest";
import { commandsOf, fixIds, fixTitles } from "../../../support/check.ts";

const at = "--context=prod --namespace=shop";

describe("the deployer's own apply is forced", () => {
  const conflict = (options: {
    readonly manifest?: string;
    readonly labels?: string;
    readonly live?: string;
    readonly owner?: string;
    readonly annotation?: string;
  }) => `
//- manifest ${options.manifest ?? "manager=team-cd"}
kind: Deployment
metadata: { name: web, namespace: shop, labels: { app: web${options.labels ?? ""} } }
spec:
  template:
    spec:
      containers:
        - name: app
          image: registry.example.dev/shop/app:1
//- live ${options.live ?? "context=prod"}
metadata:
  name: web
  namespace: shop
  resourceVersion: "7"
  labels:
    tier: back   # @ops
${options.annotation ?? ""}
spec:
  template:
    spec:
      containers:
        - name: app
          image: registry.example.dev/shop/app:2   # ${options.owner ?? "@kubectl-set=Update"}
`;
  const lastApplied = (owners: string): string =>
    `  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: "{}"   # ${owners}`;
  const command = (name: string): string => `kubectl apply --server-side --force-conflicts ${name}-f /shop/web.yaml ${at}`;

  test.each([
    ["names the saved file and the deployer's field manager", "manager=team-cd", command("--field-manager=team-cd ")],
    ["omits kubectl's default field manager", "manager=kubectl", command("")],
    ["Helm takes both flags together", "manager=helm", "--server-side=true --force-conflicts"],
    ["Pulumi takes an annotation", "manager=pulumi-kubernetes-1a2b", 'pulumi.com/patchForce: "true"'],
    ["Terraform takes an option", "manager=Terraform", "field_manager {\n  force_conflicts = true\n}"],
    ["a quote cannot end the string in PowerShell", "manager=';calc;'", command(`'--field-manager='"'"';calc;'"'"'' `)],
    ["nor can a typographic quote", "manager=\u2018;calc;\u201b", command(`'--field-manager='"\u2018"';calc;'"\u201b"'' `)],
    ["no command for a backslash before a quote, which fish would misread", "manager=a\\';calc;'", undefined],
    ["no command for other tools", "manager=kapp-server-side-fieldmanager", undefined],
  ])("%s", (_, manifest, copied) => expect(commandsOf(conflict({ manifest })).force).toBe(copied));

  test("the title names the field, and how many conflicts the command takes", () => {
    expect(fixTitles(conflict({})).at(-1)).toMatch(/\.image$/);
    const two = conflict({ labels: ", tier: front" }).replace(
      "image: registry.example.dev/shop/app:1",
      "image: $0registry.example.dev/shop/app:1",
    );
    expect(fixTitles(two).at(-1)).toMatch(/force-apply 2 fields$/);
  });

  test("with a saved live object only the flag is copied, since the context is unknown", () => {
    expect(commandsOf(conflict({ live: "" })).force).toBe("--force-conflicts");
    expect(fixTitles(conflict({ live: "" })).at(-1)).toBe("Copy flag to force-apply containers[app].image");
  });

  test.each([
    ["rendered chart output", conflict({ labels: ", app.kubernetes.io/managed-by: Helm" })],
    ["an autoscaler's field", conflict({ owner: "@vpa-updater=Update" })],
    ["a placeholder", conflict({ labels: `, tier: back, version: "\${VERSION}"` })],
    [
      "a deployer that applied more fields, which would be deleted",
      conflict({}).replace("app:2   #", "app:2   #").replace("tier: back   # @ops", "more: x   # @team-cd"),
    ],
    ["a client-side entry that kubectl would take over", conflict({ annotation: lastApplied("@kubectl-client-side-apply=Update") })],
    ["a last-applied annotation without an owner", conflict({ annotation: lastApplied("") })],
  ])("not offered for %s", (_, fixture) => expect(commandsOf(fixture.replace("image: reg", "image: $0reg")).force).toBeUndefined());

  test("says so if it drops items that no controller restores", () => {
    const head = 'kind: PodTemplate\nmetadata:\n  resourceVersion: "7"\ntemplate:\n  spec:\n    tolerations:';
    const fixture = (owner: string): string =>
      `\n//- manifest\n${head} $0[{ key: a }]\n//- live\n${head} # @${owner}\n      - key: a\n      - key: b`;
    const findForce = (owner: string): string | undefined => fixTitles(fixture(owner)).find((title) => title.includes("force-apply"));
    expect(findForce("kubectl-patch=Update")).toMatch(/\(drops others' items\)$/);
    expect(findForce("injector=Update")).toMatch(/\(won't last\)$/);
    expect(fixIds(fixture("kubectl-patch=Update"))[0]).toBe("use-live-value");
  });

  test("offers to skip a chart's crds folder for a CRD applied by kubectl", () => {
    const scope = (value: string, owner = ""): string => `spec:\n  scope: ${value}${owner}\n`;
    const fixture = (owner: string): string =>
      `\n//- manifest manager=helm\nkind: CustomResourceDefinition\n${scope("Cluster")}//- live\n${scope("Namespaced", ` # @${owner}`)}`;
    expect(fixTitles(fixture("kubectl"))).toContain("Copy Helm's flag to skip the chart's crds folder");
    expect(fixTitles(fixture("ops")).join()).not.toContain("crds");
  });

  test("the field manager that applied the whole release before is offered first", () => {
    const before = conflict({ owner: "@helm" }).replace("tier: back   # @ops", "app: web   # @helm").replace("image: reg", "image: $0reg");
    expect(fixTitles(before)[0]).toBe("Copy --field-manager=helm, the name used before");
    expect(fixTitles(before.replace("labels: { app: web }", "labels: {}")).join()).not.toContain("--field-manager");
    expect(fixTitles(conflict({ owner: "@ops" })).join()).not.toContain("--field-manager");
  });

  test("the command for a Secret contains no value", () => {
    const fixture = "\n//- manifest\nkind: Secret\ndata: {a: eDE=}\n//- live context=prod\ndata:\n  a: eDI=   # @kubectl-edit=Update\n";
    expect(fixTitles(fixture)).toContainEqual(expect.stringMatching(/force-apply data\.a$/));
    expect(commandsOf(fixture).force).toBe(command("--field-manager=ci "));
  });
});

function toEntry(operation: string, data: object): object {
  return { apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: { "f:data": data }, manager: "ci", operation };
}

test("hand-over tests both whole entries, and not the resourceVersion that a status write changes", () =>
  expect(
    commandsOf(`
//- manifest
kind: ConfigMap
data:
  a: x$0
//- live context=it's
metadata: { name: web, namespace: shop, resourceVersion: "7" }
data:
  a: old   # @ci=Update
  c: x     # @ops
  b: x     # @ci=Update @ci
`)["hand-over"],
  ).toBe(
    `kubectl patch configmap/web --type=json -p '${JSON.stringify([
      { op: "test", path: "/metadata/managedFields/0", value: toEntry("Update", { "f:a": {}, "f:b": {} }) },
      { op: "test", path: "/metadata/managedFields/2", value: toEntry("Apply", { "f:b": {} }) },
      { op: "add", path: "/metadata/managedFields/-", value: { ...toEntry("Update", {}), fieldsV1: {} } },
      { op: "add", path: "/metadata/managedFields/-", value: toEntry("Apply", { "f:a": {}, "f:b": {} }) },
    ])}' '--context=it'"'"'s' --namespace=shop`,
  ));

test.each([
  ["  b: x     # @ci=Update\n  c: x     # @ci=Update @ops", /\bremove 2 fields\b/],
  ["  c: x     # @ci=Update @ops", /\bremove 1 field\b/],
])("the hand-over title counts the fields that will be removed, with the last-applied annotation: %j", (others, told) =>
  expect(
    fixTitles(`
//- manifest
kind: ConfigMap
metadata: { name: web, namespace: shop }
data:
  a: x$0
//- live context=prod
metadata:
  name: web
  namespace: shop
  resourceVersion: "7"
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: "{}"   # @ci=Update
data:
  a: old   # @ci=Update
${others}
`),
  ).toContainEqual(expect.stringMatching(told)),
);

test.each([
  [
    "the before-first-apply entry",
    "before-first-apply",
    "data:\n  a: new$0\n  b: x",
    "Copy command to merge the old entry of before-first-apply",
  ],
  ["a restore tool's entry", "gkebackup", "$0data:\n  a: old", "Copy command to merge the old entry (will remove 1 field)"],
])("an ownerless entry can be merged once the applier has its own: %s", (_, nobody, data, title) => {
  const live = (owners: string): string =>
    `\n//- manifest\nkind: ConfigMap\n${data}\n//- live context=prod\nmetadata: { name: web, namespace: shop, resourceVersion: "7" }\ndata:\n  a: old   # ${owners}\n  b: x     # ${owners}\n`;
  const nobodys = `@${nobody}=Update`;
  expect(fixTitles(live(`@ci ${nobodys}`))[0]).toBe(title);
  expect(commandsOf(live(`@ci ${nobodys}`))["hand-over"]).toContain(`"fieldsV1":{},"manager":"${nobody}","operation":"Update"}}]`);
});

describe("removing live fields that no apply deletes", () => {
  test("the patch tests the values first, and removes list items from the end", () =>
    expect(
      commandsOf(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
//- live context=prod
metadata: { name: web, namespace: shop, resourceVersion: "7" }
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
            - name: B    # .@kubectl-edit=Update @kubectl-edit=Update
              value: b   # @kubectl-edit=Update
            - name: C    # .@kubectl-edit=Update @kubectl-edit=Update
`)["remove-live"],
    ).toBe(
      `kubectl patch Deployment.v1.apps/web --type=json -p '${JSON.stringify([
        { op: "test", path: "/spec/template/spec/containers/0/name", value: "web" },
        { op: "test", path: "/spec/template/spec/containers/0/env/1", value: { name: "B", value: "b" } },
        { op: "test", path: "/spec/template/spec/containers/0/name", value: "web" },
        { op: "test", path: "/spec/template/spec/containers/0/env/2", value: { name: "C" } },
        { op: "remove", path: "/spec/template/spec/containers/0/env/2" },
        { op: "remove", path: "/spec/template/spec/containers/0/env/1" },
      ])}' ${at}`,
    ));

  const secret = (metadata: string, data: string): string =>
    `\n//- manifest\nkind: Secret\nmetadata: { name: web, namespace: shop }\ndata:\n  a: eDE=\n//- live context=prod\nmetadata:\n  name: web\n  namespace: shop\n  resourceVersion: "7"${metadata}\ndata:\n  a: eDE=${data}\n`;

  test("escapes slashes in keys, and quotes no value of a Secret", () =>
    expect(commandsOf(secret("\n  annotations:\n    a/~b: x   # @kubectl-edit=Update", ""))["remove-live"]).toBe(
      `kubectl patch secret/web --type=json -p '${JSON.stringify([
        { op: "test", path: "/metadata/resourceVersion", value: "7" },
        { op: "remove", path: "/metadata/annotations/a~1~0b" },
      ])}' ${at}`,
    ));

  test("not offered for a Secret's key, which may have no other copy", () =>
    expect(commandsOf(secret("", "\n  b: eDE=   # @kubectl-edit=Update"))).toEqual({}));

  test("not offered if the next apply removes the field", () =>
    expect(
      commandsOf(`
//- manifest with=client-side
kind: ConfigMap
data: { a: x }
//- live context=prod
metadata:
  name: web
  namespace: shop
  resourceVersion: "7"
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"data":{"a":"x","b":"x"}}'
data:
  a: x
  b: y      # @kubectl-edit=Update
`),
    ).toEqual({}));
});
