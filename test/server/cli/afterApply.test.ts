/** What only a dry run, the last sync or an object's metadata shows. */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import * as argo from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { createObject, deployment, kustomization, printObjects } from "../../support/linkedObjects.ts";
import { repositoryWith } from "../../support/repository.ts";
import { startSession } from "../../support/session.ts";

describe("admission pinned the image at the last sync", () => {
  const file = "apps/tunnel/deployment.yaml";

  test.each([
    ["server-side", "tunnel:3", "will stay OutOfSync", "Stays OutOfSync"],
    ["server-side", "tunnel:4", "may stay OutOfSync", "May stay OutOfSync"],
    ["client-side", "tunnel:1", "will stay OutOfSync", "Stays OutOfSync"],
    ["client-side", "tunnel:4", "may stay OutOfSync", "May stay OutOfSync"],
  ])("%s, %s", async (method, image, phrase, verdict) => {
    const { root, write, session, open } = startSession(
      { ".git/HEAD": "" },
      { settings: { live: { files: ["live.yaml"] } } },
    );
    cpSync(path.join(import.meta.dirname, "../../data/afterApply", `admission-${method}`), root, { recursive: true });
    const text = readFileSync(path.join(root, file), "utf8").replace(/tunnel:\d/, image);
    write(file, text);
    const { stdout } = await cli("check -f argo -f apps -R --live live.yaml --crds crds.yaml", { cwd: root });
    expect(stdout).toMatch(
      new RegExp(
        `! image .*deployment.yaml:14.* Application tunnel ${phrase}.*IncludeMutationWebhook.*${verdict}`,
        "s",
      ),
    );
    session.filesChanged();
    open(file, text);
    await session.waitForLiveReads(file);
    expect((await session.getDiagnostics(file)).map(({ message }) => message)).toContainEqual(
      expect.stringContaining(phrase),
    );
    session.dispose();
  });

  test.each([
    ["client-side", /automated: .*/, "$&\n    syncOptions: [ServerSideApply=true]"],
    ["server-side", "ServerSideApply=true", "ServerSideApply=false"],
  ])("%s, in a commit that changes that method", async (method, from, to) => {
    const { root, write } = folderWith({ ".git/HEAD": "" });
    cpSync(path.join(import.meta.dirname, "../../data/afterApply", `admission-${method}`), root, { recursive: true });
    const application = readFileSync(path.join(root, "argo/tunnel.yaml"), "utf8");
    write("argo/tunnel.yaml", application.replace(from, to));
    const { stdout } = await cli("check -f argo -f apps -R --live live.yaml --crds crds.yaml", { cwd: root });
    expect(stdout).toMatch(/stay OutOfSync: .*IncludeMutationWebhook.*2 to update/s);
  });
});

describe("a dry run", () => {
  const warnings = ["first: planted", "second"];
  const warn: Cluster["dryRun"] = async (_target, _key, { object }) => ({
    state: "answered",
    outcome: { kind: "accepted", object, warnings },
  });
  const client = { ...createFakeCluster().cluster, dryRun: warn };
  const manifest = (kind: string): string =>
    `# field-manager: ci\napiVersion: v1\nkind: ${kind}\nmetadata: {name: web}\ndata: {a: YQ==}\n`;
  const verify = (kind: string) =>
    cli("check -f web.yaml --verify --fail-on warning", {
      cwd: folderWith({ "web.yaml": manifest(kind) }).root,
      client,
    });

  test("has each warning of the server shown and counted", async () => {
    const { code, stdout } = await verify("ConfigMap");
    expect(stdout).toMatch(/warns: first: planted.*warns: second.*with 2 warnings.*1 to create, 2 warnings/s);
    expect(code).toBe(1);
  });

  test("does not repeat a warning about a Secret", async () => {
    const { stdout } = await verify("Secret");
    expect(stdout).toContain("The API server warns");
    expect(stdout).not.toContain("planted");
  });

  test("shows its warnings in the editor, until the text changes", async () => {
    const { session, open } = startSession({}, { cluster: client });
    const listCodes = async () => (await session.getDiagnostics("web.yaml")).map(({ code }) => code);
    open("web.yaml", manifest("ConfigMap"));
    await session.waitForLiveReads("web.yaml");
    const offset = manifest("ConfigMap").indexOf("kind");
    const proposal = await session.verifyPlanAt("web.yaml", offset);
    await session.verifyAt("web.yaml", offset, "problem" in proposal ? expect.unreachable(proposal.problem) : proposal);
    expect(await listCodes()).toEqual(["server-warning", "server-warning"]);
    session.change("web.yaml", manifest("ConfigMap").replace("YQ", "Yg"), 2);
    expect(await listCodes()).toEqual([]);
    session.dispose();
  });

  test("in which admission changes a value decides that the Application stays OutOfSync", async () => {
    const spec = { syncPolicy: { automated: {}, syncOptions: ["ServerSideApply=true"] } };
    const { tree, cluster } = argo.setUp({ before: [], after: [argo.config("web")], spec });
    const dryRun: Cluster["dryRun"] = async (_target, _key, { object }) => ({
      state: "answered",
      outcome: { kind: "accepted", object: withValueAtKeyPath(object, ["data", "level"], "warn") },
    });
    const { stdout } = await cli("check -R -f . --verify", {
      cwd: folderWith(tree).root,
      client: { ...cluster, dryRun },
    });
    expect(stdout).toMatch(/an admission webhook changes data.level.*Stays OutOfSync: shop/s);
  });
});

