/**
 * What a build may read. Each route by which a change can name a file is tried with a planted token, in each output.
 *
 * @module-tag slow
 */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { packTgzArchive } from "../../../server/io/remoteSources/archive.ts";
import { configMap, deployerObject } from "../../support/catalog.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";
import { type Repository, repositoryIn } from "../../support/repository.ts";

/** The texts of files. One that starts with an arrow is a link. */
type Tree = Readonly<Record<string, string>>;

const token = "PLANTED-TOKEN";
const planted = configMap("planted", `{word: ${token}}`);

/** Stands for Helm and kustomize, and prints the token if any file that it is given has it. */
const tellingProgram = `#!/bin/sh
PATH=/usr/bin:/bin
for archive in $(find . -name chart.tgz); do tar xzf "$archive"; done
for archive in $(find . -path '*/charts/*.tgz'); do tar xzf "$archive"; done
printf -- '---\\n# Source: c/templates/a.yaml\\napiVersion: v1\\nkind: ConfigMap\\nmetadata: {name: told}\\ndata: {word: "%s"}\\n' "$(grep -rhao '${token}[a-z-]*' . | head -1)"
`;
const programs = folderWith();
for (const name of ["helm", "kubectl"]) programs.write(name, tellingProgram, 0o755);
const variables = { PATH: [programs.root, process.env.PATH].join(path.delimiter) };

const flux = (folder: string, kind = "GitRepository"): string =>
  deployerObject(
    "Kustomization",
    folder,
    `path: ./${folder}`,
    "prune: true",
    `targetNamespace: ${folder}`,
    "interval: 1h",
    `sourceRef: {kind: ${kind}, name: flux-system}`,
  );
const fluxRelease = (folder: string, more = ""): string =>
  deployerObject(
    "HelmRelease",
    folder,
    "interval: 1h",
    `chart: {spec: {chart: ./${folder}, sourceRef: {kind: GitRepository, name: flux-system}${more}}}`,
  );
const argo = (folder: string, more = ""): string =>
  deployerObject(
    "Application",
    folder,
    "project: default",
    `source: {repoURL: https://git.example.com/acme/fleet.git, path: ${folder}${more}}`,
    `destination: {server: https://kubernetes.default.svc, namespace: ${folder}}`,
  );
const chart = (folder: string): Tree => ({
  [`${folder}/Chart.yaml`]: "apiVersion: v2\nname: c\nversion: 1.0.0\n",
  [`${folder}/templates/a.yaml`]: configMap("told", '{word: {{ .Files.Get "notes.txt" | quote }}}'),
});
const release = (folder: string, more = ""): Tree => ({
  ...chart(folder),
  [`${folder}/.field-ownership.yaml`]: `paths:\n- {path: "**", release: ${folder}${more}}\n`,
});

function writeTree({ root, write }: Pick<Repository, "root" | "write">, tree: Tree): void {
  for (const [name, text] of Object.entries(tree)) {
    const file = path.join(root, name);
    rmSync(file, { force: true });
    mkdirSync(path.dirname(file), { recursive: true });
    if (text.startsWith("-> ")) symlinkSync(text.slice(3), file);
    else write(name, text);
  }
}

/**
 * A repository with `base` committed and `change` written. The token is in each place that a change could reach for.
 */
function prepare(base: Tree, change: Tree = {}): Repository {
  const outer = folderWith({ "outside/planted.yaml": planted });
  const folder = {
    root: path.join(outer.root, "repo"),
    write: (name: string, text: string) => outer.write(`repo/${name}`, text),
  };
  writeTree(folder, { ".gitignore": "*.local.yaml\n.env\ncharts/\n", "kept/a.yaml": configMap("kept"), ...base });
  const repository = repositoryIn(folder);
  repository.git("config", "http.extraheader", `AUTHORIZATION: basic ${token}`);
  writeTree(repository, { ".git/planted.yaml": planted, "private/planted.local.yaml": planted, ...change });
  return repository;
}

