/** How `check` and `resolve` show contested values in a terminal. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { packTgzArchive } from "../../../../server/io/remoteSources/archive.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { cli } from "../../../support/cli.ts";
import { liveCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { takeOver, takeTheirs } from "../../../support/intentLabels.ts";
import { answering, live, manifest, setUp } from "../../../support/resolve.ts";
import { startSession } from "../../../support/session.ts";

function printConfigMap(name: string, data: Record<string, string>, metadata: object = {}): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace: "shop", ...metadata },
    data,
  });
}

function printLiveConfigMap(
  name: string,
  data: Record<string, string>,
  manager: string,
  metadata: object = {},
): string {
  const fieldsV1 = { "f:data": Object.fromEntries(Object.keys(data).map((key) => [`f:${key}`, {}])) };
  const managedFields = [{ manager, operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }];
  return printConfigMap(name, data, { ...metadata, managedFields, resourceVersion: "1", uid: name });
}

/** In each of the ConfigMaps, `manager` owns all keys, with other values. */
function setUpConflicts(objectCount: number, keys: readonly string[], manager: string) {
  const names = Array.from({ length: objectCount }, (_, index) => `map${index}`);
  const createData = (value: string): Record<string, string> => Object.fromEntries(keys.map((key) => [key, value]));
  const { root } = folderWith({
    "maps.yaml": names.map((name) => printConfigMap(name, createData("new"))).join("\n---\n"),
    "live.yaml": names.map((name) => printLiveConfigMap(name, createData("old"), manager)).join("\n---\n"),
  });
  return async (line: string): Promise<string> =>
    (await cli(`${line} -f maps.yaml --live live.yaml --field-manager ci --server-side`, { cwd: root })).stdout;
}

describe("check", () => {
  test("shows the server's answer only with --verbose", async () => {
    const { run } = setUp(manifest, live);
    expect((await run("check")).stdout).not.toContain("will answer");
    expect((await run("check --verbose")).stdout).toMatch(/will answer:\n +Apply failed with 2 conflicts/);
  });

  // Resolutions are tried only for the first count.
  test.each([5, 20])("%i objects that one old manager holds take at most 15 lines", async (count) => {
    const run = setUpConflicts(count, ["a", "b", "c"], "kubectl-client-side-apply");
    const stdout = await run("check");
    expect(stdout.match(/✗ \w +old → new/g)).toHaveLength(3);
    expect(stdout).toContain(`, map${count - 1}\n`);
    expect(stdout.trimEnd().split("\n").length).toBeLessThanOrEqual(15);
    expect((await run("check --verbose")).match(/✗ /g)).toHaveLength(3 * count);
  });

  test("a warning about the whole apply is printed once", async () => {
    const toSecret = (text: string): string => text.replace("ConfigMap", "Secret");
    const { root } = folderWith({
      "all.yaml": [
        ...["a", "b"].map((name) => printConfigMap(name, { key: "new" })),
        toSecret(printConfigMap("c", { key: "bmV3" })),
      ].join("\n---\n"),
      "live.yaml": [
        printLiveConfigMap("a", { key: "old" }, "kubectl-edit"),
        printLiveConfigMap("b", { key: "old" }, "kubectl-patch"),
        toSecret(printLiveConfigMap("c", { key: "b2xk" }, "rotation-controller")),
      ].join("\n---\n"),
    });
    const { stdout } = await cli("check -f all.yaml --live live.yaml --field-manager ci --server-side", { cwd: root });
    expect(stdout.match(/Don't force/g)).toHaveLength(1);
    expect(stdout).toContain("(hidden, 3 bytes)");
  });
});

describe("a conflict of a packed chart", () => {
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop" };
  const labels = { "app.kubernetes.io/managed-by": "Helm" };
  const tree = {
    "prod.yaml": '{"password": "planted"}\n',
    "live/web.yaml": printLiveConfigMap("web", { a: "old" }, "kubectl-edit", { annotations, labels }),
  };
  const chartFiles = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "Default"}',
    "chart/templates/web.yaml": `${printConfigMap("web", { a: "new" })}\n`,
  };
  const archive = packTgzArchive(new Map(Object.entries(chartFiles).map(([name, text]) => [name, Buffer.from(text)])));

  afterEach(() => vi.unstubAllEnvs());

  test("is an upgrade's, at the values file, whose values stay hidden", async () => {
    const { root } = folderWith(tree);
    writeFileSync(path.join(root, "shop-1.0.0.tgz"), archive);
    const { stdout } = await cli(
      "check --helm shop-1.0.0.tgz --release shop -n shop --values prod.yaml --live live --server-side --verbose",
      { cwd: root, variables: { PATH: pathWithHelm() } },
    );
    expect(stdout).toMatch(/✗ a .* prod\.yaml\n.*\nThe upgrade .* will fail/s);
    expect(stdout).not.toContain("planted");
  });

  test("is shown in the values file by the editor", async () => {
    vi.stubEnv("PATH", pathWithHelm());
    const entry = "{path: prod.yaml, release: shop, namespace: shop, chart: shop-1.0.0.tgz, manager: ci}";
    const liveObject = parseJson(tree["live/web.yaml"]).value;
    const { cluster } = liveCluster(
      ({ kind }) => (kind === "ConfigMap" ? liveObject : undefined),
      () => undefined,
      Date.now(),
    );
    const { root, session, open } = startSession(
      { ...tree, ".field-ownership.yaml": `paths:\n- ${entry}\n` },
      { cluster, now: Date.now },
    );
    writeFileSync(path.join(root, "shop-1.0.0.tgz"), archive);
    open("prod.yaml", tree["prod.yaml"]);
    await session.waitForLiveReads("prod.yaml");
    const findings = await session.getDiagnostics("prod.yaml");
    session.dispose();
    expect(findings.map(({ message }) => message)).toContainEqual(expect.stringContaining("data.a"));
  });
});

describe("resolve", () => {
  test("a question shows both values, and the result marks the one that is discarded", async () => {
    const { stdout } = await setUp(manifest, live).run("resolve", answering("", "t", "n"));
    expect(stdout).toMatch(/2 of 2\n {2}✗ image +2 → 1 /);
    expect(stdout).toMatch(
      new RegExp(String.raw`image: ${takeTheirs}\n.*\n {6}theirs {2}app:2\n {6}mine {4}app:1 {2}\(discarded\)\n`),
    );
  });

  test("many fields of one manager are listed once, open or chosen", async () => {
    const run = setUpConflicts(5, ["a", "b"], "kubectl-client-side-apply");
    const open = await run("resolve");
    expect(open.match(/Choose with .*/g)).toEqual([
      "Choose with --choose-all kubectl-client-side-apply=CHOICE. --verbose shows each field",
    ]);
    expect((await run("resolve --verbose")).match(/Choose with /g)).toHaveLength(10);
    const chosen = await run("resolve --choose-all kubectl-client-side-apply=take-over");
    expect(chosen).toContain(`10 fields of 5 objects (data.a and data.b): ${takeOver}`);
    expect(chosen).toContain("run the 5 commands that --write prints");
  });
});
