/**
 * Ordinary pull requests, and what their reviewer is told. The repositories are in test/data/reviews.
 *
 * @module-tag kubectl
 */
import { createHash } from "node:crypto";
import { cpSync, readFileSync, rmSync, utimesSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import * as argo from "../../../support/argoCommit.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { configMap, deployment, fromConfigMap, kustomization, printObjects } from "../../../support/linkedObjects.ts";
import { repositoryIn, repositoryWith } from "../../../support/repository.ts";

const identity = ["-c", "user.name=Tester", "-c", "user.email=tester@example.org"];

/** Commits a copy of the folder, with these further files. */
function open(name: string, files: Readonly<Record<string, string>> = {}, remote = "team/deploy") {
  const folder = folderWith();
  cpSync(path.join(import.meta.dirname, "../../../data/reviews", name), folder.root, { recursive: true });
  for (const [file, text] of Object.entries(files)) folder.write(file, text);
  const repository = repositoryIn(folder);
  repository.git("remote", "add", "origin", `https://git.example.com/${remote}.git`);
  const read = (file: string): string => readFileSync(path.join(folder.root, file), "utf8");
  return {
    ...repository,
    read,
    edit: (file: string, from: string | RegExp, to: string) => folder.write(file, read(file).replace(from, to)),
    review: (flags = "-o markdown", base = "HEAD", variables = {}) =>
      cli(`check -R -f . --base ${base} --changed-since ${base} ${flags}`, { cwd: folder.root, variables }),
  };
}

test("an empty value that Argo CD drops from an Application is no change", async () => {
  const { edit, review } = open("phantom-diff");
  edit("apps/login.yaml", "0.1.0", "0.2.0");
  const { stdout } = await review();
  expect(stdout).toContain(": 1 to update");
  expect(stdout).not.toContain("skipCrds");
});

test("broken YAML fails the build once, at its line", async () => {
  const { edit, review } = open("syntax-error-reads-as-plan");
  edit("web/deployment.yaml", /$/, "        volumes:\n          - name: data\n");
  const { code, stdout } = await review();
  expect([code, stdout]).toEqual([
    1,
    expect.stringMatching(/^### Apply will fail\n.*invalid YAML.*web\/deployment.yaml:16/s),
  ]);
  expect(stdout).not.toContain("not checked");
});

test("a deletion is not reported at an unrelated new object", async () => {
  const { root, write, review } = open("deletion-names-other-object");
  rmSync(path.join(root, "all/metrics/old.yaml"));
  write("all/shop/prices.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: prices, namespace: shop}\n");
  expect((await review()).stdout).toMatch(
    /Apply will delete ConfigMap metrics\/old.*<br>` ConfigMap metrics\/old ` at .*all\/metrics\/old.yaml was deleted/,
  );
});

test("each change and failure names its cluster, and the image comes first", async () => {
  const { edit, review } = open("environments-not-named");
  edit("base/deployment.yaml", "1.0.0", "1.1.0");
  const { stdout } = await review();
  expect(stdout).toContain(
    "- ` registry.example.com/web:1.0.0 → 1.1.0 ` in ` Deployment shop/web of apps (clusters/prod, clusters/staging) `",
  );
  expect(stdout).not.toContain("```diff");
  edit("staging/kustomization.yaml", /$/, "  - ../base/deployment.yaml\n");
  expect((await review()).stdout).toMatch(/will fail.*<br>` apps \(clusters\/staging\) ` at/);
});

test("what breaks in several clusters is said once, above the diffs and in the headline", async () => {
  const web = deployment(fromConfigMap("a"));
  const { write, review } = open("environments-not-named", {
    "base/deployment.yaml": printObjects(web, configMap("a"), configMap("b")),
  });
  write("base/deployment.yaml", printObjects(deployment({ ...fromConfigMap("a"), name: "renamed", image: "web:2" })));
  const { stdout } = await review();
  expect(stdout).toMatch(
    /^### .*; 2 warnings\n.*#### Likely to break\n\n[^\n]*a of apps \(clusters\/prod, clusters\/staging\) ` at/s,
  );
  expect(stdout.match(/Keep it, or remove the reference/g)).toHaveLength(1);
  expect(stdout).not.toContain("To keep");
  expect(stdout).toContain("` web:1 → 2 `");
});

test("an edit of a generated text with a variable shows that edit", async () => {
  const { edit, review } = open("old-warnings-fill-comment", {
    "cluster/all.yaml": kustomization("all").replace(
      "prune:",
      "postBuild: {substituteFrom: [{kind: Secret, name: settings}]}, $&",
    ),
    "all/kustomization.yaml":
      "namespace: shop\nresources: [web.yaml]\nconfigMapGenerator: [{name: web, files: [web.ini]}]\n",
    "all/web.yaml": printObjects(deployment(fromConfigMap("web"))),
    "all/web.ini": `host=\${host}\nlevel=info\n`,
  });
  edit("all/web.ini", "info", "debug");
  const [edited = "", folded] = (await review()).stdout.split("<details><summary>Update: <code>Deployment");
  expect(folded).toContain("configMapRef");
  const changedLines = edited.match(/^[+-] {2}.*/gm)?.map((line) => line.replace(/-\w{10}$/, ""));
  expect(changedLines).toEqual(["-  name: web", "+  name: web", "-    level=info", "+    level=debug"]);
});

test("a plain manifest is named with its folder, and its syntax error with its line", async () => {
  const { edit, review } = open("phantom-diff", { "prod/a.yaml": printObjects(configMap("a")) });
  edit("prod/a.yaml", "info", "debug");
  expect((await review()).stdout).toContain("ConfigMap shop/a &#40;prod&#41;");
  edit("prod/a.yaml", /$/, " b: [\n");
  expect((await review()).stdout).toContain("prod/a.yaml:8");
});

test("a deletion by one of a template's edits names that template", async () => {
  const { root, write } = repositoryWith({
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": JSON.stringify({ dns: "None" }),
    "chart/templates/all.yaml": printObjects(
      configMap("a"),
      configMap("b", { of: "x{{ .Values.dns }}", level: "info" }),
    ),
  });
  write("chart/templates/all.yaml", printObjects(configMap("b", { of: "x{{ .Values.dns }}", level: "debug" })));
  const variables = { PATH: `${pathWithHelm()}${path.delimiter}${process.env.PATH}` };
  const { stdout } = await cli("check --helm chart --release shop --base HEAD", { cwd: root, variables });
  expect(stdout).toMatch(/^! .*delete ConfigMap shop\/a.*\n +chart.templates.all.yaml/m);
});

test.each([
  ["prod", true],
  ["staging", false],
])("a new object is shared only within a cluster: %s", async (cluster, isShared) => {
  const { write, review } = open("phantom-diff", {
    "clusters/prod/a.yaml": kustomization("a"),
    [`clusters/${cluster}/b.yaml`]: kustomization("b"),
    "a/own.yaml": printObjects(configMap("a")),
    "b/own.yaml": printObjects(configMap("b")),
  });
  for (const folder of ["a", "b"]) write(`${folder}/new.yaml`, printObjects(configMap("new")));
  expect((await review()).stdout.includes("is also applied by")).toBe(isShared);
});

test("a removal that only leaves its Application OutOfSync gets a comment", async () => {
  const { root, write } = repositoryWith({
    "argo/app.yaml": argo.print(argo.createApplication({ syncPolicy: { automated: {} } })),
    "app/all.yaml": argo.print(argo.config("a"), argo.config("b")),
  });
  write("app/all.yaml", argo.print(argo.config("a")));
  const { stdout } = await cli("check -R -f . --base HEAD -o markdown", { cwd: root });
  expect(stdout).toContain("Stays OutOfSync");
  expect(stdout).not.toContain("empty plan");
});

test("only the warnings that the base had are folded", async () => {
  const { edit, review } = open("old-warnings-fill-comment");
  edit("all/deployment.yaml", "1.0.0", "1.1.0");
  const { code, stdout } = await review("-o markdown --fail-on warning");
  expect([code, stdout]).toEqual([0, expect.stringContaining("<summary>4 problems that the base branch already had")]);
  edit("all/roles.yaml", "dns_role", "new_role");
  const { findings, preexisting } = JSON.parse((await review("-o json")).stdout);
  expect(findings).toMatchObject([{ message: expect.stringContaining("new_role") }]);
  expect(preexisting[0].findings).toHaveLength(3);
});

test("an unknown value is no gap while its object stays the same", async () => {
  const { edit, write, commit, review } = open("old-warnings-fill-comment");
  edit("cluster/all.yaml", /substitute:.*/s, "substituteFrom: [{kind: Secret, name: settings}]\n");
  edit("all/deployment.yaml", "spec:\n", "spec:\n  replicas: $" + "{count}\n");
  write(
    "parts/kustomization.yaml",
    "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [a.yaml]\n",
  );
  commit();
  write("parts/a.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: $" + "{app}\n");
  write("all/new.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: new, namespace: shop}\n");
  expect(await review("--strict")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(": 1 to create."),
  });
  edit("all/deployment.yaml", "{count}", "{other}");
  expect((await review("--strict")).code).toBe(1);
});

test("a chart that was not fetched shows its version and values, and the flag that renders it", async () => {
  const kustomization =
    "helmCharts:\n- {name: web, repo: https://charts.example.com, version: 1.0.0, valuesFile: values.yaml}\n";
  const values = "image: {tag: v1}\nreplicas: 1\npassword: planted-one\n";
  const { edit, review } = open("phantom-diff", { "web/kustomization.yaml": kustomization, "web/values.yaml": values });
  edit("web/kustomization.yaml", "1.0.0", "1.1.0");
  edit("web/values.yaml", /.*/s, "image: {tag: v2}\nreplicas: 2\npassword: planted-two\n");
  const { stdout } = await review();
  expect(stdout).toContain("add ` --fetch=charts.example.com `");
  expect(stdout).toContain("-helmCharts[web].version: 1.0.0\n+helmCharts[web].version: 1.1.0");
  expect(stdout).toContain("+replicas: 2\n+password: (hidden, changed)");
  expect(stdout).toContain("- ` image.tag: v1 → v2 ` in");
  expect(stdout).not.toContain("+image.tag");
  expect(stdout).not.toContain("planted");
});

describe("a values file whose release is not known", () => {
  const createSet = (name: string, source: string): string => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: ${name}, namespace: argocd}
spec:
  generators: [{clusters: {}}]
  template:
    metadata: {name: "{{name}}"}
    spec: {project: default, destination: {name: "{{name}}"}, sources: [{repoURL: "{{metadata.annotations.url}}", ${source}}]}
---
`;

  async function reviewEdit(file: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
    const { edit, review } = open("phantom-diff", { ...files, [file]: "replicas: 1\ntoken: planted-1\n" });
    edit(file, /1/g, "2");
    const { stdout } = await review();
    expect(stdout).toContain("+replicas: 2\n+token: (hidden, changed)");
    expect(stdout).toContain(`<summary>Update, not rendered: <code>${file}</code></summary>`);
    return stdout;
  }

  test("shows its diff", async () =>
    expect(await reviewEdit("web/values.yaml")).toContain("no known release takes this values file"));

  test("does not show keys that only moved", async () => {
    const { edit, review } = open("phantom-diff", {
      "web/values.yaml": "old: a\nregion: b\nreplicas: 1\nport: 80\nzone: c\n",
    });
    edit("web/values.yaml", /.+/s, "zone: c\nport: 80\nadded: d\nreplicas: 2\nregion: b\n");
    const { stdout } = await review();
    expect(stdout.match(/^[+-]\w.*/gm)?.sort()).toEqual([
      "+added: (hidden)",
      "+replicas: 2",
      "-old: (hidden)",
      "-replicas: 1",
    ]);
  });

  test.each(["$values/roles/{{name}}/web.yaml", "/roles/edge/web.yaml", "../../roles/{{name}}/web.yaml"])(
    "affects the generators that name it as %s",
    async (valuesFile) => {
      const source = `path: charts/web, helm: {valueFiles: ["${valuesFile}"]}`;
      const sets = createSet("first", source) + createSet("second", source) + createSet("other", "path: charts/web");
      const stdout = await reviewEdit("roles/edge/web.yaml", { "sets/sets.yaml": sets });
      expect([...new Set(stdout.match(/(?<=ApplicationSet )\w+/g))]).toEqual(["first", "second"]);
    },
  );
});

describe("a chart value", () => {
  const PATH = `${pathWithHelm()}${path.delimiter}${process.env.PATH}`;
  const chart = (version: string, key: string) => ({
    "chart/Chart.yaml": `apiVersion: v2\nname: shop\nversion: ${version}\n`,
    "chart/values.yaml": JSON.stringify({ dns: "None", [key]: "info", spare: "a" }),
    "chart/templates/web.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  level: {{ .Values.${key} }}\n`,
  });
  async function listWarnings(change: Readonly<Record<string, string>>): Promise<readonly string[]> {
    const { root, write } = repositoryWith({
      ...chart("1.0.0", "loglevel"),
      "prod.yaml": '{"loglevel": "debug", "old": 1}',
    });
    for (const [file, text] of Object.entries(change)) write(file, text);
    const line = "check --helm chart --release shop --values prod.yaml --base HEAD -o json";
    const { findings }: JsonReport = JSON.parse((await cli(line, { cwd: root, variables: { PATH } })).stdout);
    return findings.flatMap(({ code, file, message }) =>
      code === "unused-value" || code === "release-too-large" ? `${file}: ${message}` : [],
    );
  }

  test("that the new chart no longer reads is reported", async () => {
    expect(await listWarnings(chart("2.0.0", "logLevel"))).toEqual([
      "prod.yaml: shop: loglevel has no effect in chart shop 2.0.0, although it had one in 1.0.0. The nearest key is logLevel",
    ]);
  });

  test("that changes no object is reported all the same, and so is a file that overfills the release", async () => {
    expect(await listWarnings({ "prod.yaml": '{"loglevel": "debug", "old": 1, "spar": "b"}' })).toEqual([
      expect.stringContaining("spar has no effect"),
    ]);
    const noise = createHash("shake256", { outputLength: 900_000 }).digest("base64");
    expect(await listWarnings({ "chart/dump.txt": noise })).toEqual([expect.stringContaining("Largest: dump.txt")]);
  });

  test("that is new and misspelled is reported, unlike one that is old or that the chart declares", async () => {
    expect(await listWarnings({ "prod.yaml": '{"loglevl": "debug", "old": 1, "spare": "b"}' })).toEqual([
      "prod.yaml: shop: loglevl has no effect in chart shop 1.0.0. The nearest key is loglevel",
    ]);
  });
});

