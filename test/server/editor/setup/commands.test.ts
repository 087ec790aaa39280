/** Which deploy commands are read from a workspace's files, and what is kept of them. */

import { symlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { resolveDeployment } from "../../../../server/editor/setup/deployments.ts";
import { findDeployCommands } from "../../../../server/editor/setup/scripts/findCommands.ts";
import { unknownMark } from "../../../../server/editor/setup/scripts/variables.ts";
import { folderWith } from "../../../support/folder.ts";

const inputs = {
  "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "prod.yaml": "replicas: 3\n",
  "k8s/web.yaml": "kind: Service\n",
};

async function listLines(files: Record<string, string>) {
  const commands = await findDeployCommands(folderWith(files).root);
  return commands.map(({ command }) => command.words.map(({ text }) => text.replaceAll(unknownMark, "?")).join(" "));
}

/** Paths are relative to the workspace. */
async function resolve(script: string, name = "deploy.sh") {
  const { root } = folderWith({ ...inputs, [name]: script });
  const [found] = await findDeployCommands(root);
  if (found === undefined) throw new Error("no command was found");
  const text = JSON.stringify(await resolveDeployment(found, root));
  return JSON.parse(text.replaceAll(JSON.stringify(root + path.sep).slice(1, -1), "").replaceAll("\\\\", "/"));
}

describe("a Makefile", () => {
  test.each([
    ["a literal line", "deploy:\n\t@helm upgrade web chart\n", "helm upgrade web chart"],
    ["continued lines with CRLF", "a:\r\n\thelm upgrade web \\\r\n\t  chart\r\n", "helm upgrade web chart"],
    [
      "variables with one value",
      "HELM ?= helm\nNS := shop # the default\nARGS = -n $(NS)\na:\n\t$(HELM) upgrade web chart $(ARGS)\n",
      "helm upgrade web chart -n shop",
    ],
    [
      "a target's own value",
      "NS = dev\nprod: NS = shop\na:\n\tkubectl apply -n $(NS) -f .\n",
      "kubectl apply -n ? -f .",
    ],
    ["an appended value", "A = -f a\nA += -f b\na:\n\tkubectl apply $(A)\n", "kubectl apply ?"],
    ["a function", "T = $(shell git describe)\na:\n\thelm install a b --set t='$(T)'\n", "helm install a b --set t=?"],
    ["a shell's variable", "a:\n\tkubectl apply -f $$FILE -n $@\n", "kubectl apply -f ? -n ?"],
  ])("%s", async (_, text, line) => expect(await listLines({ Makefile: text })).toEqual([line]));
});

describe("a shell script", () => {
  test.each([
    ["one value", 'NS=shop\nexport DIR="k8s/$NS"\nkubectl apply -n "$NS" -f $DIR', "kubectl apply -n shop -f k8s/shop"],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: This is the shell's syntax.
    ["a default", "NS=${NS:-shop}\nkubectl apply -n ${NS} -f .", "kubectl apply -n shop -f ."],
    ["two values", "NS=a\nif x; then NS=b; fi\nkubectl apply -n $NS -f .", "kubectl apply -n ? -f ."],
    ["a loop", "NS=a\nfor NS in b c; do kubectl apply -n $NS -f .; done", "kubectl apply -n ? -f ."],
    ["a prompt", "NS=a\nread -r NS\nkubectl apply -n $NS -f .", "kubectl apply -n ? -f ."],
    ["a command's output", "kubectl apply -n $(cat ns) -f . >log 2>&1", "kubectl apply -n ? -f ."],
    ["a prefix", "NS=a kubectl apply -n $NS -f .", "kubectl apply -n ? -f ."],
    ["flags in a variable", 'F="-n shop -R"\nsudo kubectl apply $F -f .', "kubectl apply -n shop -R -f ."],
    ["a list's index", "helm install a b --set hosts[0]=x", "helm install a b --set hosts[0]=x"],
  ])("%s", async (_, text, line) => expect(await listLines({ "hack/up.sh": text })).toEqual([line]));

  test.each([
    "# kubectl apply -f .",
    "echo kubectl apply -f .",
    "cat <<END\nkubectl apply -f .\nEND",
    "kubectl delete -f .",
    "if then kubectl apply -f . (",
  ])("has no command in %s", async (text) => expect(await listLines({ "up.sh": text })).toEqual([]));
});

test("a workflow's step runs in its working directory, with the workflow's variables", async () => {
  const workflow = `on: push
env: {NS: shop}
jobs:
  deploy:
    steps:
      - working-directory: k8s
        run: kubectl apply --server-side -n \${{ env.NS }} --field-manager $NS-ci -f web.yaml -f \${{ inputs.more }}
`;
  expect(await resolve(workflow, ".github/workflows/deploy.yml")).toEqual({
    kind: "manifests",
    inputs: [{ kind: "file", path: "k8s/web.yaml" }],
    ...{ namespace: "shop", manager: "shop-ci", isServerSide: true },
  });
});

describe("a flag that is set under a condition", () => {
  const force = "EXTRA=--force-conflicts";
  const upgrade = "helm upgrade web chart";
  const recipe = `deploy:\n\t${upgrade} $(EXTRA)\n`;

  test.each([
    ["Makefile", `ifdef FORCE\n${force}\nendif\n${recipe}`],
    ["Makefile", `ifeq ($(A),1)\nelse ifeq ($(A),2)\n\t${force}\nendif\n${recipe}`],
    ["Makefile", `force: ${force}\nforce: deploy\n${recipe}`],
    ["up.sh", `if [ -n "$FORCE" ]; then ${force}; fi\n${upgrade} $EXTRA`],
    ["up.sh", `if x; then ${force}; else ${upgrade} $EXTRA; fi`],
    ["up.sh", `[ -n "$FORCE" ] && ${force}\n${upgrade} $EXTRA`],
    ["up.sh", `case $1 in -f) ${force};; esac\n${upgrade} $EXTRA`],
    ["up.sh", `force() { ${force}; }\n${upgrade} $EXTRA`],
    ["up.sh", `${force}\nx || unset EXTRA\n${upgrade} $EXTRA`],
    [".gitlab-ci.yml", `a:\n  rules: [{if: x, variables: {EXTRA: --force-conflicts}}]\n  script: ${upgrade} $EXTRA`],
  ])("is unknown in %s: %j", async (name, text) =>
    expect(await resolve(text, name)).toMatchObject({ helmFlags: [], unknownValues: ["*"] }),
  );

  test.each([
    ["Makefile", `ifdef A\nendif\n${force}\n${recipe}`],
    ["Makefile", `deploy: ${force}\n${recipe}`],
    ["up.sh", `main() { ${force}; ${upgrade} $EXTRA; }`],
  ])("is known where the command shares it in %s: %j", async (name, text) =>
    expect(await resolve(text, name)).toMatchObject({ helmFlags: ["--force-conflicts"], unknownValues: [] }),
  );
});

test.each([
  ["up.sh", "export HELM_NAMESPACE=live\nhelm upgrade web chart", "live"],
  ["up.sh", "HELM_NAMESPACE=live\nexport HELM_NAMESPACE\nhelm upgrade web chart", "live"],
  ["up.sh", "HELM_NAMESPACE=live helm upgrade web chart", "live"],
  ["up.sh", "env HELM_NAMESPACE=live helm upgrade web chart", "live"],
  ["up.sh", "export HELM_NAMESPACE=live\nhelm upgrade web chart -n shop", "shop"],
  ["up.sh", "helm upgrade web chart\nexport HELM_NAMESPACE=live", unknownMark],
  ["Makefile", "export HELM_NAMESPACE := live\na:\n\thelm upgrade web chart", "live"],
  ["Makefile", "HELM_NAMESPACE = live\na:\n\thelm upgrade web chart", undefined],
  [".gitlab-ci.yml", "variables: {HELM_NAMESPACE: live}\na:\n  script: helm upgrade web chart", "live"],
])("Helm's namespace follows the environment in %s: %j", async (name, text, namespace) =>
  expect((await resolve(text, name)).namespace?.text).toBe(namespace),
);

test("the lines of a GitLab job share one shell", async () => {
  const job = "deploy:\n  script:\n    - cd k8s\n    - kubectl apply -f .\n";
  expect(await resolve(job, ".gitlab-ci.yml")).toMatchObject({ inputs: [{ kind: "folder", path: "k8s" }] });
});

describe("a release", () => {
  test("is found from a script below the folder in which it runs", async () => {
    const script = "helm upgrade -i web ./chart -f prod.yaml --wait --create-namespace --set a=1,b=x";
    expect(await resolve(script, "scripts/up.sh")).toEqual({
      ...{ kind: "release", release: "web", chart: { path: "chart" }, valuesFiles: ["prod.yaml"] },
      helmFlags: ["--set=a=1", "--set=b=x", "--create-namespace"],
      unknownValues: [],
    });
  });

  test("takes its repository's address, without the login", async () => {
    const script = "helm repo add acme https://me:pw@charts.example.com/\nhelm install web acme/web -f prod.yaml";
    expect((await resolve(script)).chart).toEqual({ reference: "https://charts.example.com/web" });
  });

  test("keeps no context and no kubeconfig", async () => {
    const deployment = await resolve("helm install web chart --kube-context elsewhere --kubeconfig elsewhere");
    expect(JSON.stringify(deployment)).not.toContain("elsewhere");
  });

  test.each([
    ["--set image.tag=$TAG", "image.tag"],
    ["--set $KEY=1", "*"],
    ["--set-file script=run.sh", "script"],
    ["-f values-$STAGE.yaml", "*"],
    ["-f ignored-by-git.yaml", "*"],
    ["$MORE", "*"],
  ])("leaves the value of %s unknown", async (flags, key) =>
    expect(await resolve(`helm install web chart ${flags}`)).toMatchObject({ helmFlags: [], unknownValues: [key] }),
  );

  test.each([
    ["--set auth.rootPassword=hunter2", "auth.rootPassword"],
    ["--set db=postgres://app:hunter2@db/shop", "db"],
    ["--set db=app:hunter2@db", "db"],
    ["--set hook=hunter2a8f3k1m9q7z4x6", "hook"],
    [`--set-json 'db={"password":"hunter2"}'`, "db"],
    ["--set env[0].name=DB_PASSWORD --set env[0].value=hunter2", "env"],
  ])("never stores the Secret value of %s", async (flags, key) => {
    const deployment = await resolve(`helm install web chart ${flags}`);
    expect(deployment.unknownValues).toEqual([key]);
    expect(JSON.stringify(deployment)).not.toContain("hunter2");
  });

  test.each([
    ["helm install $NAME chart", "variables"],
    ["helm install web chart --dry-run", "dry run"],
    ["helm install web chart --post-renderer ./patch", "post-renderer"],
    ["helm install web chart --no-such-flag", "--no-such-flag"],
    ["helm install web ../outside", "not in this workspace"],
  ])("is passed over for %s", async (script, problem) =>
    expect(await resolve(script)).toEqual({ kind: "unusable", problem: expect.stringContaining(problem) }),
  );
});

describe("the search is bounded:", () => {
  const line = "kubectl apply -f .\n";

  test("it skips dependencies, large files and links", async () => {
    const outside = folderWith({ "up.sh": line }).root;
    const { root } = folderWith({ "node_modules/a/up.sh": line, "large.sh": line + "#".repeat(300_000) });
    symlinkSync(outside, path.join(root, "linked"), "junction");
    expect(await findDeployCommands(root)).toEqual([]);
  });

  test("it reads 200 files, the nearest first", async () => {
    const deep = Object.fromEntries(Array.from({ length: 210 }, (_, index) => [`a/${index}.sh`, line]));
    const lines = await listLines({ ...deep, "z.sh": "kubectl apply -f top\n" });
    expect([lines.length, lines[0]]).toEqual([200, "kubectl apply -f top"]);
  });

  test("variables that double at each step stay unknown", async () => {
    const steps = Array.from({ length: 60 }, (_, index) => `V${index + 1} = $(V${index})$(V${index})\n`).join("");
    expect(await listLines({ Makefile: `V0 = x\n${steps}a:\n\tkubectl apply -f $(V60)\n` })).toEqual([
      expect.stringMatching(/^kubectl apply -f \?+$/),
    ]);
  });

  test("deep nesting does not end it", async () => {
    expect(await listLines({ "a.sh": `${"( ".repeat(50_000)}kubectl`, "b.sh": line })).toEqual([line.trim()]);
  });
});