describe("a custom resource without a schema", () => {
  const monitor = (fields: string): string =>
    `apiVersion: example.com/v1\nkind: Monitor\n${fields}\nspec: {anything: [1]}\n`;

  test.each([
    ["metadata: {name: web}", []],
    ["namespace: shop\nmetadata: {name: web}", ["warning: Apply may fail: namespace is beside metadata"]],
    ["metadata: {name: web, lables: {a: b}}", ["warning: Apply will fail: lables is not a field of metadata"]],
    ["metadata: {name: web, finalizers: a}", ["error: Apply will fail: finalizers must be a list"]],
    ["metadata: {name: Not_Valid}", ["error: Apply will fail: "]],
    ['metadata: {name: web, labels: {a: "b c"}}', ["error: Apply will fail: "]],
  ])("%s", async (fields, expected) => {
    const { session, open } = startSession({}, { cluster: createFakeCluster().cluster });
    open("web.yaml", `# field-manager: ci\n${monitor(fields)}`);
    await session.waitForLiveReads("web.yaml");
    const lines = (await session.getDiagnostics("web.yaml")).map(
      ({ severity, message }) => `${severity}: ${message.replace("metadata.", "")}`,
    );
    expect(lines).toEqual(expected.map((start) => expect.stringContaining(start)));
    session.dispose();
  });

  test("is counted in a run with --base", async () => {
    const { root, write } = repositoryWith({
      "argo/app.yaml": argo.print(argo.createApplication()),
      "app/a.yaml": argo.print(argo.config("a")),
    });
    write("app/monitor.yaml", monitor("namespace: shop\nmetadata: {name: web}"));
    const variables = { PATH: process.env.PATH ?? "" };
    const { stdout, stderr } = await cli("check -R -f . --base HEAD --changed-since HEAD -o markdown", {
      cwd: root,
      variables,
    });
    expect(stdout).toContain("is beside metadata");
    expect(stdout + stderr).toContain("1 new object had no schema");
  });
});

describe("pod admission, without a cluster", () => {
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop", labels } };
  const quota = createObject("v1", "ResourceQuota", "all", { spec: { hard: { "limits.cpu": "2" } } });
  const range = createObject("v1", "LimitRange", "all", {
    spec: { limits: [{ type: "Container", default: { cpu: "1" } }] },
  });

  test.each([
    ["takes the level from a unit of its cluster", "prod", [namespace], ["pod-resources", "pod-security"]],
    ["takes none from another cluster", "dev", [namespace], ["pod-resources"]],
    ["allows for the defaults of another unit's LimitRange", "prod", [range], []],
  ])("%s", async (_, cluster, policies, codes) => {
    const { root, write } = repositoryWith({
      "clusters/prod/app.yaml": kustomization("app"),
      [`clusters/${cluster}/policies.yaml`]: kustomization("policies"),
      "policies/all.yaml": printObjects(...policies),
      "app/quota.yaml": printObjects(quota),
    });
    write("app/web.yaml", printObjects(deployment({}, { hostNetwork: true })));
    const { stdout } = await cli("check -R -f . --base HEAD --verbose", { cwd: root });
    expect(Array.from(stdout.matchAll(/\[(pod-\w+)\]/g), ([, code]) => code).sort()).toEqual(codes);
  });
});
