/** Argo CD or Flux renders a chart with another major version of Helm than the first one on the PATH. */
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import {
  type Commit,
  check,
  config,
  createManifest,
  type Json,
  print,
  run,
  setUp,
  toLive,
} from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";
import { startSession } from "../../support/session.ts";

afterEach(() => vi.unstubAllEnvs());

/**
 * Prints the keys of the value `conf`. As the real ones do, Helm 4 drops a default that is null, and both keep a user's
 * null.
 */
const printHelm = (
  major: number,
): string => `if (process.argv[2] === "version") { console.log("v${major}.2.0"); process.exit(); }
const read = (name) => JSON.parse(require("node:fs").readFileSync(name, "utf8"));
const { conf, other } = read("chart/values.yaml");
const given = process.argv.filter((word) => word.startsWith("--values=")).flatMap((word) => Object.keys(read(word.slice(9)).conf ?? {}));
const level = [...Object.keys(conf).filter((key) => ${major} === 3 || conf[key] !== null), ...given].join();
console.log("---\\n# Source: c/templates/t.yaml\\n" + JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { level, other } }));`;
const [helm3, helm4] = [3, 4].map((major) => () => pathWithHelm(printHelm(major))) as [() => string, () => string];

const createChart = (values: Json): Readonly<Record<string, string>> => ({
  "app/Chart.yaml": "apiVersion: v2\nname: c\nversion: 1.0.0\n",
  "app/templates/t.yaml": "",
  "app/values.yaml": JSON.stringify(values),
});
const withNull = { conf: { a: 1, b: null } };
const commit = (version: string, liveKeys: string, values: Json = withNull): Commit => ({
  before: [config("a", liveKeys)],
  after: [],
  version,
  files: createChart(values),
});

test.each([
  ["v3.2.11", "a,b", 3, 4],
  ["v3.5.1", "a", 4, 3],
])("a change that the Helm of Argo CD %s may explain is not certain", async (version, liveKeys, wanted, found) => {
  vi.stubEnv("PATH", pathWithHelm(printHelm(found)));
  const reason = `data.level depends on the Helm version: Argo CD has Helm ${wanted}, and this check Helm ${found}`;
  const { stdout } = await run(commit(version, liveKeys), "check -f argo -o json");
  expect(stdout).toContain(reason);
  expect(stdout).toContain(`Put Helm ${wanted} on the PATH, as helm${wanted}`);
  expect(await check(commit(version, liveKeys))).toEqual(["undefined undefined", "notChecked a"]);
  const { tree, cluster } = setUp(commit(version, liveKeys));
  const { session, open } = startSession(tree, { cluster });
  open("argo/app.yaml", tree["argo/app.yaml"] ?? "");
  await session.waitForLiveReads("argo/app.yaml");
  const status = await session.getStatus("argo/app.yaml");
  session.dispose();
  expect(JSON.stringify(status)).toContain(`Argo CD has Helm ${wanted}`);
});

test.each<[string, string, Json]>([
  ["no default is null", "a", { conf: { a: 1, c: 1 } }],
  ["the null is not printed", "a", { conf: { a: 1, c: 1 }, unused: null }],
  ["another field changes too", "a,b", { ...withNull, other: "new" }],
])("a change stays certain if %s", async (_, liveKeys, values) => {
  vi.stubEnv("PATH", helm4());
  expect(await check(commit("v3.2.11", liveKeys, values))).toEqual(["syncs changed", "update a"]);
});

test("a matching Helm is used, under either name", async () => {
  const named = path.dirname(folderWith().write("helm3", `#!${process.execPath}\n${printHelm(3)}`, 0o755));
  for (const folder of [named, helm3()]) {
    vi.stubEnv("PATH", [helm4(), folder].join(path.delimiter));
    expect(await check(commit("v3.2.11", "a,b"))).toEqual(["no-sync unchanged"]);
  }
});

test("a Helm in the workspace is not run, and a named one is not replaced", async () => {
  const { tree, cluster } = setUp(commit("v3.2.11", "a,b"));
  const { root, write } = folderWith(tree);
  const inWorkspace = path.dirname(write("bin/helm3", `#!${process.execPath}\n${printHelm(3)}`, 0o755));
  vi.stubEnv("PATH", [inWorkspace, helm4()].join(path.delimiter));
  expect((await cli("check -f argo", { cwd: root, client: cluster })).stdout).toContain("this check Helm 4");
  const variables = { PATH: helm3(), KUBECTL_OWNERSHIP_HELM: path.join(helm4(), "helm") };
  expect((await cli("check -f argo -o json", { cwd: root, client: cluster, variables })).stdout).toContain(
    "Name a Helm 3 in",
  );
});

test.each<[Json, boolean]>([
  [{ inventory: { entries: [] } }, true],
  [{}, false],
])("Flux has Helm 4 if its HelmRelease has an inventory: %j", async (status, hasHelm4) => {
  vi.stubEnv("PATH", helm3());
  const release = createManifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", "shop", {
    metadata: { name: "shop", namespace: "shop" },
    spec: {
      interval: "1h",
      chart: { spec: { chart: "app", sourceRef: { kind: "GitRepository", name: "flux-system" } } },
    },
  });
  const live = print(
    { ...toLive(release), status: { history: [{ status: "deployed" }], ...status } },
    toLive(config("a", "a")),
  );
  const { root } = folderWith({
    ".git/HEAD": "",
    "flux/release.yaml": print(release),
    "live.yaml": live,
    ...createChart(withNull),
  });
  const { stdout } = await cli("check -f flux --live live.yaml -o json", { cwd: root });
  expect(stdout.includes("Flux has Helm 4, and this check Helm 3")).toBe(hasHelm4);
});
