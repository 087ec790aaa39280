/**
 * A failure or a loss is located at the edit that causes it. `live.json` was saved after a sync by Argo CD 3.2.
 *
 * @module-tag kubectl
 */
import { globSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { checkWorkspaceRequest, unitProblemsRequest } from "../../../../shared/protocol/units.ts";
import { config, createApplication, print } from "../../../support/argoCommit.ts";
import { cli } from "../../../support/cli.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startWorkspace } from "../../../support/workspace.ts";

type Tree = Readonly<Record<string, string>>;
/** For each file: a text to replace and its replacement, a new text, or null to delete it. */
type Change = Readonly<Record<string, readonly [string, string] | string | null>>;

const folder = path.join(import.meta.dirname, "../../../data/causes");
const liveFile = path.join(folder, "live.json");
const argo: Tree = Object.fromEntries(
  globSync("**/*.yaml", { cwd: folder }).map((name) => [
    name.replaceAll("\\", "/"),
    readFileSync(path.join(folder, name), "utf8"),
  ]),
);
const againstBase = "--base main";
const sinceBase = `--changed-since main --live ${liveFile}`;
const againstLive = `--live ${liveFile}`;

function checkAfter(tree: Tree, change: Change, flags: string) {
  const { root, write, git } = repositoryWith(tree);
  git("remote", "add", "origin", "https://git.example.com/acme/gitops.git");
  for (const [name, edit] of Object.entries(change))
    if (edit === null) rmSync(path.join(root, name));
    else write(name, typeof edit === "string" ? edit : (tree[name] ?? "").replace(...edit));
  return cli(`check -R -f . ${flags}`, {
    cwd: root,
    variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
  });
}

/** The distinct lines that have an error or a warning. */
async function listBlamedLines(tree: Tree, change: Change, flags = againstBase): Promise<readonly string[]> {
  const { findings } = JSON.parse((await checkAfter(tree, change, `${flags} -o json`)).stdout) as JsonReport;
  const problems = findings.filter(({ severity }) => severity === "error" || severity === "warning");
  return [...new Set(problems.map(({ file, range }) => `${file}:${range.start.line}`))].sort();
}

const newNamespace: Change = { "apps/wiki.yaml": ["namespace: wiki", "namespace: docs"] };
const newName: Change = { "apps/wiki.yaml": ["name: wiki", "name: handbook"] };
const newImage: Change = { "wiki/deployment.yaml": ["wiki:5", "wiki:6"] };

describe("a project that refuses its Application", () => {
  const project = `apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: argocd}
spec:
  description: all teams
  sourceRepos: ["*"]
  destinations:
  - {server: "*", namespace: shop}
  - {server: "*", namespace: argocd}
`;
  const from = (folder: string) => ({ source: { repoURL: "https://git.example.com/acme/gitops.git", path: folder } });
  const tree = {
    "root.yaml": print(
      createApplication({ ...from("argo"), destination: { name: "in-cluster", namespace: "argocd" } }, "root"),
    ),
    "argo/project.yaml": project,
    "argo/apps.yaml": print(createApplication(from("app")), createApplication(from("gone"), "broken")),
    "app/config.yaml": print(config("a")),
  };

  test.each([
    ["a destination", project.replace("namespace: shop", "namespace: store"), 8],
    ["a new list", `${project}  namespaceResourceBlacklist: [{group: "", kind: ConfigMap}]\n`, 10],
  ])("is blamed at %s, and not for a build that failed before", async (_name, text, line) => {
    const change = { "argo/project.yaml": text.replace("all teams", "some teams") };
    expect(await listBlamedLines(tree, change)).toEqual([`argo/project.yaml:${line}`]);
  });

  test("is not blamed at the destination of another namespace", async () => {
    const refusing = project.replace("namespace: shop", "namespace: store");
    const change = { "argo/project.yaml": refusing.replace("namespace: store", "namespace: depot") };
    expect((await listBlamedLines({ ...tree, "argo/project.yaml": refusing }, change)).join()).not.toContain(
      "project.yaml",
    );
  });
});

describe("an ignore comment at the blamed line", () => {
  const ignore = (code: string): string => `# field-ownership-ignore: ${code} it is meant`;

  test.each([
    ["removes-object", []],
    ["apply-conflict", ["apps/wiki.yaml:16"]],
  ])("for %s leaves %j of a deletion", async (code, lines) => {
    const change: Change = { "apps/wiki.yaml": ["namespace: wiki", `namespace: docs ${ignore(code)}`] };
    for (const flags of [againstBase, againstLive])
      expect(await listBlamedLines(argo, change, flags), flags).toEqual(lines);
  });

  test("waives the failure of an object", async () => {
    const addLabel = (comment: string): Change => ({
      "wiki/kustomization.yaml": ["claim.yaml\n", `claim.yaml\ncommonLabels: {team: docs} ${comment}\n`],
    });
    expect(await checkAfter(argo, addLabel(""), againstBase)).toMatchObject({ code: 1 });
    const { code, stdout } = await checkAfter(argo, addLabel(ignore("immutable-field")), againstBase);
    expect(stdout).not.toContain("✗");
    expect(code).toBe(0);
  });

  test("gives no all-clear for a unit that does not build", async () => {
    const { stdout } = await checkAfter(
      argo,
      { "apps/files.yaml": ["path: files", `path: file ${ignore("build-fails")}`] },
      againstBase,
    );
    expect(stdout).not.toContain("✗");
    expect(stdout).toContain("not checked");
  });
});

describe("an Application", () => {
  test.each<[string, Change, string]>([
    ["another namespace", { ...newNamespace, ...newImage }, "apps/wiki.yaml:16"],
    ["another name", newName, "apps/wiki.yaml:4"],
    ["a path that does not exist", { "apps/files.yaml": ["path: files", "path: file"] }, "apps/files.yaml:13"],
    [
      "another path",
      { "apps/files.yaml": ["path: files", "path: new"], "new/a.yaml": argo["files/settings.yaml"] ?? "" },
      "apps/files.yaml:13",
    ],
    ["a renamed claim", { "wiki/claim.yaml": ["wiki-data", "pages"] }, "wiki/claim.yaml:4"],
  ])("%s, with and without a revision", async (_, change, line) => {
    for (const flags of [sinceBase, againstLive])
      expect(await listBlamedLines(argo, change, flags), flags).toEqual([line]);
  });

  test.each<[string, Change, string]>([
    ["another namespace", newNamespace, "apps/wiki.yaml:16"],
    [
      "a removed entry",
      { "wiki/kustomization.yaml": ["- claim", "# - claim"], ...newImage },
      "wiki/kustomization.yaml:3",
    ],
    [
      "a file deleted with its entry",
      { "wiki/claim.yaml": null, "wiki/kustomization.yaml": ["  - claim.yaml\n", ""] },
      "wiki/kustomization.yaml:2",
    ],
    [
      "a renamed file",
      { "wiki/claim.yaml": null, "wiki/pvc.yaml": argo["wiki/claim.yaml"] ?? "" },
      "wiki/kustomization.yaml:3",
    ],
    ["a file deleted from its folder", { "files/claim.yaml": null }, "apps/files.yaml:13"],
    ["its own file deleted", { "apps/wiki.yaml": null }, "root.yaml:13"],
    [
      "a name prefix",
      { "wiki/kustomization.yaml": ["claim.yaml\n", "claim.yaml\nnamePrefix: new-\n"], ...newImage },
      "wiki/kustomization.yaml:4",
    ],
  ])("%s, without a cluster", async (_, change, line) => {
    expect(await listBlamedLines(argo, change)).toEqual([line]);
  });

  test("an edit is not blamed for a deletion that the base already had", async () => {
    const { "files/claim.yaml": _, ...tree } = argo;
    const change: Change = {
      "apps/files.yaml": ["prune: true", "prune: true, selfHeal: true"],
      "files/settings.yaml": ['"5"', '"6"'],
    };
    expect(await listBlamedLines(tree, change, sinceBase)).toEqual(["files/settings.yaml:1"]);
  });
});

const claim = (name: string, className = "fast"): string => `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ${name}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ${className}
  resources: {requests: {storage: 1Gi}}
`;
const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {a: b}\n";
const flux: Tree = {
  "cluster/shop.yaml": `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec:
  path: ./prod
  targetNamespace: shop
  prune: true
  interval: 1h
  sourceRef: {kind: GitRepository, name: flux-system}
`,
  "prod/kustomization.yaml": "resources:\n- all.yaml\n- ../storage\n- ../empty\n",
  "prod/all.yaml": `${settings}---\n${claim("logs")}---\n${claim("cache")}`,
  "empty/kustomization.yaml": "resources: []\n",
  "storage/kustomization.yaml": "resources: [claim.yaml]\n",
  "storage/claim.yaml": claim("data"),
};

test.each<[string, Change, readonly string[]]>([
  [
    "another target namespace",
    { "cluster/shop.yaml": ["targetNamespace: shop", "targetNamespace: default"] },
    ["cluster/shop.yaml:6"],
  ],
  [
    "a removed base",
    { "prod/kustomization.yaml": ["- ../storage\n", ""], "cluster/shop.yaml": ["1h", "2h"] },
    ["prod/kustomization.yaml:3"],
  ],
  [
    "two removals, each at its place",
    { "prod/all.yaml": [`---\n${claim("logs")}`, ""], "storage/kustomization.yaml": "# none\nresources: []\n" },
    ["prod/all.yaml:5", "storage/kustomization.yaml:2"],
  ],
  [
    "an immutable field",
    { "storage/claim.yaml": ["fast", "slow"], "cluster/shop.yaml": ["1h", "2h"] },
    ["storage/claim.yaml:7"],
  ],
])("a Flux Kustomization: %s", async (_, change, lines) => {
  expect(await listBlamedLines(flux, change)).toEqual(lines);
});

test("a deleted overlay of a base that stays is named, beside other edits", async () => {
  const { "prod/kustomization.yaml": _, ...tree } = flux;
  const overlay = "prod/db/kustomization.yaml";
  const change: Change = { [overlay]: null, "cluster/shop.yaml": ["1h", "2h"] };
  const { stdout } = await checkAfter({ ...tree, [overlay]: "resources: [../../storage]\n" }, change, againstBase);
  expect(stdout).toContain(`${overlay.slice(1)} was deleted`);
});

test("the removal of an ApplicationSet's element is blamed at its line", async () => {
  const set = `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: files, namespace: argocd}
spec:
  generators:
  - list:
      elements:
      - team: red
      - team: green
      - team: blue
  template:
    metadata: {name: "files-{{team}}"}
    spec:
      project: default
      source: {repoURL: "https://git.example.com/acme/gitops.git", path: files}
      destination: {server: "https://kubernetes.default.svc", namespace: "{{team}}"}
      syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}
`;
  const change: Change = { "apps/files.yaml": ["      - team: green\n", ""] };
  expect(await listBlamedLines({ ...argo, "apps/files.yaml": set }, change)).toEqual(["apps/files.yaml:9"]);
});

describe("a chart", () => {
  const tree: Tree = {
    "app.yaml": (argo["apps/wiki.yaml"] ?? "").replace(
      "path: wiki",
      "path: chart\n    helm:\n      releaseName: wiki\n      valuesObject:\n        token: hunter2\n        kind: PersistentVolumeClaim",
    ),
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "None"}\n',
    "chart/templates/claim.yaml": claim("{{ .Release.Name }}-data").replace(
      "PersistentVolumeClaim",
      "{{ .Values.kind }}",
    ),
  };

  test("another release name, beside another edit", async () => {
    const change: Change = {
      "app.yaml": tree["app.yaml"]?.replace("Name: wiki", "Name: docs").replace("hunter2", "hunter3") ?? "",
    };
    expect(await listBlamedLines(tree, change)).toEqual(["app.yaml:15"]);
  });

  test("the only changed value is blamed, and shown only because the rendering has it", async () => {
    const { stdout } = await checkAfter(tree, { "app.yaml": ["PersistentVolumeClaim", "Hunter2"] }, againstBase);
    expect(stdout).toMatch(/Data loss.*\n +app\.yaml:18\n/);
    expect(stdout).toMatch(/token: •{7}\n.*kind: Hunter2\n/);
    expect(stdout).toContain("+ Hunter2 wiki/wiki-data");
    expect(stdout).not.toContain("hunter2");
  });

  test("of two changed values, none is blamed", async () => {
    const change: Change = {
      "app.yaml": ["hunter2\n        kind: PersistentVolumeClaim", "hunter3\n        kind: Other"],
    };
    const { stdout } = await checkAfter(tree, change, againstBase);
    expect(stdout).toMatch(/Data loss/);
    expect(stdout).not.toMatch(/Data loss.*\n +app\.yaml:1[78]\n/);
  });
});

