/**
 * What `check`, `resolve` and `fix` make of a change in the cluster, with and without the last applied version.
 *
 * @module-tag kubectl
 */

import { readFileSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryIn } from "../../support/repository.ts";
import { printLive, setUp } from "../../support/resolve.ts";

const printDeployment = (container: string, pod = ""): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
${pod}      containers:
      - name: app
${container.replace(/^(?=.)/gm, "        ")}`;

const toLive = (container: string, pod = ""): string =>
  printDeployment(container, pod)
    .replace("web}}\n  template", "web}} # @ci\n  template")
    .replace("metadata: {labels: {app: web}}", "metadata:\n      labels:\n        app: web # @ci")
    .replace("- name: app", "- name: app # @ci");

const env = "env:\n- {name: CHECKOUT, value: new}\n";

type Files = Readonly<Record<string, string>>;

/** The files are committed on the first of the month, applied on the second, and edited by hand on the third. */
function deploy(files: Files, live: string) {
  const { root, write, commit } = repositoryIn(folderWith(files), "2026-01-01T00:00:00Z");
  const object = JSON.parse(printLive(printDeployment("image: app:1\n"), live));
  for (const entry of object.metadata.managedFields)
    entry.time = `2026-01-0${entry.manager === "ci" ? 2 : 3}T00:00:00Z`;
  const saved = folderWith().write("live.json", JSON.stringify(object));
  const run = (line: string) =>
    cli(`${line} --live ${saved} --field-manager ci --server-side`, {
      cwd: root,
      variables: { PATH: process.env.PATH ?? "" },
    });
  return {
    write,
    commit: () => commit("2026-01-04T00:00:00Z"),
    run,
    runJson: async (line: string) => JSON.parse((await run(`${line} -o json`)).stdout),
    read: (name: string) => readFileSync(path.join(root, name), "utf8"),
    move: (from: string, to: string) => renameSync(path.join(root, from), path.join(root, to)),
    remove: (name: string) => rmSync(path.join(root, name), { recursive: true }),
  };
}

describe("a variable that was removed in the cluster is reported", () => {
  const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {a: one}\n";
  const overlay: Files = {
    "base/web.yaml": printDeployment(`image: app:1\n${env}`),
    "base/old.yaml": settings,
    "base/kustomization.yaml": "resources: [web.yaml, old.yaml]\n",
    "prod/kustomization.yaml": "resources: [../base]\nnamespace: shop\n",
  };
  type Project = ReturnType<typeof deploy>;
  const list = ({ write }: Project, names: string) => write("base/kustomization.yaml", `resources: [${names}]\n`);
  const changes: Readonly<Record<string, (project: Project) => void>> = {
    "another file is renamed"(project) {
      project.move("base/old.yaml", "base/new.yaml");
      list(project, "web.yaml, new.yaml");
    },
    "its own file is renamed"(project) {
      project.move("base/web.yaml", "base/app.yaml");
      list(project, "app.yaml, old.yaml");
    },
    "another file is deleted"(project) {
      project.remove("base/old.yaml");
      list(project, "web.yaml");
    },
    "another file is no longer listed": (project) => void list(project, "web.yaml"),
    "the base is moved"({ move, write }) {
      move("base", "common");
      write("prod/kustomization.yaml", "resources: [../common]\nnamespace: shop\n");
    },
  };

  describe.each(Object.entries(changes))("after %s", (_, change) => {
    test.each([true, false])("committed: %s", async (isCommitted) => {
      const project = deploy(overlay, toLive("image: app:1 # @ci\n"));
      change(project);
      if (isCommitted) project.commit();
      expect((await project.runJson("check -k prod")).findings).toMatchObject([
        { code: "takes-over", severity: "warning" },
      ]);
    });
  });

  test.each([true, false])("after a plain file is renamed, committed: %s", async (isCommitted) => {
    const project = deploy({ "old.yaml": printDeployment(`image: app:1\n${env}`) }, toLive("image: app:1 # @ci\n"));
    project.move("old.yaml", "web.yaml");
    if (isCommitted) project.commit();
    expect((await project.runJson("check -f web.yaml")).findings).toMatchObject([
      { code: "takes-over", severity: "warning" },
    ]);
  });
});

describe("without a base", () => {
  test("one note says that an addition may undo a removal", async () => {
    const file = printDeployment(`image: app:1\n${env}workingDir: /srv\n`);
    const project = deploy({ "web.yaml": file }, toLive("image: app:1 # @ci\n"));
    project.remove(".git");
    const { findings, units } = await project.runJson("check -f web.yaml");
    expect(findings).toEqual([]);
    expect(units[0].notes).toEqual([expect.stringContaining("the last applied version is not known")]);
  });

  test("there is no such note with one", async () => {
    const project = deploy({ "web.yaml": printDeployment("image: app:1\n") }, toLive("image: app:1 # @ci\n"));
    project.write("web.yaml", printDeployment(`image: app:1\n${env}`));
    const { findings, units } = await project.runJson("check -f web.yaml");
    expect([findings, units[0].notes ?? []]).toEqual([[], []]);
  });

  test("Merge follows Take theirs, and says what it may bring back", async () => {
    const { runJson } = setUp(
      printDeployment("image: app:1\nargs: [--purge=true, --workers=4]\n"),
      toLive("image: app:1 # @ci\nargs: [--workers=4, --log=debug] # @kubectl-patch=Update\n"),
    );
    expect((await runJson("resolve")).fields[0].resolutions.slice(0, 2)).toMatchObject([
      { intent: "take-theirs" },
      { intent: "merge", title: expect.stringContaining("may bring back what they removed") },
    ]);
  });

  test("fix --keep-live replaces a value only if its field is named", async () => {
    const { run, read, text } = setUp(
      printDeployment("image: app:2\n"),
      toLive("image: app:1.1 # @kubectl-set=Update\n"),
    );
    expect((await run("fix --write --keep-live")).code).toBe(1);
    expect(read()).toBe(text);
    await run("fix --write --keep-live image");
    expect(read()).toContain("image: app:1.1");
  });
});

describe("arguments that are written as pairs", () => {
  const printArgs = (args: string): string => printDeployment(`image: app:1\nargs: [${args}]\n`);
  async function edit(live: string, mine: string) {
    const applied = printArgs('--port, "8080", --log-level, info, serve');
    const project = deploy(
      { "web.yaml": applied },
      toLive(`image: app:1 # @ci\nargs: [${live}] # @kubectl-patch=Update\n`),
    );
    project.write("web.yaml", printArgs(mine));
    return project;
  }

  test("count a replaced value once, and merge", async () => {
    const project = await edit(
      '--port, "8080", --log-level, debug, --zone, a, serve',
      '--port, "8081", --log-level, info, serve',
    );
    await project.run("resolve --choose args=merge --write -f web.yaml");
    expect(project.read("web.yaml")).toBe(printArgs('--port, "8081", --log-level, debug, --zone, a, serve'));
    const replaced = await edit(
      '--port, "8080", --log-level, debug, serve',
      '--port, "8081", --log-level, info, serve',
    );
    expect((await replaced.runJson("check -f web.yaml")).findings[0].message).toContain("changed 1 item of args");
  });

  test("say why a positional argument is not merged", async () => {
    const project = await edit(
      '--port, "8080", --log-level, info, serve, now',
      '--port, "8081", --log-level, info, serve',
    );
    expect((await project.run("resolve -f web.yaml")).stdout).toMatch(/merge.*may depend on its position/s);
  });
});