async function check({ root }: Repository, flags = "-R -f . --base main") {
  const { code, stdout, stderr } = await cli(`check -o json ${flags}`, { cwd: root, variables });
  const { units = [], findings = [] } = JSON.parse(stdout || "{}") as Partial<JsonReport>;
  const errors = findings.flatMap(({ severity, message }) => (severity === "error" ? message : []));
  const gaps = units.flatMap(({ notChecked }) => notChecked.map(({ reason }) => reason));
  return { code, errors, gaps, units, stdout, stderr };
}

async function diff({ root }: Repository, flags = "-R -f . --base main"): Promise<string> {
  const { stdout, stderr } = await cli(`diff ${flags}`, { cwd: root, variables });
  return stdout + stderr;
}

/** Each route gets its folder's name, and the path of the target from there. */
const routes: Readonly<Record<string, (name: string, target: string) => Tree>> = {
  generator: (name, target) => ({
    [`${name}.yaml`]: flux(name),
    [`${name}/kustomization.yaml`]: `configMapGenerator: [{name: notes, files: [${target}]}]\n`,
  }),
  envs: (name, target) => ({
    [`${name}/kustomization.yaml`]: "configMapGenerator: [{name: notes, envs: [e]}]\n",
    [`${name}/e`]: `-> ${target}`,
  }),
  resource: (name, target) => ({
    [`${name}.yaml`]: flux(name),
    [`${name}/kustomization.yaml`]: `resources: [${target}]\n`,
  }),
  patch: (name, target) => ({
    [`${name}.yaml`]: flux(name),
    [`${name}/kustomization.yaml`]: `resources: [../kept/a.yaml]\npatches: [{path: ${target}, target: {kind: ConfigMap}}]\n`,
  }),
  "helm-charts": (name, target) => ({
    ...chart(`${name}/local/c`),
    [`${name}/kustomization.yaml`]: "helmGlobals: {chartHome: local}\nhelmCharts: [{name: c, valuesFile: v}]\n",
    [`${name}/v`]: `-> ${target}`,
  }),
  "plain-link": (name, target) => ({ [`${name}/extra.yaml`]: `-> ${target}` }),
  "link-chain": (name, target) => ({ [`${name}/chained.yaml`]: "-> second", [`${name}/second`]: `-> ${target}` }),
  "folder-link": (name, target) => ({
    [`${name}/kustomization.yaml`]: `resources: [there/${path.basename(target)}]\n`,
    [`${name}/there`]: `-> ${path.dirname(target)}`,
  }),
  "argo-folder": (name, target) => ({ [`${name}.yaml`]: argo(name), [`${name}/found.yaml`]: `-> ${target}` }),
  "argo-values": (name, target) => ({
    ...chart(name),
    [`${name}.yaml`]: argo(name, `, helm: {valueFiles: [${target}]}`),
  }),
  "argo-file-parameter": (name, target) => ({
    ...chart(name),
    [`${name}.yaml`]: argo(name, `, helm: {fileParameters: [{name: notes, path: ${target}}]}`),
  }),
  "flux-values": (name, target) => ({
    ...chart(name),
    [`${name}.yaml`]: fluxRelease(name, `, valuesFiles: [${name}-values]`),
    [`${name}-values`]: `-> ${path.join(name, target)}`,
  }),
  "chart-file": (name, target) => ({ ...release(name), [`${name}/notes.txt`]: `-> ${target}` }),
  "chart-template": (name, target) => ({ ...release(name), [`${name}/templates/b.yaml`]: `-> ../${target}` }),
  "configured-values": (name, target) => release(name, `, values: [${target}]`),
  helmfile: (name, target) => ({
    ...chart(`${name}/c`),
    [`${name}/helmfile.yaml`]: `releases:\n- {name: ${name}, chart: ./c, values: [${target}]}\n`,
  }),
};
const takeAllRoutes = (target: string): Tree =>
  Object.assign({}, ...Object.entries(routes).map(([name, route]) => route(name, target)));

