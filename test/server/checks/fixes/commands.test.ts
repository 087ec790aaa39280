/**
 * Commands to copy: their content, and when they are not offered. test/cluster/fixes.test.ts runs them on a real
 * server.
 */
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import type { Intent } from "../../../../shared/intents.ts";
import { commandsOf, fixTitles } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { listResolutions } from "../../../support/menu.ts";
import { openFindings, readApplyLine, readMenuIds, readResolution } from "../../../support/resolutions.ts";

const at = "--context=prod --namespace=shop";
const readCommand = async (intent: Intent, source: string): Promise<string | undefined> =>
  (await readResolution(source, intent))?.copies;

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
  const command = (name: string): string =>
    `kubectl apply --server-side --force-conflicts ${name}-f /shop/web.yaml ${at}`;

  test.each([
    ["names the saved file and the deployer's field manager", "manager=team-cd", command("--field-manager=team-cd ")],
    ["omits kubectl's default field manager", "manager=kubectl", command("")],
    ["Helm takes both flags together", "manager=helm", "--server-side=true --force-conflicts"],
    ["Pulumi takes an annotation", "manager=pulumi-kubernetes-1a2b", 'pulumi.com/patchForce: "true"'],
    ["Terraform takes an option", "manager=Terraform", "field_manager { force_conflicts = true }"],
    ["a quote cannot end the string in PowerShell", "manager=';calc;'", command(`'--field-manager='"'"';calc;'"'"'' `)],
    [
      "nor can a typographic quote",
      "manager=\u2018;calc;\u201b",
      command(`'--field-manager='"\u2018"';calc;'"\u201b"'' `),
    ],
    [
      "only the flag for a backslash before a quote, which fish would misread",
      "manager=a\\';calc;'",
      "--force-conflicts",
    ],
    ["no command for other tools", "manager=kapp-server-side-fieldmanager", undefined],
  ])("%s", async (_, manifest, copied) => expect(await readApplyLine(conflict({ manifest }))).toBe(copied));

  test("no force while another conflict has no choice", async () =>
    expect(
      await readApplyLine(conflict({ labels: ", tier: front" }).replace("image: reg", "image: $0reg")),
    ).toBeUndefined());

  test("with a saved live object only the flag is copied, since the context is unknown", async () => {
    expect(await readApplyLine(conflict({ live: "" }))).toBe("--force-conflicts");
  });

  test.each([
    ["rendered chart output", conflict({ labels: ", app.kubernetes.io/managed-by: Helm" })],
    ["a placeholder", conflict({ labels: `, tier: back, version: "\${VERSION}"` })],
    [
      "a deployer that applied more fields, which would be deleted",
      conflict({}).replace("app:2   #", "app:2   #").replace("tier: back   # @ops", "more: x   # @team-cd"),
    ],
    [
      "a client-side entry that kubectl would take over",
      conflict({ annotation: lastApplied("@kubectl-client-side-apply=Update") }),
    ],
  ])("only the flag is given for %s", async (_, fixture) =>
    expect(await readApplyLine(fixture.replace("image: reg", "image: $0reg"))).toBe("--force-conflicts"),
  );

  test("a last-applied annotation without an owner makes kubectl take nothing over, so the command is given", async () =>
    expect(await readApplyLine(conflict({ annotation: lastApplied("") }).replace("image: reg", "image: $0reg"))).toBe(
      command("--field-manager=team-cd "),
    ));

  test("says which items it drops, and that a name does not show whether they return", async () => {
    const head = 'kind: PodTemplate\nmetadata:\n  resourceVersion: "7"\ntemplate:\n  spec:\n    tolerations:';
    const fixture = (owner: string): string =>
      `\n//- manifest\n${head} $0[{ key: a }]\n//- live\n${head} # @${owner}\n      - key: a\n      - key: b`;
    const { effects = [] } = (await readResolution(fixture("kubectl-patch=Update"), "keep-mine"))?.resolution ?? {};
    expect(effects.flatMap(({ consequences }) => consequences.map(({ text }) => text)).join()).toMatch(
      /removes.*\bb\b/,
    );
    expect((await readResolution(fixture("injector=Update"), "keep-mine"))?.resolution?.nextApply).toBe(
      "contestedIfRewritten",
    );
  });

  test("offers to skip a chart's crds folder for a CRD applied by kubectl", () => {
    const scope = (value: string, owner = ""): string => `spec:\n  scope: ${value}${owner}\n`;
    const fixture = (owner: string): string =>
      `\n//- manifest manager=helm\nkind: CustomResourceDefinition\n${scope("Cluster")}//- live\n${scope("Namespaced", ` # @${owner}`)}`;
    expect(fixTitles(fixture("kubectl"))).toContain("Copy Helm's flag to skip the chart's crds folder");
    expect(fixTitles(fixture("ops")).join()).not.toContain("crds");
  });

  test("the field manager that applied the whole release before is named first", () => {
    const before = conflict({ owner: "@helm" })
      .replace("tier: back   # @ops", "app: web   # @helm")
      .replace("image: reg", "image: $0reg");
    const readAdvice = (source: string): string =>
      readFixture(source)
        .snapshots.flatMap((snapshot) => checkSnapshot(snapshot).map(({ advice }) => advice))
        .join();
    expect(readAdvice(before)).toMatch(/^This file was applied as helm before/);
    expect(readAdvice(before.replace("labels: { app: web }", "labels: {}"))).not.toContain("apply it as");
    expect(readAdvice(conflict({ owner: "@ops" }))).not.toContain("apply it as");
  });

  test("the command for a Secret contains no value", async () => {
    const fixture =
      "\n//- manifest\nkind: Secret\ndata: {a: eDE=}\n//- live context=prod\ndata:\n  a: eDI=   # @kubectl-edit=Update\n";
    expect(await readApplyLine(fixture)).toBe(command("--field-manager=ci "));
  });
});

