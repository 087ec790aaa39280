/** The built command line in a malicious repository: it does not hang, and only plain text reaches the terminal. */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { startCluster } from "./cluster.ts";
import { runCommandLine } from "./commandLine.ts";
import { sandboxWith } from "./sandbox.ts";
import { leadsOut, specialFiles } from "./specialFiles.ts";

const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  word: a\n";

/** Files that are looked for around a manifest without being named. */
const around = [
  "kustomization.yaml",
  "kustomization.yml",
  "Kustomization",
  "Chart.yaml",
  ".field-ownership.yaml",
  ".git",
];

test.concurrent.each(Object.entries(specialFiles))("every file read alongside a manifest is %s", async (name, make) => {
  const sandbox = sandboxWith({ "web.yaml": configMap, "live/web.yaml": configMap });
  const outside = join(sandbox.root, "outside/secret.yaml");
  for (const file of around) make(join(sandbox.workspace, file), outside);
  expect((await runCommandLine(sandbox, ["check", "-f", "web.yaml", "--live", "live/web.yaml"])).troubles).toEqual([]);
  if (name === leadsOut) return;
  for (const file of ["all/a.yaml", "all/live/a.yaml", "all/crds/a.yaml"]) {
    const at = join(sandbox.workspace, file);
    mkdirSync(dirname(at), { recursive: true });
    make(at, outside);
  }
  const args = ["check", "-f", "all", "-f", "web.yaml", "--live", "all/live", "--crds", "all/crds"];
  expect((await runCommandLine(sandbox, args)).troubles).toEqual([]);
});

/**
 * What a terminal does not show as text: escapes, bells, marks that change the direction of writing, and new lines
 * within a name.
 */
const evil = "\u001b[2J\u001b]0;x\u0007\u009b31m\u202e\r";
const unprintable = /[^\P{C}\n]/u;

const printed: Readonly<
  Record<string, { readonly files?: Readonly<Record<string, string>>; readonly args: readonly string[] }>
> = {
  "an unknown flag": { args: ["check", `--${evil}`, "-f", "web.yaml"] },
  "an unknown short flag": { args: ["check", "-\u001b"] },
  "an unknown command": { args: [evil] },
  "a value of a flag": { args: ["check", "-f", "web.yaml", "-o", evil] },
  "a switch's value": { args: ["check", "-f", "web.yaml", `--verify=${evil}`] },
  "a file that is missing": { args: ["check", "-f", `${evil}.yaml`] },
  "a file that cannot be read": { files: { [`${evil}.yaml`]: "\u0000\ufffe" }, args: ["check", "-f", "."] },
  "a file that does not parse": {
    files: { [`a${evil}.yaml`]: "kind: [" },
    args: ["check", "-f", ".", "--live", "web.yaml"],
  },
  "saved objects that are missing": { args: ["check", "-f", "web.yaml", "--live", evil] },
  "missing CRDs": { args: ["check", "-f", "web.yaml", "--crds", evil] },
  "a context": { args: ["check", "-f", "web.yaml", "--context", evil] },
  "a kubeconfig": { args: ["check", "-f", "web.yaml", "--kubeconfig", evil] },
  "a name in a text": {
    files: { "a.yaml": configMap.replace("web", JSON.stringify(evil)) },
    args: ["check", "-f", "a.yaml", "--live", "web.yaml"],
  },
  "a project config": {
    files: { ".field-ownership.yaml": `${JSON.stringify(evil)}: a\n` },
    args: ["check", "-f", "web.yaml", "--live", "web.yaml"],
  },
};

test.concurrent.each(Object.entries(printed))("%s is printed as text", async (_, { files, args }) => {
  const sandbox = sandboxWith({ "web.yaml": configMap, ...files });
  for (const format of [[], ["-o", "json"]]) {
    const { output, troubles } = await runCommandLine(sandbox, [...args, ...format]);
    expect(troubles).toEqual([]);
    expect(output.split("\n").filter((line) => unprintable.test(line))).toEqual([]);
  }
});

test.concurrent("a context named by the repository is contacted only with --use-file-context", async () => {
  const server = await startCluster();
  const sandbox = sandboxWith({
    "web.yaml": configMap,
    ".field-ownership.yaml": "paths:\n- path: '**'\n  context: test\n",
  });
  sandbox.write("home/.kube/config", JSON.stringify({ ...JSON.parse(server.config), "current-context": "" }));
  const quiet = await runCommandLine(sandbox, ["check", "-f", "web.yaml"]);
  expect(quiet.troubles).toEqual([]);
  expect(quiet.output).toContain("--context test");
  const asked = await runCommandLine(sandbox, ["check", "-f", "web.yaml", "--use-file-context"], {
    clusters: [server.address],
  });
  expect(asked.troubles).toEqual([]);
  expect(server.requests).not.toEqual([]);
});
