/** test/controllers/settling tries the same kinds of objects, and each fix, with the real Argo CD. */
import { cpSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { checkDiagnostics, checkFix, fixIds } from "../../../support/check.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";

function application(spec = "{}", annotations = "{}"): string {
  return `//- deployer\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop, annotations: ${annotations}}\nspec: ${spec}\n`;
}

const serverSide = "{syncPolicy: {syncOptions: [ServerSideApply=true]}}";
const clientSideManifest = "//- manifest manager=argocd-controller with=client-side";
const serverSideManifest = "//- manifest manager=argocd-controller force=on";

describe("defaults in a custom resource's list", () => {
  const definition = `//- definition
type: object
properties:
  spec:
    type: object
    properties:
      backends: {type: array, items: {type: object, properties: {name: {type: string}, weight: {type: integer, default: 1}}}}
`;
  const widget = (mark = ""): string =>
    `\nkind: Widget\nspec:\n  backends:\n${mark}    - name: a\n    - name: b\n      weight: 5\n`;

  test("remain under server-side apply, until they are written", () => {
    const mark =
      "  ^^^^^^^^ warning stays-out-of-sync 💡 Application shop will stay OutOfSync: the server adds weight to backends\n";
    const source = serverSideManifest + widget(mark) + definition + application(serverSide);
    checkDiagnostics(source);
    checkFix(source, "write-as-stored", widget().slice(1).replace("- name: a\n", "- name: a\n      weight: 1\n"));
  });

  test.each([
    ["client-side", clientSideManifest, application()],
    [
      "server-side diff",
      serverSideManifest,
      application(serverSide, "{argocd.argoproj.io/compare-options: ServerSideDiff=true}"),
    ],
    ["an ignore rule", serverSideManifest, ignoring(".spec.backends[]?.weight")],
    ["an ignore rule that is not modelled", serverSideManifest, ignoring(".spec | .. | .weight?")],
    ["an unknown Application", serverSideManifest, ""],
  ])("are not reported with %s", (_, manifest, deployer) =>
    checkDiagnostics(manifest + widget() + definition + deployer),
  );

  function ignoring(jqPath: string): string {
    return application(
      `${serverSide.slice(0, -1)}, ignoreDifferences: [{group: "*", kind: Widget, jqPathExpressions: ["${jqPath}"]}]}`,
    );
  }
});

test("an empty value that the server fills in stays OutOfSync, and has a fix", () => {
  const source = `${clientSideManifest}
kind: Service
spec:
  clusterIP: ""
  ^^^^^^^^^ warning stays-out-of-sync 💡 the server fills in the empty clusterIP. Remove the line
  ports: [{port: 80}]
${application()}`;
  checkDiagnostics(source);
  expect(fixIds(source)).toEqual(["★ write-as-stored"]);
});

test("a dropped value stays OutOfSync in a kind that Argo CD has no Go type for", () =>
  checkDiagnostics(`${clientSideManifest}
kind: CustomResourceDefinition
metadata: {name: runners.example.dev}
spec:
  group: example.dev
  preserveUnknownFields: false
  ^^^^^^^^^^^^^^^^^^^^^ warning stays-out-of-sync 💡 the server does not store preserveUnknownFields: false
${application()}`));

test("an atomic map into which the server writes a zero value stays OutOfSync", () =>
  checkDiagnostics(`${serverSideManifest}
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          image: web:1
          env:
            - name: CPUS
              valueFrom:
                resourceFieldRef: {resource: limits.cpu}
                ^^^^^^^^^^^^^^^^ warning stays-out-of-sync 💡 the server adds divisor to
${application(serverSide)}`));

test("empty values and other spellings that the Go type normalises have no finding", () =>
  checkDiagnostics(`${clientSideManifest}
kind: Deployment
spec:
  paused: false
  template:
    spec:
      tolerations: []
      containers: [{name: web, image: "web:1", imagePullPolicy: "", resources: {requests: {cpu: 0.1m}}}]
${application()}`));

describe("a child Application", () => {
  const child = (spec: string): string =>
    `${clientSideManifest}\napiVersion: argoproj.io/v1alpha1\nkind: Application\nspec:\n${spec}${application()}`;

  test("loses the empty values of its Go type, and keeps the others", () =>
    checkDiagnostics(
      child(`  revisionHistoryLimit: 0
  sources:
    - helm:
        valuesObject: {debug: false}
  source:
    path: web
    directory: {recurse: false}
    ^^^^^^^^^ warning stays-out-of-sync 💡 Argo CD removes source.directory when it syncs this Application. Remove it
  ignoreDifferences:
    - kind: Service
      group: ""
      ^^^^^ warning stays-out-of-sync 💡 Argo CD removes
  syncPolicy: {automated: {prune: false}}
`),
    ));

  test("blames nobody for a value that Argo CD has removed since the last sync", () => {
    const applied = JSON.stringify({ spec: { source: { path: "web", directory: { recurse: false } } } });
    checkDiagnostics(
      child(`  source:
    path: web
    directory: {recurse: false}
    ^^^^^^^^^ warning stays-out-of-sync 💡 Argo CD removes source.directory
//- live
metadata:
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '${applied}' # @argocd-controller=Update
spec:
  source:
    path: web # @argocd-controller=Update
`),
    );
  });

  test("keeps a map that loses all its fields", () => {
    const source = child(
      "  syncPolicy:\n    retry:\n      limit: 0\n      ^^^^^ warning stays-out-of-sync 💡 Write retry: {}\n",
    );
    checkDiagnostics(source);
    checkFix(
      source,
      "write-as-stored",
      "apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec:\n  syncPolicy:\n    retry: {}\n",
    );
  });
});

describe("a field that the autoscaler keeps rewriting", () => {
  const fixture = (
    manager: string,
    words: string,
    deployer: string,
  ): string => `//- manifest manager=${manager} force=on
kind: Deployment
spec:
  replicas: 3
  ^^^^^^^^ warning takes-over 💡 ${words}
//- live
spec:
  replicas: 5        # @kube-controller-manager=Update/scale
${deployer}`;
  const flux = (group: string, kind: string, spec: string): string =>
    `//- deployer\napiVersion: ${group}.toolkit.fluxcd.io/v1\nkind: ${kind}\nmetadata: {name: apps}\nspec: ${spec}\n`;
  const release = (driftDetection: string): string =>
    flux("helm", "HelmRelease", `{driftDetection: ${driftDetection}}`);
  const ignoringManager = `${serverSide.slice(0, -1)}, ignoreDifferences: [{group: apps, kind: Deployment, managedFieldsManagers: [kube-controller-manager]}]}`;

  test.each([
    ["argocd-controller", "raises it again, so Application shop will stay OutOfSync. Remove", application(serverSide)],
    ["argocd-controller", "raises it again. Remove", application(ignoringManager)],
    [
      "kustomize-controller",
      "raises it again, so Kustomization apps will keep correcting drift",
      flux("kustomize", "Kustomization", "{}"),
    ],
    ["helm-controller", "raises it again, so HelmRelease apps will keep correcting drift", release("{mode: enabled}")],
    ["helm-controller", "raises it again, so HelmRelease apps will keep reporting drift", release("{mode: warn}")],
    ["helm-controller", "raises it again. Remove", release("{mode: enabled, ignore: [{paths: [/spec/replicas]}]}")],
    ["helm-controller", "raises it again. Remove", release("{mode: disabled}")],
  ])("%s: %s", (manager, words, deployer) => checkDiagnostics(fixture(manager, words, deployer)));
});

describe("a StatefulSet that the real Argo CD never called Synced", () => {
  async function check(
    editLive: (text: string) => string,
    edits: Readonly<Record<string, (text: string) => string>> = {},
  ): Promise<string> {
    const { root, write } = folderWith({
      ".git/config": '[remote "origin"]\n\turl = https://git.example.test/acme/sts-ssa-vct.git\n',
    });
    cpSync("test/data/settling/claim-templates", root, { recursive: true });
    for (const [name, edit] of Object.entries({ "live.yaml": editLive, ...edits }))
      write(name, edit(readFileSync(`${root}/${name}`, "utf8")));
    return (await cli("check -f app -f argocd -R --live live.yaml", { cwd: root })).stdout;
  }
  const toSynced = (text: string): string => text.replaceAll("status: OutOfSync", "status: Synced");

  test("is explained at its line", async () =>
    expect(await check(String)).toMatch(
      /^! .*: Application sts-ssa-vct will stay OutOfSync: the server adds apiVersion and kind.*\n.*all\.yaml:21\n/m,
    ));

  test("is quiet if the live Application calls it Synced", async () =>
    expect(await check(toSynced)).not.toContain("OutOfSync"));

  test("is reported all the same if the commit changes how it is compared", async () => {
    const wasClientSide = (text: string): string =>
      toSynced(text).replaceAll("- ServerSideApply=true", "- Validate=true");
    expect(await check(wasClientSide)).toContain("will stay OutOfSync");
  });

  test("is quiet if server-side diff is on for all Applications", async () => {
    const parameters = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cmd-params-cm, namespace: argocd}\n";
    const output = await check((text) => `${text}---\n${parameters}data: {controller.diff.server.side: "true"}\n`);
    expect(output).not.toContain("will stay OutOfSync");
  });
});