function toEntry(operation: string, data: object): object {
  return { apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: { "f:data": data }, manager: "ci", operation };
}

test("hand-over tests both whole entries, and not the resourceVersion that a status write changes", async () =>
  expect(
    await readCommand(
      "take-over",
      `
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
`,
    ),
  ).toBe(
    `kubectl patch configmap/web --type=json -p '${JSON.stringify([
      { op: "test", path: "/metadata/managedFields/0", value: toEntry("Update", { "f:a": {}, "f:b": {} }) },
      { op: "test", path: "/metadata/managedFields/2", value: toEntry("Apply", { "f:b": {} }) },
      { op: "add", path: "/metadata/managedFields/-", value: { ...toEntry("Update", {}), fieldsV1: {} } },
      { op: "add", path: "/metadata/managedFields/-", value: toEntry("Apply", { "f:a": {}, "f:b": {} }) },
    ])}' '--context=it'"'"'s' --namespace=shop`,
  ));

test("an ownerless entry that conflicts can be taken over once the applier has its own", async () =>
  expect(await readCommand("take-over", ownerless("before-first-apply", "data:\n  a: new$0\n  b: x"))).toContain(
    printEmptyEntry("before-first-apply"),
  ));

test("an ownerless entry that keeps a removed field can be merged", async () => {
  const source = ownerless("gkebackup", "$0data:\n  a: old");
  expect(await readMenuIds(source)).toEqual(["take-theirs", "leave", "take-over", "keep-mine"]);
  expect(await readCommand("take-over", source)).toContain(printEmptyEntry("gkebackup"));
});

test("a removed field that a running manager keeps is no dispute", async () =>
  expect(await readMenuIds(ownerless("operator", "$0data:\n  a: old"))).toEqual(["keep-field"]));