test("a limit that was swapped for a claim is kept with that claim", async () => {
  const owner = "# @kubectl-patch=Update";
  const project = deploy(
    { "web.yaml": printDeployment("image: app:1\nresources:\n  limits:\n    memory: 1Gi\n    example.com/card: 1\n") },
    toLive(
      `image: app:1 # @ci\nresources:\n  limits:\n    memory: 1Gi # @ci\n  claims:\n  - name: card ${owner}\n`,
      `      resourceClaims:\n      - name: card ${owner}\n        resourceClaimTemplateName: big ${owner}\n`,
    ),
  );
  const { findings } = await project.runJson("check -f web.yaml");
  expect(findings.map(({ code }: { code: string }) => code).sort()).toEqual(["edited-by-hand", "takes-over"]);
  await project.run("resolve --choose example.com/card=take-theirs --write -f web.yaml");
  expect(project.read("web.yaml")).not.toContain("example.com/card");
  expect(project.read("web.yaml")).toMatch(/ claims:\s+- name: card/);
  expect(project.read("web.yaml")).toContain("resourceClaimTemplateName: big");
});

test("a line with a script's variable can be deleted, and one with a marker is not overwritten", async () => {
  const printScript = (lines: string, owner = ""): string =>
    `kind: ConfigMap\ndata:\n  mode: live ${owner && "# @ci"}\n  run.sh: "${lines}" ${owner}\n`;
  const takeTheirs = async (mine: string, theirs: string): Promise<string> => {
    const { run, read } = setUp(printScript(mine), printScript(theirs, "# @kubectl-patch=Update"));
    await run("resolve --choose run.sh=take-theirs --write");
    return read();
  };
  expect(await takeTheirs("cd $HOME\\nrm $CACHE\\nstart\\n", "cd $HOME\\nstart\\n")).not.toContain("CACHE");
  expect(await takeTheirs("login @USER@\\nstart 1\\n", "login ann\\nstart 2\\n")).toContain("@USER@");
});

describe("a word that looks like any other", () => {
  const mine = "image: app:1\nargs: [--zone=somewhere, --workers=2]\n";
  const applied = {
    spec: { template: { spec: { containers: [{ name: "app", args: ["--zone=west", "--workers=2"] }] } } },
  };
  const annotation = `metadata:\n  name: web\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(applied)}' # @ci\n`;
  const live = toLive("image: app:1 # @ci\nargs: [--zone=west, --workers=8] # @kubectl-patch=Update\n")
    .replace("metadata:\n  name: web\n", annotation)
    .replaceAll("@ci", "@kubectl-client-side-apply=Update");

  test("is kept by Merge, and not replaced by Take theirs", async () => {
    const { root, read, text } = setUp(printDeployment(mine), live);
    const choose = (intent: string) =>
      cli(`resolve --choose args=${intent} --write -f web.yaml --live live.json --apply-with client-side`, {
        cwd: root,
      });
    expect((await choose("take-theirs")).stderr).toContain("a text that they did not change");
    expect(read()).toBe(text);
    await choose("merge");
    expect(read()).toContain("args: [--zone=somewhere, --workers=8]");
  });
});