describe("a clusters generator", () => {
  const check = (root: string) => cli("diff -f argocd -f k8s -R --live live.yaml", { cwd: root });

  test("takes its Applications from the live ones", async () => {
    const { stdout, stderr } = await check(open("clusters-generator-not-checked", {}, "acme/o-clusters").root);
    expect(stdout).toContain("+          image: registry.example.com/web:1.5.0");
    expect(stderr).toContain("Syncs: o-clusters--web-in-cluster");
    expect(stderr).not.toContain("not checked");
  });

  test("keeps an edit of the template", async () => {
    const { root, edit } = open("clusters-generator-not-checked", {}, "acme/o-clusters");
    edit(
      "argocd/set.yaml",
      "        path: '{{.path.path}}'\n",
      "$&        kustomize: {commonAnnotations: {team: shop}}\n",
    );
    expect((await check(root)).stdout).toMatch(
      /Service [^\n]* of o-clusters--web-in-cluster \(after apply\)[^@]*@@.*\+ +team: shop/s,
    );
  });
});

describe("a generator plugin", () => {
  const secretFrom = "kind: ksops\nsecretFrom:\n- metadata: {name: env}\n  envs: [a.env]\n";

  test.each([
    ["KSOPS", {}, "encrypted"],
    [
      "KSOPS with secretFrom",
      { "web/secrets.yaml": secretFrom, "web/a.env": "A=ENC[AES256_GCM,data:AAAA]\n" },
      "encrypted",
    ],
    [
      "an unknown one",
      { "web/secrets.yaml": "apiVersion: example.com/v1\nkind: Vault\n" },
      "not checked on the base branch either: 2 (unknown-input, unsupported)",
    ],
  ])("leaves the rest to be built: %s", async (_, files, gap) => {
    const { edit, review } = open("ksops-blocks-whole-app", files);
    edit("web/deployment.yaml", "1.0.0", "1.1.0");
    const { stdout } = await review();
    expect(stdout).toMatch(/^- ` registry.example.com\/web:\S+ → 1.1.0 ` in /m);
    expect(stdout).toContain(gap);
  });

  test("has its changed file reported as not checked", async () => {
    const { edit, review } = open("ksops-blocks-whole-app");
    edit("web/token.enc.yaml", "AAAA", "BBBB");
    const { code, stdout } = await review("--strict");
    expect([code, stdout]).toEqual([1, expect.stringContaining("not checked: encrypted with SOPS")]);
  });

  test("deletes the Secret that it no longer lists", async () => {
    const { edit, review } = open("ksops-blocks-whole-app");
    edit("web/secrets.yaml", /files:.*/s, "files: []\n");
    expect((await review()).stdout).toContain("will delete Secret shop/token");
  });
});