test.each([
  ["ci=Update", ["take-over", "keep-mine"]],
  ["kubectl-edit=Update", ["keep-mine"]],
  ["legacy-controller=Update", ["keep-mine"]],
])("the half of a removed item that %s keeps has resolutions", async (owner, intents) => {
  const containers = "spec:\n  template:\n    spec:\n      containers:\n";
  const app = "      - name: app # .@ci @ci\n        image: app:1 # @ci\n";
  const proxy = `      - name: proxy # .@ci @ci .@${owner} @${owner}\n        image: proxy:1 # @ci\n`;
  const live = `metadata: { name: web, namespace: shop, resourceVersion: "7" }\n${containers}${app}${proxy}`;
  const { session, findings } = await openFindings(
    `\n//- manifest\nkind: Deployment\n${containers}${app}//- live context=prod\n${live}`,
  );
  const finding = findings.find(({ code }) => code === "invalid-field") ?? expect.unreachable();
  const resolutions = await listResolutions(session, "web.yaml", finding);
  expect(resolutions.map(({ id }) => id)).toEqual(intents);
  for (const { copies } of resolutions) expect(copies).toMatch(/^kubectl patch/);
});

describe("an object without managedFields", () => {
  const fixture = (liveOptions: string): string =>
    `\n//- manifest\nkind: $0ConfigMap\ndata:\n  a: new\n//- live ${liveOptions}\ndata:\n  a: old\n`;

  test("is forced by the resolution of its conflict", async () => {
    expect(fixTitles(fixture(""))).toEqual([]);
    expect(await readApplyLine(fixture("").replace("$0", "").replace("a: new", "a: $0new"))).toBe("--force-conflicts");
  });

  test("gets the force flag if it may have lost them only when it was saved", () =>
    expect(commandsOf(fixture("state=ownersUnknown"))).toEqual({ force: "--force-conflicts" }));
});

function ownerless(manager: string, data: string): string {
  const owners = `@ci @${manager}=Update`;
  return `\n//- manifest\nkind: ConfigMap\n${data}\n//- live context=prod\nmetadata: { name: web, namespace: shop, resourceVersion: "7" }\ndata:\n  a: old   # ${owners}\n  b: x     # ${owners}\n`;
}

function printEmptyEntry(manager: string): string {
  return `"fieldsV1":{},"manager":"${manager}","operation":"Update"}}]`;
}

describe("removing live fields that no apply deletes", () => {
  test("the patch tests the keys of list items first, and removes them from the end", async () =>
    expect(
      await readCommand(
        "keep-mine",
        `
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
`,
      ),
    ).toBe(
      `kubectl patch Deployment.v1.apps/web --type=json -p '${JSON.stringify([
        { op: "test", path: "/spec/template/spec/containers/0/name", value: "web" },
        { op: "test", path: "/spec/template/spec/containers/0/env/1/name", value: "B" },
        { op: "test", path: "/spec/template/spec/containers/0/name", value: "web" },
        { op: "test", path: "/spec/template/spec/containers/0/env/2/name", value: "C" },
        { op: "remove", path: "/spec/template/spec/containers/0/env/2" },
        { op: "remove", path: "/spec/template/spec/containers/0/env/1" },
      ])}' ${at}`,
    ));

  const secret = (metadata: string, data: string): string =>
    `\n//- manifest\nkind: Secret\nmetadata: { name: web, namespace: shop }\ndata:\n  a: eDE=\n//- live context=prod\nmetadata:\n  name: web\n  namespace: shop\n  resourceVersion: "7"${metadata}\ndata:\n  a: eDE=${data}\n`;

  test("escapes slashes in keys, and quotes no value of a Secret", async () =>
    expect(await readCommand("keep-mine", secret("\n  annotations:\n    a/~b: x   # @kubectl-edit=Update", ""))).toBe(
      `kubectl patch secret/web --type=json -p '${JSON.stringify([
        { op: "test", path: "/metadata/resourceVersion", value: "7" },
        { op: "remove", path: "/metadata/annotations/a~1~0b" },
      ])}' ${at}`,
    ));

  test("not offered for a Secret's key, which may have no other copy", async () =>
    expect(await readCommand("keep-mine", secret("", "\n  b: eDE=   # @kubectl-edit=Update"))).toBeUndefined());

  test("not offered if the next apply removes the field", async () =>
    expect(
      await readCommand(
        "keep-mine",
        `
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
`,
      ),
    ).toBeUndefined());
});
