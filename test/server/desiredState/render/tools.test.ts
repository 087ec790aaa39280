/**
 * Finding kubectl and helm behind shims and wrappers, and stopping them.
 *
 * @module-tag slow
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { runIsolated, withPrivateFolder } from "../../../../server/desiredState/render/runIsolated.ts";
import { findTool, type ToolSearchOptions } from "../../../../server/io/files/programs/findTool.ts";
import { eventually } from "../../../support/eventually.ts";
import { folderWith } from "../../../support/folder.ts";

const script = (body: string): string => `#!/bin/sh\n${body}\n`;

async function runHelm(
  search: ToolSearchOptions,
  files: Record<string, string> = {},
  signal?: AbortSignal,
): Promise<string> {
  const tool = await findTool("helm", search);
  if ("problem" in tool) return tool.problem;
  const result = await withPrivateFolder(new Map(Object.entries(files)), (folder) =>
    runIsolated(tool, ["template"], folder, { signal }),
  );
  return "unusable" in result ? result.unusable : (result.failureCode ?? result.output.toString().trim());
}

test.each([
  ["asdf", "helm/VERSION/bin", {}, "3.9.0"],
  ["asdf", "helm/VERSION/bin", { ".tool-versions": "nodejs 22\nhelm 3.16.2 # pinned\n" }, "3.16.2"],
  ["asdf", "helm/VERSION/bin", { ".tool-versions": "helm path:./bin\n" }, "3.9.0"],
  ["mise", "helm/VERSION/linux-amd64", { "mise.toml": '[tools]\nhelm = "3"\n' }, "3.16.2"],
  ["mise", "aqua-helm-helm/VERSION", { ".mise.toml": '[tools]\n"aqua:helm/helm" = { version = "v4.0.1" }\n' }, "4.0.1"],
  ["mise", "helm/VERSION", { "mise.toml": '[tools]\nhelm = "3/../../../bin"\n' }, "3.9.0"],
])("the binary behind a shim of %s runs fully isolated: %s, %j", async (manager, layout, files, expected) => {
  const { root, write } = folderWith();
  const [byDefault] = ["3.9.0", "3.16.2", "4.0.1"].map((version) =>
    write(
      `${manager}/installs/${layout.replace("VERSION", version)}/helm`,
      script(`echo "${version} PATH=$PATH"`),
      0o755,
    ),
  );
  write(`${manager}/shims/helm`, script("echo the shim ran"), 0o755);
  write(`bin/${manager}`, script(`[ "$PWD" = "${root}/${manager}" ] && echo ${byDefault}`), 0o755);
  const env = { PATH: `${root}/${manager}/shims:${root}/bin` };
  expect(await runHelm({ roots: [folderWith(files).root], env })).toBe(`${expected} PATH=`);
});

test("a wrapper gets PATH and HOME, but no credentials, no Git and no configuration of the workspace", async () => {
  const { root, write } = folderWith();
  write("wrapper/helm", `#!/usr/bin/env bash\nPATH=\${PATH#*:} exec helm "$@"\n`, 0o755);
  write(
    "real/helm",
    script('echo "$HOME $KUBECONFIG $GIT_ALLOW_PROTOCOL $PATH [$AWS_SECRET$MISE_GITHUB_TOKEN]"'),
    0o755,
  );
  const PATH = `${root}/wrapper:${root}/work/bin:${root}/real:/bin`;
  const search = {
    roots: [`${root}/work`],
    env: { PATH, HOME: root, KUBECONFIG: "/k", AWS_SECRET: "x", MISE_GITHUB_TOKEN: "y" },
  };
  expect(await runHelm(search)).toBe(`${root} /dev/null none ${root}/real:/bin []`);
  expect(await runHelm(search, { "mise.toml": "" })).toBe("EPERM");
});

test("a named wrapper inside the workspace keeps its place in PATH", async () => {
  const { root, write } = folderWith();
  const wrapper = write("work/bin/helm", `#!/usr/bin/env bash\nPATH=\${PATH#*:} exec helm "$@"\n`, 0o755);
  write("real/helm", script('echo "$PATH"'), 0o755);
  const env = { PATH: `${root}/work/bin:${root}/work/other:${root}/real:/bin`, KUBECTL_OWNERSHIP_HELM: wrapper };
  expect(await runHelm({ roots: [`${root}/work`], env })).toBe(`${root}/real:/bin`);
});

test("a failing render is not repeated with the user's environment", async () => {
  const { root, write } = folderWith();
  write("helm", script('echo "PATH=$PATH"; [ "$1" = version ]'), 0o755);
  expect(await runHelm({ roots: [], env: { PATH: root } })).toBe("PATH=");
});

test("the program that the user names wins, and is not replaced if it is missing", async () => {
  const { root, write } = folderWith();
  for (const name of ["helm", "helm3"]) write(name, script(`echo ${name}`), 0o755);
  const run = (name: string): Promise<string> =>
    runHelm({ roots: [], env: { PATH: root, HOME: root, KUBECTL_OWNERSHIP_HELM: name } });
  expect([await run("helm3"), await run("~/helm3")]).toEqual(["helm3", "helm3"]);
  expect(await run("/gone/helm")).toMatch(/^helm was not found at \/gone\/helm: correct KUBECTL_OWNERSHIP_HELM/);
});

function createHangingHelm(): { readonly root: string; started(): Promise<number> } {
  const { root, write } = folderWith({ "tmp/keep": "" });
  write(
    "helm",
    script(`[ "$1" = version ] && exit\necho $$ > ${root}/new; /bin/mv ${root}/new ${root}/pid; exec /bin/sleep 600`),
    0o755,
  );
  return { root, started: () => eventually(() => Number(readFileSync(path.join(root, "pid"), "utf8"))) };
}

test("an abort stops the render", async () => {
  const { root, started } = createHangingHelm();
  const controller = new AbortController();
  const result = runHelm({ roots: [], env: { PATH: root } }, {}, controller.signal);
  await started();
  controller.abort();
  expect(await result).toBe("ABORT_ERR");
});

test.each(["SIGINT", "SIGTERM"] as const)(
  "%s stops the command line's children and removes its temporary folders",
  async (signal) => {
    const { root, started } = createHangingHelm();
    const cwd = folderWith({
      "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "chart/templates/a.yaml": "",
      "live.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n",
    }).root;
    const args = [
      path.resolve(import.meta.dirname, "../../../../server/cli/main.ts"),
      "check",
      "--helm=chart",
      "--live=live.yaml",
    ];
    const child = spawn(process.execPath, args, {
      cwd,
      env: { PATH: root, HOME: root, TMPDIR: `${root}/tmp` },
      stdio: "ignore",
    });
    const pid = await started();
    child.kill(signal);
    expect(await once(child, "exit")).toEqual([null, signal]);
    expect(readdirSync(`${root}/tmp`)).toEqual(["keep"]);
    await eventually(() => {
      // In a container without an init process, an orphan stays a zombie.
      if (existsSync(`/proc/${pid}`)) expect(readFileSync(`/proc/${pid}/stat`, "utf8")).toContain(") Z ");
      else expect(() => process.kill(pid, 0)).toThrow();
    });
  },
);