describe("on a merge into a target that has moved on", () => {
  function merge(describeMerge: (source: string) => string = () => "merge") {
    const repository = open("merge-commit-stale-base");
    const { git, edit, commit } = repository;
    git("remote", "remove", "origin");
    const getHead = (): string => git("rev-parse", "HEAD").trim();
    const base = getHead();
    edit("apps/web/web.yaml", "web:1", "web:2");
    commit();
    const source = getHead();
    git("checkout", "-q", "--detach", base);
    git("rm", "-q", "apps/db/pvc.yaml");
    commit();
    git(...identity, "merge", "-q", "--no-ff", "-m", describeMerge(source), source);
    const check = async (variables: object): Promise<number> =>
      (
        await repository.review("--fail-on data-loss", base, {
          GITHUB_ACTIONS: "",
          GITHUB_EVENT_PATH: "",
          ...variables,
        })
      ).code;
    return { base, head: getHead(), check };
  }

  test("the pull request's base stands for the first parent, only where CI made that merge", async () => {
    const { base, head, check } = merge();
    const github = { GITHUB_SHA: head, GITHUB_REF: "refs/pull/1/merge" };
    const gitlab = {
      CI_COMMIT_SHA: head,
      CI_MERGE_REQUEST_DIFF_BASE_SHA: base,
      CI_MERGE_REQUEST_EVENT_TYPE: "merged_result",
    };
    const otherBase = folderWith().write("event.json", JSON.stringify({ pull_request: { base: { sha: head } } }));
    expect([await check(github), await check(gitlab)]).toEqual([0, 0]);
    for (const variables of [
      { ...github, GITHUB_SHA: base },
      { ...github, GITHUB_EVENT_PATH: otherBase },
      { ...gitlab, CI_MERGE_REQUEST_EVENT_TYPE: "detached" },
    ])
      expect(await check(variables)).toBe(1);
  });

  test("GitHub's merge is known by its message too", async () => {
    expect(await merge((source) => `Merge ${source} into main`).check({ GITHUB_ACTIONS: "true" })).toBe(0);
  });
});