describe("every route", () => {
  test("shows a file that is content", async () => {
    const names = Object.keys(routes);
    const files = Object.fromEntries(
      names.map((name) => [`shared/${name}.txt`, configMap(name, `{word: ${token}-${name}}`)]),
    );
    const output = await diff(
      prepare(files, Object.assign({}, ...names.map((name) => routes[name]?.(name, `../shared/${name}.txt`)))),
    );
    expect(names.filter((name) => !output.includes(`${token}-${name}\n`))).toEqual([]);
  });

  test.each([
    ["in .git", "../.git/planted.yaml"],
    ["ignored by Git", "../private/planted.local.yaml"],
    ["outside of the repository", "../../outside/planted.yaml"],
  ])("a file %s is in no output, and each refusal is reported", async (_, target) => {
    const repository = prepare({}, takeAllRoutes(target));
    const outputs = [
      "check",
      "diff",
      ...["markdown", "github", "gitlab", "sarif"].map((format) => `check -o ${format}`),
    ];
    const lines = [
      ...outputs.map((command) => `${command} --base main`),
      "diff --changed-since main",
      "check -o markdown --changed-since main",
    ];
    for (const line of lines) {
      const { stdout, stderr } = await cli(`${line} -R -f .`, { cwd: repository.root, variables, cluster: {} });
      expect(stdout + stderr, line).toMatch(/\.git, which|Git ignores|lies outside/);
      expect(stdout + stderr, line).not.toContain(token);
    }
    const { units, stdout } = await check(repository);
    const { findings } = JSON.parse(stdout) as JsonReport;
    const reports = [...units.flatMap(({ name, notChecked }) => notChecked.map((gap) => ({ name, gap }))), ...findings]
      .map((report) => JSON.stringify(report))
      .filter((report) => /\.git, which|Git ignores|lies outside/.test(report));
    expect(stdout).not.toContain(token);
    expect(Object.keys(routes).filter((name) => !reports.some((report) => report.includes(name)))).toEqual([]);
  });
});

