/**
 * `fix --unowned` and `fix --keep-live` choose intents, so they agree with `resolve` on each contested field.
 *
 * @module-tag kubectl
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { readFixture } from "../../support/fixture.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryIn } from "../../support/repository.ts";
import { openFindings } from "../../support/resolutions.ts";

const kustomization = "resources: [../base]\n";
const overlays = {
  "base/kustomization.yaml": "resources: [web.yaml]\n",
  "dev/kustomization.yaml": `${kustomization}namePrefix: dev-\n`,
  "prod/kustomization.yaml": kustomization,
};
const inPlainFile = "-f base/web.yaml";

function setUp(manifest: string, liveText: string, inputs = inPlainFile) {
  const { text, snapshots } = readFixture(`//- manifest\n${manifest}//- live age=1\n${liveText}`);
  const live = snapshots[0]?.live;
  const files: Readonly<Record<string, string>> = { "base/web.yaml": text, ...(inputs !== inPlainFile && overlays) };
  const folder = folderWith({ ...files, "live.json": live?.state === "live" ? printJson(live.live.object) : "" });
  const read = (name: string): string => readFileSync(path.join(folder.root, name), "utf8");

  /** Runs a command with `--write`. `edited` has the new text of each file that it changed. */
  async function write(line: string) {
    const before = Object.keys(files).map((name) => [name, read(name)] as const);
    const { stdout, stderr } = await cli(
      `${line} --write ${inputs} --live live.json --field-manager ci --server-side`,
      {
        cwd: folder.root,
      },
    );
    const changed = before.filter(([name, old]) => read(name) !== old);
    return { output: stdout + stderr, edited: Object.fromEntries(changed.map(([name]) => [name, read(name)])) };
  }
  return { folder, text, write };
}

/** `fix --keep-live` replaces only a value that is known to have been applied. */
function setUpApplied(...args: Parameters<typeof setUp>): ReturnType<typeof setUp> {
  const project = setUp(...args);
  repositoryIn(project.folder, "2020-01-01T00:00:00Z");
  return project;
}

const printDeployment = (spec: string, container: string, more = ""): string => `kind: Deployment
spec:
${spec}
  template:
    spec:
      containers:
      - name: app # .@ci @ci
${container}
${more}`;
const printResources = (request: string, limit: string): string =>
  `        resources:\n          requests:\n            cpu: ${request}\n          limits:\n            cpu: ${limit}`;
const printVariable = (source: string): string => `        env:\n        - name: MODE # .@ci @ci\n          ${source}`;
const byHand = "# @kubectl-edit=Update";
const replicas = "  replicas: 2 # @ci";
const image = "        image: app:1 # @ci";

describe.each([inPlainFile, "-k prod"])("%s gets the same edits", (inputs) => {
  test.each([
    {
      title: "leave",
      manifest: printDeployment(`${replicas}\n  minReadySeconds: 1`, image),
      live: printDeployment(
        "  replicas: 5 # @kube-controller-manager=Update/scale\n  minReadySeconds: 7 # @tuner=Update",
        image,
      ),
      fix: "--unowned",
      choices: "--choose replicas=leave --choose minReadySeconds=leave",
    },
    {
      title: "take-theirs",
      manifest: printDeployment(replicas, image),
      live: printDeployment(
        `  replicas: 4 ${byHand}\n  minReadySeconds: 7 ${byHand}`,
        `        image: app:2 ${byHand}`,
      ),
      fix: "--keep-live",
      choices: "--choose-all kubectl-edit=take-theirs",
    },
    {
      title: "a request that needs its limit",
      manifest: printDeployment(replicas, `${image}\n${printResources("1", "2")}`),
      live: printDeployment(replicas, `${image}\n${printResources(`"3" ${byHand}`, `"4" ${byHand}`)}`),
      fix: "--keep-live requests.cpu",
      choices: "--choose requests.cpu=take-theirs",
    },
    {
      title: "a value that was replaced by valueFrom",
      manifest: printDeployment(replicas, `${image}\n${printVariable("value: fast")}`),
      live: printDeployment(
        replicas,
        `${image}\n${printVariable(`valueFrom:\n            fieldRef: ${byHand}\n              fieldPath: metadata.name`)}`,
      ),
      fix: "--keep-live",
      choices: "--choose-all kubectl-edit=take-theirs",
    },
  ])("$title", async ({ manifest, live, fix, choices }) => {
    const fixed = await setUpApplied(manifest, live, inputs).write(`fix ${fix}`);
    const resolved = await setUpApplied(manifest, live, inputs).write(`resolve ${choices}`);
    const editedFile = inputs === inPlainFile ? "base/web.yaml" : "prod/kustomization.yaml";
    expect(Object.keys(fixed.edited), fixed.output).toEqual([editedFile]);
    expect(fixed.edited, resolved.output).toEqual(resolved.edited);
    expect(fixed.output).not.toMatch(/cannot keep|left out/);
  });
});

