/** The lines of `check` that name what a plan changes. */
import { expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import {
  configMap,
  createObject,
  deployment,
  job,
  kustomization,
  printObjects,
} from "../../../support/linkedObjects.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { setUp } from "../../../support/resolve.ts";

async function listLines(before: readonly object[], after: readonly object[], flags = ""): Promise<readonly string[]> {
  const { root, write } = repositoryWith({
    "cluster/app.yaml": kustomization("app"),
    "app/all.yaml": printObjects(...before),
  });
  write("app/all.yaml", printObjects(...after));
  const { stdout } = await cli(`check -R -f . --base HEAD${flags}`, { cwd: root });
  return stdout.split("\n").filter((line) => /^[-+~±] /.test(line));
}

const route = (host: string): object =>
  createObject("networking.k8s.io/v1", "Ingress", "web", { spec: { rules: [{ host }] } });

test("an update is named above the summary line", async () => {
  const { run } = setUp("kind: ConfigMap\ndata:\n  HOST: example.com\n", "data:\n  HOST: acme.internal # @ci\n");
  expect((await run("check")).stdout).toMatch(
    /^~ ConfigMap \S+ {3}data.HOST\n1 object in 1 file: 1 to update; no findings\n$/,
  );
});

test("each changing object has one line, in the order of the summary", async () => {
  const web = (image: string, value: string): object => deployment({ image, env: [{ name: "LOG_LEVEL", value }] });
  const forced = (image: string): object => job({ image }, { "kustomize.toolkit.fluxcd.io/force": "enabled" });
  const before = [web("web:1", "info"), route("a.test"), forced("job:1"), configMap("old"), configMap("same")];
  const after = [web("web:2", "debug"), route("b.test"), forced("job:2"), configMap("new"), configMap("same")];
  expect(await listLines(before, after)).toMatchInlineSnapshot(`
    [
      "+ ConfigMap shop/new",
      "~ Deployment shop/web   image, env[LOG_LEVEL]; pods restart",
      "~ Ingress shop/web      rules[0].host",
      "± Job shop/migrate      deleted and created again",
      "- ConfigMap shop/old",
    ]
  `);
});

test("an item that is added or removed is named once", async () => {
  const withVariable = (name: string): object => deployment({ env: [{ name, value: "1" }] });
  expect(await listLines([withVariable("A")], [withVariable("B")])).toEqual([
    "~ Deployment shop/web   env[B], env[A]; pods restart",
  ]);
});

test("containers are named if several change", async () => {
  const withImage = (image: string): object =>
    deployment({}, { containers: ["a", "b"].map((name) => ({ name, image })) });
  expect(await listLines([withImage("x:1")], [withImage("x:2")])).toEqual([
    "~ Deployment shop/web   containers[a].image, containers[b].image; pods restart",
  ]);
});

test("no value is printed, of a Secret or of a set", async () => {
  const secret = (value: string): object => ({
    ...createObject("v1", "Secret", "login", { stringData: { password: value } }),
    metadata: { name: "login", namespace: "shop", finalizers: [`a.test/${value}`] },
  });
  expect(await listLines([secret("planted1")], [secret("planted2")])).toEqual([
    "~ Secret shop/login   finalizers, data.password",
  ]);
});

test("more than ten changes are listed only with --verbose", async () => {
  const maps = Array.from({ length: 12 }, (_, index) => configMap(`map${index}`));
  expect(await listLines(maps.slice(0, 2), maps)).toHaveLength(10);
  expect(await listLines(maps.slice(0, 1), maps)).toEqual([]);
  expect(await listLines(maps.slice(0, 1), maps, " --verbose")).toHaveLength(11);
});

test("long names and many fields fit into 120 characters", async () => {
  const filled = (value: string): object =>
    configMap(
      "n".repeat(200),
      Object.fromEntries(Array.from({ length: 50 }, (_, index) => ["k".repeat(100) + index, value])),
    );
  const [line] = await listLines([filled("a")], [filled("b")]);
  expect(line).toMatch(/n… {3}data.k+… and 49 more$/);
  expect(line).toHaveLength(120);
});

test("a name stays text", async () => {
  const withValue = (value: string): object => deployment({ env: [{ name: "##[error]A", value }] });
  expect(await listLines([withValue("a")], [withValue("b")])).toEqual([
    expect.stringContaining("env[#\ufffd[error]A]"),
  ]);
});

test("only --verbose lists what others hold and the apply leaves", async () => {
  const live = `spec:
  minReadySeconds: 3 # @ci
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/restartedAt: now # @kubectl-rollout=Update
`;
  const { run } = setUp("kind: Deployment\nspec:\n  minReadySeconds: 3\n", live);
  expect((await run("check")).stdout).not.toContain("restartedAt");
  expect((await run("check --verbose")).stdout).toMatch(
    /^= Deployment .*restartedAt stays: kubectl rollout.* set it; removing it restarts the pods$/m,
  );
});
