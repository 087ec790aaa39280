/**
 * What a check without flags takes from the record of a real Helm release, and what it says without that record.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { openInSession } from "./editorSession.ts";
import { clean, commit, installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";
import { chart, hotfix } from "./workerChart.ts";

const cluster = sharedServer();
const upgrade = "helm upgrade queue queue-1.0.0.tgz";
const conflict = { code: 1, stdout: expect.stringMatching(/will fail: 1 conflict/) };

test("the record tells a patch under Helm's name from an upgrade by Helm 3", async () => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  await release.shell(`${upgrade} -f prod.yaml && ${hotfix} --field-manager helm`);
  expect(await release.run(`check -- ${upgrade} -f prod.yaml`)).toMatchObject(conflict);
  await expect(release.upgrade("")).rejects.toThrow(/conflict with/);
});

test("an object that another program has marked for the release gets the release's method", async () => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  const annotations = { "meta.helm.sh/release-name": "queue", "meta.helm.sh/release-namespace": release.namespace };
  const metadata = { name: "images", labels: { "app.kubernetes.io/managed-by": "Helm" }, annotations };
  release.write("marked.json", JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { tag: "old" } }));
  await release.shell("kubectl create --field-manager storage -f marked.json");
  const images = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: images\ndata:\n  tag: new\n";
  await release.pack({ ...chart.templates, "images.yaml": images });
  for (const check of ["check", "check --read-release=false"])
    expect(await release.run(`${check} -- ${upgrade} -f prod.yaml`)).toMatchObject(conflict);
  await expect(release.upgrade("")).rejects.toThrow(/conflict with/);
});

test("the chart's defaults cause no error for a release whose values are not read, and leave its PVC in doubt", async () => {
  const templates = {
    "fixed.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: fixed\n",
    "worker.yaml": chart.templates["worker.yaml"]?.replaceAll("app: worker", "app: {{ .Values.level }} ") ?? "",
  };
  const installedWith = "--set level=debug,persist=true";
  const release = await installPackedRelease(cluster, "helm4", { ...chart, templates, installedWith });
  const { code, stdout } = await release.run(`check --read-release=false -- ${upgrade}`);
  expect(stdout).toContain("values from the last release are not read");
  expect(stdout).toMatch(/only a stored value can keep PersistentVolumeClaim \S*data/);
  expect(stdout.match(/^ *[✗!-] (?!\{path).*/gm)).toEqual([
    expect.stringMatching(/^! Data loss: Apply may delete \w+ \S*data/),
  ]);
  expect(stdout).not.toMatch(/^The .* will succeed|Nothing changes/m);
  expect(code).toBe(1);
  expect(await release.run(`check --strict -- ${upgrade}`)).toMatchObject(clean);
  await release.shell(upgrade);
});

test.each([
  ["before", "2020-01-01T00:00:00Z"],
  ["after", "2090-01-01T00:00:00Z"],
])("removing a value that was committed %s the install is a hint, unlike dropping a flag's", async (_, date) => {
  const values = "team: books\nlevel: debug\n";
  const installedWith = "-f prod.yaml --set tag=7";
  const release = await installPackedRelease(cluster, "helm4", { ...chart, values, installedWith });
  await release.shell(`export GIT_COMMITTER_DATE=${date} && ${commit} --amend`);
  release.write("prod.yaml", "team: books\n");
  for (const step of ["true", commit]) {
    await release.shell(step);
    expect((await release.run(`check -- ${upgrade} -f prod.yaml`)).stdout).toContain("drop the stored value tag:");
    expect(await release.run(`check -- ${upgrade} ${installedWith}`)).toMatchObject(clean);
  }
  release.write(".field-ownership.yaml", 'paths:\n- {path: "**", severities: {drops-values: warning}}\n');
  const { stdout } = await release.run(`check -- ${upgrade} ${installedWith}`);
  expect(stdout).toMatch(/! .*drop the stored value level: you removed it/);
});

test.each([
  [
    "committed before its upgrade",
    `export GIT_COMMITTER_DATE=2020-01-01T00:00:00Z GIT_AUTHOR_DATE=2020-01-01T00:00:00Z && ${commit}`,
    "debug",
    "touch prod.yaml",
  ],
  ["not committed", "true", "debug", "true"],
  ["committed after its upgrade", "true", "debug", commit],
  ["given another value", "true", "trace", "touch prod.yaml"],
])("a move from a file to a flag, %s, is a warning once the flag is forgotten", async (_, before, level, after) => {
  const values = "team: books\nlevel: debug\n";
  const release = await installPackedRelease(cluster, "helm4", { ...chart, values, installedWith: "-f prod.yaml" });
  release.write("prod.yaml", "team: books\n");
  await release.shell(`${before} && ${upgrade} -f prod.yaml --set level=${level} && ${after}`);
  const { stdout } = await release.run(`check -- ${upgrade} -f prod.yaml`);
  expect(stdout).toMatch(/! .*drop the stored value level:/);
});

test("the editor renders the commits again when the release's configuration changes", async () => {
  const release = await installPackedRelease(cluster, "helm4", { ...chart, values: "team: books\nlevel: debug\n" });
  const configure = (keys: string) =>
    release.write(
      ".field-ownership.yaml",
      `paths:\n- {path: queue/**, values: [prod.yaml], release: queue, namespace: ${release.namespace}${keys}}\n`,
    );
  await release.shell(`tar xf queue-1.0.0.tgz && ${commit} --amend`);
  await release.shell(`helm upgrade queue queue -f prod.yaml --set level=trace && ${hotfix}`);
  release.write("prod.yaml", "team: books\n");
  configure(", helmFlags: [--set=level=trace]");
  const { recheck } = await openInSession(release.root, "queue/Chart.yaml", release.kubeconfig, release.variables, {
    readsReleases: true,
  });
  configure("");
  expect(await recheck()).toContainEqual(expect.objectContaining({ code: "drops-values", severity: "warning" }));
});

test("an unread release leaves open what --set discards", async () => {
  const release = await installPackedRelease(cluster, "helm4", { ...chart, installedWith: "--set level=debug" });
  expect((await release.run(`check -- ${upgrade} --set tag=2`)).stdout).toContain("drop the stored value level");
  expect(await release.run(`check --read-release=false --strict -- ${upgrade} --set tag=2`)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("--set discards the stored values"),
  });
});

test.each([
  [
    "damaged",
    `kubectl patch secret sh.helm.release.v1.queue.v1 -p '{"stringData":{"release":"x"}}'`,
    "nothing that Helm wrote",
  ],
  ["in another driver", `helm uninstall queue && HELM_DRIVER=configmap ${upgrade} --install`, "HELM_DRIVER"],
])("a release that is %s is a named gap", async (_, change, reason) => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  await release.shell(change);
  expect(await release.run(`check --strict -- ${upgrade} -f prod.yaml`)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(new RegExp(`ot checked: .*${reason}`)),
  });
});