describe("one cause is one problem", () => {
  const headline = /Data loss: .*PersistentVolumeClaim wiki\/wiki-data/;

  test("in the terminal, in annotations and in SARIF, while JSON has each finding", async () => {
    const [text = "", github = "", sarif = "", json = ""] = await Promise.all(
      ["text", "github", "sarif", "json"].map(
        async (format) => (await checkAfter(argo, newNamespace, `${sinceBase} -o ${format}`)).stdout,
      ),
    );
    expect(text.match(/^! .*/gm)).toEqual([expect.stringMatching(headline)]);
    expect(text).toMatch(/^- Deployment wiki\/wiki: to delete$/m);
    expect(github.match(/^::warning.*/gm)).toEqual([
      expect.stringMatching(/file=apps\/wiki\.yaml,line=16,.*Data loss/),
    ]);
    expect(JSON.parse(sarif).runs[0].results).toContainEqual(
      expect.objectContaining({
        level: "warning",
        relatedLocations: expect.arrayContaining([expect.objectContaining({ id: 0 })]),
      }),
    );
    expect((JSON.parse(json) as JsonReport).findings.filter(({ code }) => code === "removes-object")).toHaveLength(2);
  });

  test("in the Problems of Check Workspace", async () => {
    const tree = {
      ...argo,
      "apps/wiki.yaml": argo["apps/wiki.yaml"]?.replace("namespace: wiki", "namespace: docs") ?? "",
    };
    const { request, uriOf } = await startWorkspace({
      ...tree,
      "live/live.json": readFileSync(liveFile, "utf8"),
      ".git/HEAD": "",
    });
    await request(checkWorkspaceRequest, { uris: Object.keys(tree).map(uriOf) });
    const problems = await request(unitProblemsRequest, { tabs: [], previewed: [] });
    expect(problems.filter(({ severity }) => severity === "warning")).toMatchObject([
      {
        uri: uriOf("apps/wiki.yaml"),
        range: { start: { line: 15 } },
        message: expect.stringMatching(headline),
        related: expect.arrayContaining([
          expect.objectContaining({ message: expect.stringContaining("Deployment wiki/wiki") }),
        ]),
      },
    ]);
  });
});