describe("an edit of the user's", () => {
  const printConfigMap = (mode: string): string => `kind: ConfigMap\ndata:\n  own: x # @ci\n  mode: ${mode}\n`;

  test.each([
    ["--unowned", "tuner"],
    ["--keep-live", "kubectl-edit"],
  ])("is kept by fix %s, whether or not it is committed", async (flag, manager) => {
    const { folder, text, write } = setUp(printConfigMap("old"), printConfigMap(`theirs # @${manager}=Update`));
    const repository = repositoryIn(folder);
    folder.write("base/web.yaml", text.replace("old", "mine"));
    const kept = { edited: {}, output: expect.stringContaining("your own edit") };
    expect(await write(`fix ${flag}`)).toEqual(kept);
    repository.commit();
    expect(await write(`fix ${flag}`)).toEqual(kept);
    expect((await write("resolve --yes")).edited).toEqual({});
  });

  test("in the limit keeps its request from being taken", async () => {
    const { folder, text, write } = setUp(
      printDeployment(replicas, `${image}\n${printResources("1", "2")}`),
      printDeployment(replicas, `${image}\n${printResources(`"3" ${byHand}`, `"4" ${byHand}`)}`),
    );
    repositoryIn(folder);
    folder.write("base/web.yaml", text.replace("cpu: 2", "cpu: 2500m"));
    expect(await write("fix --keep-live")).toEqual({
      edited: {},
      output: expect.stringContaining("2 live values not kept"),
    });
  });
});

describe("a sidecar that its injector has updated", () => {
  const printSidecar = (version: string): string =>
    `      - name: proxy # .@mesh-injector=Update @mesh-injector=Update\n        image: proxy:${version} # @mesh-injector=Update\n`;
  const printVersion = (version: number): string => `metadata:\n  uid: u1\n  resourceVersion: "${version}"\n`;
  const manifest = printDeployment(replicas, image, printSidecar("1.22"));
  const live = printVersion(8) + printDeployment(replicas, image, printSidecar("1.23"));

  test.each([
    ["a manifest", manifest],
    ["an export", printVersion(7) + manifest],
  ])("is removed from %s as a whole", async (_, file) => {
    const { edited, output } = await setUp(file, live).write("fix --unowned");
    expect(edited["base/web.yaml"], output).toMatch(/image: app:1.*\n$/);
    expect(output).toContain("Nothing changes");
  });

  test("is one row of an export's review, and starts as removed", async () => {
    const { session } = await openFindings(`//- manifest\n${printVersion(7)}${manifest}//- live\n${live}`);
    const review = await session.getUnownedFields("web.yaml", { review: { choices: new Map() } });
    expect(review).toMatchObject({ disputes: [], verdict: { outcome: "succeeds" } });
    expect(review?.fields.filter(({ cause }) => cause !== "serverSet")).toMatchObject([
      { name: "containers[proxy]", state: "ticked" },
    ]);
  });

  test("stays if the user has edited its image too", async () => {
    const { folder, text, write } = setUp(manifest, live);
    repositoryIn(folder);
    folder.write("base/web.yaml", text.replace("1.22", "1.24"));
    expect(await write("fix --unowned")).toEqual({
      edited: {},
      output: expect.stringMatching(/kept containers\[proxy\] .* your own edit of it would go too/),
    });
  });
});

test.each([
  ["an outdated resourceVersion", 'metadata:\n  resourceVersion: "1"\n', ""],
  ["an unknown field", "", "        typo: 1\n"],
  ["a value of the wrong type", "", "        tty: often\n"],
  ["an invalid value", "", "        imagePullPolicy: Sometimes\n"],
])("fix --keep-live writes a value although the file has %s", async (_, head, tail) => {
  const live = `metadata:\n  resourceVersion: "2"\n${printDeployment(`  replicas: 4 ${byHand}`, image)}`;
  const { edited, output } = await setUpApplied(head + printDeployment(replicas, image, tail), live).write(
    "fix --keep-live",
  );
  expect(edited["base/web.yaml"], output).toContain("replicas: 4");
});