test("a submodule is compared with its repository, and named if it is not checked out", async () => {
  const library = open("submodule-stops-base/lib");
  const { git, commit, edit, review } = open("submodule-stops-base/repo", {}, "acme/fleet");
  git("-c", "protocol.file.allow=always", "submodule", "-q", "add", library.root, "shared");
  commit();
  edit("apps/db/kustomization.yaml", /$/, "replicas: [{name: db, count: 2}]\n");
  expect((await review()).stdout).toContain("### Apply plan: 1 to update");
  git("submodule", "-q", "deinit", "--all");
  expect((await review()).stdout).toContain("shared is a submodule that is not checked out");
});

test("line ends that Git converts are no change", async () => {
  const kustomization = "configMapGenerator:\n- name: a\n  files: [a.conf]\n  options: {disableNameSuffixHash: true}\n";
  const { root, git, write } = repositoryWith({ "a/kustomization.yaml": kustomization, "a/a.conf": "one\ntwo\n" });
  const check = async (): Promise<string> =>
    (await cli("check -R -f . --base HEAD --changed-since HEAD", { cwd: root })).stderr;
  utimesSync(write("a/a.conf", "one\r\ntwo\r\n"), 1, 1);
  expect(await check()).toContain("affect 1 overlay");
  git("config", "core.autocrlf", "true");
  expect(await check()).toContain("affect nothing");
});

test("a repository of another user gets Git's advice", async () => {
  const variables = {
    GIT_TEST_ASSUME_DIFFERENT_OWNER: "1",
    GIT_CONFIG_GLOBAL: "/dev/null",
    GIT_CONFIG_SYSTEM: "/dev/null",
  };
  const { code, stderr } = await open("phantom-diff").review("-o text", "HEAD", variables);
  expect([code, stderr]).toEqual([2, expect.stringContaining("run: git config --global --add safe.directory ")]);
});

test.each(["/srv/mirrors/deploy.git", "../deploy", "C:/mirrors/deploy"])(
  "a clone of the folder %s keeps its Applications",
  async (url) => {
    const { git, edit, review } = open("phantom-diff");
    edit("apps/login.yaml", "name: login", "name: sign-in");
    const { stdout } = await review();
    expect(stdout).toContain("1 to delete");
    git("remote", "set-url", "origin", url);
    expect((await review()).stdout).toBe(stdout);
  },
);
