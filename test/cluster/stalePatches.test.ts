/**
 * What becomes of a post-renderer's patch at the next change. With the real Helm, that change arrives or `check` reports
 * it first, and the patch lands on no other item.
 *
 * @module-tag nightly
 */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { emptyPostRendererPatches } from "../../shared/manifest/postRendererTexts.ts";
import { takeTheirs } from "../support/intentLabels.ts";
import { editsOf } from "../support/menu.ts";
import { clean, commit, flags, folder, installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const timeout = 240_000;
const patchesFile = `${folder}/patches.yaml`;

const printRole = (...resources: string[]): string =>
  `apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: queue\nrules:\n${resources.map((name) => `  - {apiGroups: [""], resources: [${name}], verbs: [get]}\n`).join("")}`;
const printWorker = (...variables: string[]): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      containers:
        - name: app
          image: example.test/queue:1.0
          env:
${variables.map((name) => `            - {name: ${name}, value: slow}\n`).join("")}`;
const printSettings = (name: string, firstLine = "level: info"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  app.yaml: |\n    ${firstLine}\n    tls: false\n`;
/** No patch is written for this text any more, but earlier versions wrote one. */
const settingsFromValues = printSettings("web").replace("false", "{{ default false .Values.tls }}");

const grantDeletion = `kubectl patch role queue --type json -p '[{"op":"add","path":"/rules/0/verbs/-","value":"delete"}]'`;
const editLevel = `kubectl patch configmap web -p '{"data":{"app.yaml":"level: debug\\ntls: false\\n"}}'`;
const readRules = `kubectl get role queue -o 'jsonpath={range .rules[*]}{.resources[0]}={.verbs[*]};{end}'`;

async function install(text: string, disturbance: string) {
  const release = await installPackedRelease(cluster, "helm4", { templates: { "all.yaml": text } });
  await release.shell(disturbance);
  return {
    ...release,
    check: () => release.runOnChart(`check --read-release ${flags}`),
    /** Chooses a quick fix in patches.yaml. */
    async fix(id: string): Promise<void> {
      const { fixes } = await release.openInEditor(patchesFile);
      const fix = fixes.find((candidate) => candidate.id === id);
      expect(fix, fixes.map((other) => other.title).join()).toBeDefined();
      release.write(patchesFile, applyEdits(release.read(patchesFile), editsOf(fix)));
    },
  };
}

/** Keeps the disturbance with a patch that `resolve` writes, and deploys that. */
async function installPatched(text: string, disturbance: string, field: string) {
  const release = await install(text, disturbance);
  const { stdout, stderr } = await release.runOnChart(`resolve --choose ${field}=take-theirs --write`);
  expect(await release.followSteps(stdout), stderr).toBe(flags);
  await release.upgrade(flags);
  await release.shell(commit);
  expect(await release.check()).toMatchObject(clean);
  return release;
}

/** Like `installPatched`, with the script and the plugin that versions 0.5.0 to 0.8.0 wrote. */
async function installPatchedBefore(text: string, disturbance: string, patches?: string) {
  const release = await install(text, disturbance);
  const sample = path.join(import.meta.dirname, "../data/formatV1/postRenderer");
  cpSync(sample, path.join(release.root, folder), { recursive: true });
  if (patches !== undefined) release.write(patchesFile, emptyPostRendererPatches + patches);
  await release.shell(`helm plugin install ${folder}/sh-plugin && ${commit}`);
  await release.upgrade(flags);
  expect(await release.check()).toMatchObject(clean);
  return release;
}

test("a patch that 0.6.0 wrote is still applied and understood", { timeout }, async () => {
  const sample = readFileSync(path.join(import.meta.dirname, "../data/formatV1/patches-cd66d442.yaml"), "utf8");
  const release = await installPatchedBefore(
    printRole("configmaps"),
    grantDeletion,
    sample.slice(emptyPostRendererPatches.length),
  );
  expect(release.read(patchesFile)).toBe(sample);
  expect(await release.shell(readRules)).toBe("configmaps=get delete;");
});

test("positional patches that 0.7.0 wrote are still applied and understood", { timeout }, async () => {
  const sample = readFileSync(path.join(import.meta.dirname, "../data/formatV1/patches-61fac250.yaml"), "utf8");
  const printChart = (...variables: string[]): string => `${printRole("configmaps")}---\n${printWorker(...variables)}`;
  const release = await installPatchedBefore(
    printChart("TZ", "MODE"),
    `${grantDeletion} && kubectl set env deploy/worker MODE=fast`,
    sample.slice(emptyPostRendererPatches.length),
  );
  expect(release.read(patchesFile)).toBe(sample);
  expect(await release.shell(readRules)).toBe("configmaps=get delete;");
  expect(await release.shell("kubectl set env deploy/worker --list")).toContain("TZ=slow\nMODE=fast");
  await release.pack({ "all.yaml": printChart("LANG", "TZ", "MODE") });
  expect((await release.check()).stdout).toMatch(/ has moved from position 1 to 2.*\n.*patches.yaml:/);
});

test("a keyed patch that 0.8.0 wrote is still applied and understood", { timeout }, async () => {
  const sample = readFileSync(path.join(import.meta.dirname, "../data/formatV1/patches-a4dd7d87.yaml"), "utf8");
  const printChart = (...variables: string[]): string => `${printRole("configmaps")}---\n${printWorker(...variables)}`;
  const release = await installPatchedBefore(
    printChart("TZ", "MODE"),
    `${grantDeletion} && kubectl set env deploy/worker MODE=fast`,
    sample.slice(emptyPostRendererPatches.length),
  );
  expect(release.read(patchesFile)).toBe(sample);
  expect(await release.shell(readRules)).toBe("configmaps=get delete;");
  expect(await release.shell("kubectl set env deploy/worker --list")).toContain("MODE=fast");
  await release.pack({ "all.yaml": printChart("TZ", "MODE").replaceAll("slow", "steady") });
  expect((await release.check()).stdout).toMatch(/ a change of the chart .* does not arrive.*\n.*patches.yaml:/);
});

describe("a new first item", () => {
  test("of a keyed list does not disturb the patch", { timeout }, async () => {
    const release = await installPatched(printWorker("MODE"), "kubectl set env deploy/worker MODE=fast", "value");
    await release.pack({ "all.yaml": printWorker("TZ", "MODE") });
    expect(await release.check()).toMatchObject(clean);
    await release.upgrade(flags);
    const variables = await release.shell("kubectl set env deploy/worker --list");
    expect(variables.split("\n")).toEqual(expect.arrayContaining(["TZ=slow", "MODE=fast"]));
  });

  test("fails the upgrade if the patch needs a position, until the fix repairs it", { timeout }, async () => {
    const release = await installPatched(printRole("configmaps"), grantDeletion, "rules");
    await release.pack({ "all.yaml": printRole("secrets", "configmaps") });
    expect((await release.check()).stdout).toMatch(/✗ .* has moved from position 0 to 1.*\n.*patches.yaml:3\n/);
    await expect(release.upgrade(`${flags} --force-conflicts`)).rejects.toThrow("plugin");
    expect((await release.openInEditor("prod.yaml")).findings).toMatchObject([
      { code: "build-fails", related: [{ uri: expect.stringContaining(patchesFile) }] },
    ]);
    await release.fix("repoint-patch");
    await release.upgrade(`${flags} --force-conflicts`);
    expect(await release.shell(readRules)).toBe("secrets=get;configmaps=get delete;");
  });

  test("is reported for a patch of 0.5.0 without a test, and force is not recommended", { timeout }, async () => {
    const patch =
      "- target: {kind: Role, name: queue}\n  patch: |-\n    - op: add\n      path: /rules/0/verbs/-\n      value: delete\n";
    const release = await installPatchedBefore(printRole("configmaps"), grantDeletion, patch);
    await release.pack({ "all.yaml": printRole("secrets", "configmaps") });
    expect((await release.check()).stdout).toContain("This patch now changes another item of Role queue");
    expect((await release.runOnChart(`resolve --yes --read-release ${flags}`)).code).toBe(1);
    await release.fix("repoint-patch");
    await release.upgrade(`${flags} --force-conflicts`);
    expect(await release.shell(readRules)).toBe("secrets=get;configmaps=get delete;");
  });
});

describe("a change that the patch hides", () => {
  test("is reported for a new version of the chart, until the patch is kept", { timeout }, async () => {
    const release = await installPatched(printSettings("web"), editLevel, "app.yaml");
    const warning = /! This patch overrides data.app.yaml of ConfigMap web.*\n.*patches.yaml:3\n/;
    await release.pack({ "all.yaml": printSettings("web", "level: warn") });
    expect((await release.check()).stdout).toMatch(warning);
    expect(await release.openInEditor("prod.yaml", { readsReleases: true })).toMatchObject({
      findings: [{ code: "stale-patch", related: [{ uri: expect.stringContaining(patchesFile) }] }],
      status: {
        icon: "information",
        text: expect.stringContaining("no change, 1 patch warning"),
        tooltip: expect.stringContaining("does not arrive"),
      },
      lensTitles: ["Upgrade of queue: no change, 1 patch warning"],
      units: [{ icon: "warning", description: expect.stringContaining("1 patch warning") }],
    });
    await release.fix("keep-patch");
    expect(await release.check()).toMatchObject(clean);
  });

  test("is reported for a patch of 0.5.0, and arrives once that is dropped", { timeout }, async () => {
    const release = await installPatchedBefore(settingsFromValues, editLevel);
    // The editor's test release has the chart as a dependency.
    release.write("prod.yaml", "tls: true\nqueue: {tls: true}\n");
    expect((await release.check()).stdout).toContain("what your values set there does not arrive");
    await release.fix("drop-patch");
    await release.upgrade(`${flags} --force-conflicts`);
    expect(await release.shell("kubectl get configmap web -o jsonpath={.data}")).toContain("tls: true");
  });
});

const printText = (workers: string, retry: number): string =>
  `[server]\nworkers = ${workers}\nport = 2525\n[queue]\npath = /data\nretry = ${retry}\n`;
const readText = "kubectl get configmap relay -o jsonpath={.data.*}";

/** A release with a text that 0.9.0 pinned, and in whose values the user has changed another line of it since. */
async function installPinnedText(disturbance: string) {
  const sample = readFileSync(path.join(import.meta.dirname, "../data/formatV1/patches-08a14e37.yaml"), "utf8");
  const text = printText("{{ default 2 .Values.workers }}", 5).replace(/^(?=.)/gm, "    ");
  const release = await installPatchedBefore(
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  relay.ini: |\n${text}`,
    disturbance,
    sample.slice(emptyPostRendererPatches.length),
  );
  release.write("prod.yaml", "workers: 8\nqueue: {workers: 8}\n");
  return release;
}

const editRetry = (manager: string): string =>
  `kubectl patch configmap relay --field-manager=${manager} -p '${JSON.stringify({ data: { "relay.ini": printText("2", 50) } })}'`;

test("resolve merges a new value into a text that 0.9.0 pinned", { timeout }, async () => {
  const release = await installPinnedText("true");
  const { code, stdout, stderr } = await release.runOnChart(`resolve --read-release ${flags} --write`);
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toContain("The apply will then succeed");
  await release.upgrade(flags);
  expect(await release.shell(readText)).toBe(printText("8", 50));
  expect(await release.check()).toMatchObject(clean);
});

test("resolve promises nothing for a merged text that the hotfix's manager still shares", { timeout }, async () => {
  const release = await installPinnedText(editRetry("kubectl-patch"));
  const resolve = `resolve --read-release ${flags} --write`;
  const { code, stdout } = await release.runOnChart(resolve);
  expect(code).toBe(1);
  expect(stdout).toContain("Run resolve again");
  expect(stdout).not.toContain("succeed");
  await expect(release.upgrade(flags)).rejects.toThrow("conflict");
  await release.followSteps((await release.runOnChart(`${resolve} --choose relay.ini=keep-mine`)).stdout);
  await release.upgrade(flags);
  expect(await release.shell(readText)).toBe(printText("8", 50));
});

test("a text that 0.9.0 pinned names its kept line, and takes a new value by a merge", { timeout }, async () => {
  const release = await installPinnedText(editRetry("helm"));
  const { findings } = JSON.parse((await release.runOnChart(`check -o json --read-release ${flags}`)).stdout);
  expect(findings).toContainEqual(
    expect.objectContaining({ code: "stale-patch", message: expect.stringContaining('loses "retry = 50"') }),
  );
  await release.fix("merge-patch");
  await release.upgrade(`${flags} --force-conflicts`);
  expect(await release.shell(readText)).toBe(printText("8", 50));
  expect(await release.check()).toMatchObject(clean);
});

test("a patch whose object is renamed matches nothing", { timeout }, async () => {
  const release = await installPatched(printSettings("web"), editLevel, "app.yaml");
  await release.pack({ "all.yaml": printSettings("web-settings") });
  expect((await release.check()).stdout).toContain("This patch matches nothing: the chart renders no ConfigMap web");
  await release.fix("drop-patch");
  expect((await release.check()).stdout).not.toContain("This patch");
});

test("a patch says whose change it keeps, and is never chosen unasked", { timeout }, async () => {
  const inject = `kubectl patch role queue --field-manager queue-operator --type json -p '[{"op":"add","path":"/rules/0/verbs/-","value":"list"}]'`;
  const { runOnChart, read, shell } = await install(printRole("configmaps"), inject);
  const { code, stdout } = await runOnChart("resolve --read-release --yes --write");
  expect(code).toBe(1);
  expect(stdout).toContain(`${takeTheirs}: override the chart and your values from now on: write`);
  expect(await shell("git status --porcelain")).toBe("");
  await runOnChart("resolve --choose rules=take-theirs --write");
  expect(read(patchesFile)).toMatch(/# Keeps a change by queue-operator, since \d{4}-\d\d-\d\d\./);
});

test("forgotten flags are answered with the flags", { timeout }, async () => {
  const { runOnChart, followSteps, shell } = await installPatched(printSettings("web"), editLevel, "app.yaml");
  expect((await runOnChart("check --read-release")).stdout).toMatch(
    new RegExp(`are not applied\n.* Pass ${flags}`, "s"),
  );
  // With another owner of the kept value, the upgrade also conflicts.
  await shell(`${editLevel.replace("debug", "trace")} && ${editLevel}`);
  const report = (await runOnChart("check --read-release --verbose")).stdout;
  expect(report).toContain(`A patch keeps the live value. Pass ${flags}`);
  const { code, stdout } = await runOnChart("resolve --read-release --yes");
  expect(code).toBe(0);
  expect(await followSteps(stdout)).toBe(flags);
  expect(report + stdout).not.toMatch(/force|you changed/i);
});

test("the script survives a checkout with CRLF, and one of 0.5.0 is reported", { timeout }, async () => {
  const checkOut = `git config core.autocrlf true && rm -r ${folder}/p* && git checkout -q ${folder}`;
  const current = await installPatched(printSettings("web"), editLevel, "app.yaml");
  await current.shell(checkOut);
  expect(await current.check()).toMatchObject(clean);
  await current.upgrade(flags);
  const earlier = await installPatchedBefore(printSettings("web"), editLevel);
  await earlier.shell(checkOut);
  expect((await earlier.check()).stdout).toContain("This script has CRLF line ends");
  await expect(earlier.upgrade(flags)).rejects.toThrow("plugin");
});

test("the printed installation copes with a checkout that has moved", { timeout }, async () => {
  const { shell, runOnChart, followSteps, upgrade } = await install(printSettings("web"), editLevel);
  const { stdout } = await runOnChart("resolve --choose app.yaml=take-theirs --write");
  await shell(`cp -r ${folder} old && helm plugin install old/sh-plugin && rm -r old`);
  expect(await upgrade(await followSteps(stdout))).toContain("deployed");
});

describe("an unquoted date", () => {
  const dates = ["2024-06-20", "2024-6-2 1:02:03", "2024-06-20t10:00:00.50+02:00", "2024-06-20T10:00:00", "2024-13-40"];
  const dated = `${printSettings("web")}${dates.map((date, index) => `  date${index}: ${date}\n`).join("")}`;

  test("rules a patch out", { timeout }, async () => {
    const { runOnChart } = await install(dated, editLevel);
    expect((await runOnChart("resolve --choose app.yaml=take-theirs")).stderr).toContain(
      "a post-renderer would also change data.date0 of ConfigMap web",
    );
  });

  test("is predicted as kustomize rewrites it", { timeout }, async () => {
    const release = await installPatchedBefore(printSettings("web"), editLevel);
    await release.pack({ "all.yaml": dated });
    expect((await release.check()).stdout).toContain("The post-renderer also changes data.date0 of ConfigMap web");
    await release.upgrade(flags);
    expect(await release.check()).toMatchObject({
      ...clean,
      stdout: expect.stringContaining("Nothing changes: 1 object"),
    });
  });
});