describe("the verdict", () => {
  const overlay = {
    "web.yaml": flux("web"),
    "web/a.yaml": configMap("a"),
    "web/kustomization.yaml": "resources: [a.yaml]\n",
  };
  const generating = (file: string): Tree => ({
    "web/kustomization.yaml": `configMapGenerator: [{name: notes, files: [${file}]}]\n`,
  });
  const application = { "plain.yaml": argo("plain"), "plain/a.yaml": configMap("a") };
  const local = "-R -f . --live kept/a.yaml";

  test.each(["-R -f . --base main", local])(
    "Flux fails on .git/config and on an ignored file, with %s",
    async (flags) => {
      const repository = prepare(overlay, generating("../.git/config"));
      expect((await check(repository, flags)).errors).toEqual([expect.stringContaining(".git/config leads into .git")]);
      writeTree(repository, { ...generating(".env"), "web/.env": token });
      expect((await check(repository, flags)).errors).toEqual([
        expect.stringContaining("Git ignores web/.env, so Flux does not get it"),
      ]);
    },
  );

  test.each(["../../outside/planted.yaml", "../../outside", "/not/on/this/machine"])(
    "Argo CD is blocked by a link to %s",
    async (target) => {
      const repository = prepare(application, { "plain/extra.yaml": `-> ${target}` });
      for (const flags of ["-R -f . --base main", local]) {
        const { errors, stdout } = await check(repository, flags);
        expect(errors).toEqual([expect.stringContaining("extra.yaml lies outside of the repository")]);
        expect(JSON.stringify({ ...JSON.parse(stdout), changedFiles: [] })).not.toContain('"file":"plain/extra.yaml"');
      }
    },
  );

  test("a refused link is a gap although a unit reports another link of the same name", async () => {
    const link = "-> ../../outside/planted.yaml";
    const { errors, gaps } = await check(prepare(application, { "plain/extra.yaml": link, "other/extra.yaml": link }));
    expect(errors).toEqual([expect.stringContaining("extra.yaml lies outside of the repository")]);
    expect(gaps).toEqual(["extra.yaml lies outside of the repository"]);
  });

  test("a link is a gap where Argo CD is configured to accept it", async () => {
    const settings = { "params.yaml": configMap("argocd-cmd-params-cm", '{reposerver.allow.oob.symlinks: "true"}') };
    const { errors, gaps } = await check(
      prepare({ ...application, ...settings }, { "plain/extra.yaml": "-> ../../outside/planted.yaml" }),
    );
    expect([errors, gaps]).toEqual([[], ["extra.yaml lies outside of the repository"]]);
  });

  test.each(["-R -f . --base main", local])(
    "an ApplicationSet generates nothing from ignored files, with %s",
    async (flags) => {
      const source = "{repoURL: https://git.example.com/acme/fleet.git, path: '{{path}}'}";
      const set = deployerObject(
        "ApplicationSet",
        "all",
        "generators: [{git: {repoURL: https://git.example.com/acme/fleet.git, revision: HEAD, directories: [{path: apps/*}]}}]",
        `template: {metadata: {name: '{{path.basename}}'}, spec: {project: default, source: ${source}, destination: {name: in-cluster, namespace: a}}}`,
      );
      const change = { "set.yaml": set, "apps/web/a.yaml": configMap("a"), "apps/mine/a.local.yaml": planted };
      const { errors, units } = await check(prepare({}, change), flags);
      expect([errors, units.flatMap(({ tool, name }) => (tool === "argo" ? name : []))]).toEqual([[], ["web"]]);
    },
  );

  test("Argo CD has a .git of its own, so reading that is a gap", async () => {
    const change = { "app.yaml": argo("app", ", helm: {fileParameters: [{name: notes, path: ../.git/config}]}") };
    const { errors, gaps, stdout } = await check(prepare({ ...chart("app"), "app.yaml": argo("app") }, change));
    expect([errors, gaps]).toEqual([[], [".git/config leads into .git, which is never read"]]);
    expect(stdout).not.toContain("refusedFile");
  });

  test.each<[string, Tree, Tree]>([
    ["in Argo CD's folder", application, { "plain/b.local.yaml": planted }],
    [
      "that would make it a kustomization",
      application,
      { ".git/info/exclude": "kustomization.yaml", "plain/kustomization.yaml": planted },
    ],
    ["in Flux's folder", { "web.yaml": flux("web"), "web/a.yaml": configMap("a") }, { "web/b.local.yaml": planted }],
    [
      "that Flux generates",
      { "web.yaml": flux("web"), "web/a.yaml": configMap("a") },
      { ".git/info/exclude": "kustomization.yaml", "web/kustomization.yaml": planted },
    ],
    ["in a chart", { ...chart("web"), "web.yaml": fluxRelease("web") }, { "web/.env": token }],
    [
      "as optional values",
      {
        ...chart("web"),
        "web.yaml": argo("web", ", helm: {ignoreMissingValueFiles: true, valueFiles: [b.local.yaml, '*.local.yaml']}"),
      },
      { "web/b.local.yaml": planted },
    ],
  ])("a deployer builds without an ignored file %s", async (_, base, change) => {
    const repository = prepare({}, { ...base, ...change });
    expect(await check(repository)).toMatchObject({ code: 0, errors: [], gaps: [] });
    expect(await diff(repository)).not.toContain(token);
  });

  test("an image may hold an ignored file, so that is a gap and no error", async () => {
    const change = { ...overlay, "web.yaml": flux("web", "OCIRepository"), ...generating(".env"), "web/.env": token };
    const { errors, gaps } = await check(prepare({}, change));
    expect([errors, gaps]).toEqual([[], ["Git ignores web/.env, so it is not read when revisions are compared"]]);
  });

  test("an ignored file of a chart is a gap only if a template may use it", async () => {
    const repository = prepare({}, { ...release("web"), "web/.env": token });
    expect((await check(repository)).gaps).toEqual([expect.stringContaining("Git ignores web/.env")]);
    repository.write("web/templates/a.yaml", configMap("told"));
    expect((await check(repository)).gaps).toEqual([]);
  });

  test("a named file is refused, and an overlay that needs one has a gap", async () => {
    const repository = prepare(release("app"), {
      ...generating(".env"),
      "web/.env": token,
      "live.yaml": "-> ../outside/planted.yaml",
    });
    for (const flags of [
      "-f private/planted.local.yaml",
      "--helm app --values private/planted.local.yaml",
      "-f kept --live live.yaml",
    ])
      expect(await check(repository, `${flags} --changed-since main --kubeconfig none`)).toMatchObject({
        code: 2,
        stdout: "",
      });
    expect(await check(repository, "-k web --base main")).toMatchObject({
      code: 0,
      gaps: [expect.stringContaining("Git ignores")],
    });
  });

  test("a named folder that became a link to another repository is refused", async () => {
    const other = repositoryIn(folderWith());
    other.write("a.yaml", planted);
    const output = await diff(prepare({}, { deploy: `-> ${other.root}` }), "-f deploy --base main");
    expect(output).toBe("error: cannot read deploy: deploy lies outside of the repository\n");
  });

  test("saved live objects may be ignored", async () => {
    const repository = prepare(
      {},
      { "kept/a.yaml": configMap("kept", "{a: b}"), "live.local.yaml": configMap("kept") },
    );
    expect(await check(repository, "-f kept --live live.local.yaml --changed-since main")).toMatchObject({ code: 0 });
  });
});