describe("an Application that is OutOfSync now", () => {
  const manifest = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "web", namespace: "shop" },
    data: { registry: "public" },
  };
  const spec = {
    source: { repoURL: "https://example.test/shop", path: "shop" },
    destination: { namespace: "shop", name: "in-cluster" },
  };
  const app = {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { name: "shop", namespace: "argocd" },
    spec,
  };
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(manifest) };
  const check = async (manager: string, operationState = {}): Promise<string> => {
    const entry = {
      manager,
      operation: "Update",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:data": { "f:registry": {} } },
    };
    const items = [
      {
        ...manifest,
        metadata: { ...manifest.metadata, annotations, managedFields: [entry] },
        data: { registry: "mirror" },
      },
      {
        ...app,
        status: {
          resources: [{ version: "v1", kind: "ConfigMap", ...manifest.metadata, status: "OutOfSync" }],
          operationState,
        },
      },
    ];
    const files = {
      "app.yaml": app,
      "shop/web.yaml": manifest,
      "live.json": { apiVersion: "v1", kind: "List", items },
    };
    const { root } = folderWith(
      Object.fromEntries(Object.entries(files).map(([name, object]) => [name, JSON.stringify(object)])),
    );
    return (await cli("check -f shop --live live.json --verbose", { cwd: root })).stdout;
  };

  test("because an admission webhook changes a value", async () => {
    expect(await check("argocd-controller")).toMatch(
      /! registry .* → .*so Application shop will stay OutOfSync. It came from admission/s,
    );
  });

  test("because a program has written again since the last self-heal", async () => {
    const sync = { autoHealAttemptsCount: 1, resources: [{ kind: "ConfigMap", name: "web" }] };
    const healed = { phase: "Succeeded", operation: { sync } };
    expect(await check("tuner", healed)).toContain("so Application shop will stay OutOfSync");
    expect(await check("tuner")).toContain("If that is written again, Application shop will stay OutOfSync");
    expect(await check("kubectl-edit", healed)).not.toContain("will stay OutOfSync");
  });
});