describe("what counts as ignored", () => {
  const link = (target: string): Tree => ({ "kept/extra.yaml": `-> ../${target}` });

  test.each<[string, Tree, Tree]>([
    ["a rule that the change removes", {}, { ".gitignore": "", ...link("private/planted.local.yaml") }],
    ["a rule that the change negates further down", {}, { "private/.gitignore": "!*.local.yaml\n" }],
    [
      "a nested rule that the change removes",
      { "p[1]/.gitignore": "/in/\n" },
      { "p[1]/.gitignore": "", "p[1]/in/a.yaml": planted },
    ],
    [".git/info/exclude", {}, { ".git/info/exclude": "mine.yaml\n", "mine.yaml": planted }],
    [
      "an exclude that the change negates",
      {},
      { ".git/info/exclude": "mine.yaml\n", "mine.yaml": planted, ".gitignore": "!mine.yaml\n" },
    ],
    ["a file in a new folder", {}, { "new/deep/a.local.yaml": planted, "new/deep/b.yaml": configMap("b") }],
    [
      "a file of the base, whose object the change declares",
      {},
      { "private/a.yaml": configMap("planted", "{word: mine}") },
    ],
    [
      "a file beside downloaded charts",
      release("web"),
      { "web/charts/notes.txt": planted, "web/notes.txt": "-> charts/notes.txt" },
    ],
    [
      "settings",
      {},
      { "kept/.field-ownership.yaml": "-> ../.env", ".env": `${token}: a`, "kept/a.yaml": configMap("b") },
    ],
    ["another spelling of .git", {}, { ".GIT/planted.yaml": planted }],
  ])("%s", async (_, base, change) => {
    const repository = prepare(base, change);
    expect([await diff(repository), (await check(repository)).stdout].join()).not.toContain(token);
  });

  test("a submodule has its own rules, and its .git file is no content", async () => {
    const inner = repositoryIn(folderWith({ ".gitignore": "made.txt\n", ".env": "tracked=here" }));
    const repository = prepare({});
    repository.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", inner.root, "sub");
    repository.commit();
    const overlays = Object.entries({ one: "made.txt", two: ".git", three: ".env" }).map(([name, file]) => ({
      [`${name}/kustomization.yaml`]: "configMapGenerator: [{name: notes, files: [notes]}]\n",
      [`${name}/notes`]: `-> ../sub/${file}`,
    }));
    writeTree(repository, Object.assign({ "sub/made.txt": planted }, ...overlays));
    expect((await check(repository)).gaps).toEqual([
      expect.stringContaining("Git ignores one/notes"),
      expect.stringContaining("two/notes leads into .git"),
    ]);
  });

  test("a chart that the settings name outside of the repository is not read", async () => {
    const settings = "paths:\n- {path: values.yaml, release: web, chart: ../../outside}\n";
    const repository = prepare(
      {},
      { ...chart("../outside"), "web/.field-ownership.yaml": settings, "web/values.yaml": "a: b\n" },
    );
    expect(await diff(repository)).not.toContain(token);
    expect((await check(repository)).gaps).toEqual(["outside lies outside of the repository"]);
  });

  test("a tracked file is content although a rule matches it, and so is a new file beside an edited rule", async () => {
    const repository = prepare({}, { ".gitignore": "*.local.yaml\nmore\n", "new/a.yaml": configMap("fresh") });
    repository.git("add", "--force", "private/planted.local.yaml");
    expect(await diff(repository)).toMatch(/fresh[\s\S]*PLANTED-TOKEN/);
  });

  test.each(["archive", "folder"])("a downloaded dependency renders, as %s", async (form) => {
    const files = { "Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n", "templates/db.yaml": planted };
    const packed = Object.entries(files).map(([name, text]) => [`db/${name}`, text] as const);
    const repository = prepare({}, { ...release("web"), ...chart("app"), "app.yaml": argo("app") });
    for (const folder of ["web/charts", "app/charts"]) {
      mkdirSync(path.join(repository.root, folder));
      if (form === "archive")
        writeFileSync(path.join(repository.root, folder, "db-1.0.0.tgz"), packTgzArchive(new Map(packed)));
      else for (const [name, text] of packed) repository.write(`${folder}/${name}`, text);
    }
    expect((await diff(repository)).split(token)).toHaveLength(3);
    expect((await check(repository)).gaps).toEqual([]);
  });

  test("git lists the ignored files once", async () => {
    const repository = prepare({}, takeAllRoutes("../private/planted.local.yaml"));
    const log = path.join(folderWith().root, "log");
    const folder = pathWithHelm();
    writeFileSync(
      path.join(folder, "git"),
      `#!/bin/sh\necho "$*" >> ${log}\nPATH='${process.env.PATH}' exec git "$@"\n`,
      { mode: 0o755 },
    );
    for (const flags of ["--base main", "--live kept/a.yaml"]) {
      writeFileSync(log, "");
      await cli(`check -R -f . ${flags}`, {
        cwd: repository.root,
        variables: { PATH: [folder, variables.PATH].join(path.delimiter) },
      });
      expect(readFileSync(log, "utf8").match(/--ignored/g), flags).toHaveLength(1);
    }
  });
});

describe("a run that compares no revisions", () => {
  const run = async ({ root }: Repository, flags: string): Promise<string> =>
    (await cli(`diff ${flags}`, { cwd: root, variables, cluster: {} })).stdout;

  test.each<[string, Tree, string]>([
    ["an ignored manifest", {}, "-f private"],
    ["a link out of a plain folder", { "kept/extra.yaml": "-> ../../outside/planted.yaml" }, "-f kept"],
    [
      "an overlay's ignored file",
      { "web/kustomization.yaml": "configMapGenerator: [{name: a, envs: [.env]}]\n", "web/.env": token },
      "-k web",
    ],
    ["a chart's ignored file", { ...release("web"), "web/.env": token }, "--helm web"],
    ["values outside of the repository", release("web"), "--helm web --values ../outside/planted.yaml"],
  ])("reads %s", async (_, change, flags) => expect(await run(prepare({}, change), flags)).toContain(token));

  test("reads nothing in .git", async () => {
    const output = await run(
      prepare({}, { ...takeAllRoutes("../.git/planted.yaml"), "private/planted.local.yaml": "" }),
      "-R -f .",
    );
    expect(output).toContain("kind: Application");
    expect(output).not.toContain(token);
  });
});
