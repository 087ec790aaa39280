/**
 * What the plan says of Helm's flags for failures and replacement, beside what the real Helm then does.
 *
 * @module-tag nightly
 */
import { describe, expect, test } from "vitest";
import { sampleInShortRun } from "../support/shortRun.ts";
import { openInSession } from "./editorSession.ts";
import { installPackedRelease, type PackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const upgrade = "helm upgrade queue queue-1.0.0.tgz -f prod.yaml";

const configMap = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: ${data}\n`;
const chart = {
  defaults: "mode: old\nlimits: {rate: low}\n",
  templates: {
    "limits.yaml": `${configMap("limits", "{{ toJson .Values.limits }}")}{{ if .Values.isLocked }}immutable: true{{ end }}\n`,
    "web.yaml": configMap("web", "{mode: {{ .Values.mode }} }"),
    "extra.yaml": `{{ if .Values.extra }}\n${configMap("extra", "{}")}{{ end }}\n`,
  },
};

/** The plan on one line, since its sentences are wrapped. */
async function printPlan({ run }: PackedRelease, command: string): Promise<string> {
  return (await run(`check -o plan -- ${command}`)).stdout.replace(/\s+/g, " ");
}

/** Runs a command that must fail, and says what it has left. */
async function runFailing({ shell }: PackedRelease, command: string): Promise<object> {
  const output = await shell(`! ${command} 2>&1`);
  const read = (name: string, field: string) =>
    shell(`kubectl get cm ${name} --ignore-not-found -o jsonpath={.${field}}`);
  return {
    mode: await read("web", "data.mode"),
    hasExtra: (await read("extra", "metadata.name")) !== "",
    rollback: /while rolling back/.test(output) ? "failed" : /has been rolled back/.test(output) ? "done" : "none",
  };
}

const patch = (name: string, data: string): string => `kubectl patch cm ${name} -p '{"data": ${data}}'`;
const hotfix = patch("limits", '{"rate": "high"}');
const addedKey = patch("limits", '{"burst": "high"}');

const conflicts = [
  [
    hotfix,
    "--set=extra=1",
    "Helm still applies the other 2 objects.",
    { mode: "new", hasExtra: true, rollback: "none" },
  ],
  [
    hotfix,
    "--set=extra=1 --cleanup-on-fail",
    "Helm still updates the other object, and deletes the new object again.",
    { mode: "new", hasExtra: false, rollback: "none" },
  ],
  [
    hotfix,
    "--rollback-on-failure",
    "Helm then rolls the other object back, and the rollback fails on the same conflict.",
    { mode: "old", hasExtra: false, rollback: "failed" },
  ],
  [
    hotfix,
    "--set=extra=1 --atomic",
    "Helm then rolls the other object back, and the rollback fails on the same conflict, which leaves the new object.",
    { mode: "old", hasExtra: true, rollback: "failed" },
  ],
  [
    addedKey,
    "--set=limits.burst=low,extra=1 --rollback-on-failure",
    "Helm then rolls the other 2 objects back, without that conflict.",
    { mode: "old", hasExtra: false, rollback: "done" },
  ],
  [
    `${addedKey} && ${patch("web", '{"mode": "new"}')}`,
    "--set=limits.burst=low --rollback-on-failure",
    "Helm then rolls back, and the rollback fails on another conflict.",
    { mode: "new", hasExtra: false, rollback: "failed" },
  ],
  [
    `${addedKey} && kubectl create cm extra`,
    "--set=limits.burst=low,extra=1 --take-ownership --rollback-on-failure",
    "without that conflict. The rollback deletes ConfigMap extra, which the upgrade adopts.",
    { mode: "old", hasExtra: false, rollback: "done" },
  ],
  [
    `${hotfix} && ! ${upgrade} --set=mode=new --rollback-on-failure`,
    "--rollback-on-failure",
    "Helm then rolls back to the failed revision 2, not to 1, and that may fail too.",
    { mode: "new", hasExtra: false, rollback: "failed" },
  ],
] as const;

test.each(sampleInShortRun("failed upgrades", conflicts, 3))(
  "after %s, a conflict of Helm 4 with %s",
  async (history, flags, sentence, result) => {
    const release = await installPackedRelease(cluster, "helm4", chart);
    await release.shell(history);
    const command = `${upgrade} --set=mode=new ${flags}`;
    expect(await printPlan(release, command)).toContain(sentence);
    expect(await runFailing(release, command)).toEqual(result);
  },
);

test("Markdown and JSON say what follows a failure, and nothing of it otherwise", async () => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  const print = async (output: string) =>
    (await release.run(`check -o ${output} -- ${upgrade} --set=mode=new --rollback-on-failure`)).stdout;
  expect(JSON.parse(await print("json")).units[0]).not.toHaveProperty("afterFailure");
  expect(await print("markdown")).not.toContain("Helm then");
  await release.shell(hotfix);
  const afterFailure = "Helm then rolls the other object back, and the rollback fails on the same conflict";
  expect(JSON.parse(await print("json")).units).toMatchObject([{ afterFailure }]);
  expect(await print("markdown")).toContain(afterFailure);
});

test("whether the rollback conflicts is left open if the release is not read", async () => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  await release.shell(hotfix);
  const { stdout } = await release.run(`check -o plan --read-release=false -- ${upgrade} --set=mode=new --atomic`);
  expect(stdout.replace(/\s+/g, " ")).toContain("other object back, and the rollback may fail on the same conflict.");
});

test("atomic of a helmfile, and --atomic in helmFlags, are followed too, also in the editor", async () => {
  const { shell, write, run, namespace, root, kubeconfig, variables } = await installPackedRelease(
    cluster,
    "helm4",
    chart,
  );
  await shell(`${hotfix} && tar -xzf queue-1.0.0.tgz`);
  const sentence = /rolls the other object back, and the rollback\s+fails/;
  write("new.yaml", "mode: new\n");
  const place = `namespace: ${namespace}, values: [new.yaml]`;
  write(".field-ownership.yaml", `paths:\n- {path: queue/**, release: queue, ${place}, helmFlags: [--atomic]}\n`);
  expect((await run("check -o plan --helm queue")).stdout).toMatch(sentence);
  const { status } = await openInSession(root, "new.yaml", kubeconfig, variables, { readsReleases: true });
  expect(status?.tooltip).toMatch(sentence);
  await shell("rm .field-ownership.yaml");
  write("helmfile.yaml", `helmDefaults: {atomic: true}\nreleases:\n- {name: queue, chart: ./queue, ${place}}\n`);
  expect((await run("check -o plan --helmfile helmfile.yaml")).stdout).toMatch(sentence);
});

test("an install that fails on an adopted object is uninstalled", async () => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  await release.shell(
    "helm uninstall queue && kubectl create cm limits --from-literal=rate=high && kubectl create cm extra",
  );
  const command = `${upgrade} --install --set=extra=1 --take-ownership --rollback-on-failure`;
  expect(await printPlan(release, command)).toContain("Helm then uninstalls the release, which also deletes");
  expect(await runFailing(release, command)).toEqual({ mode: "", hasExtra: false, rollback: "none" });
});

test("Helm 3 rolls back after an immutable field", async () => {
  const release = await installPackedRelease(cluster, "helm3", { ...chart, values: "isLocked: true\n" });
  const command = `${upgrade} --set=mode=new,limits.rate=high --atomic`;
  expect(await printPlan(release, command)).toContain("1 error. Helm then rolls the other object back.");
  expect(await runFailing(release, command)).toEqual({ mode: "old", hasExtra: false, rollback: "done" });
});

const web = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: registry.example.test/web:1.0, env: [{name: MODE, value: prod}]}
`;

describe.each([
  ["helm3", "--force"],
  ["helm4", "--force-replace"],
  ["helm4", "--force-replace --server-side=false"],
] as const)("%s with %s", (helm, flags) => {
  test("removes what somebody has added, and no row says that it stays", async () => {
    const installedWith = helm === "helm4" ? "--server-side=false" : "";
    const release = await installPackedRelease(cluster, helm, { templates: { "web.yaml": web }, installedWith });
    expect(await printPlan(release, `${upgrade} ${flags}`)).toContain("Nothing changes");
    await release.shell("kubectl set env deployment/web HTTPS_PROXY=http://proxy.example.test:3128");
    const plan = await printPlan(release, `${upgrade} ${flags}`);
    expect(plan).not.toContain("stays");
    const { findings } = JSON.parse((await release.run(`check -o json -- ${upgrade} ${flags}`)).stdout);
    expect(findings).toMatchObject([
      { code: "removes-field", severity: "warning", message: expect.stringContaining("HTTPS_PROXY") },
    ]);
    await release.shell(`${upgrade} ${flags}`);
    expect(await release.shell("kubectl get deployment web -o jsonpath={..env[*].name}")).toBe("MODE");
  });
});

test("a flag that can fail the upgrade, or that deletes pods, leaves no plain all-clear", async () => {
  const release = await installPackedRelease(cluster, "helm3", chart);
  const change = `${upgrade} --set=mode=new`;
  expect(await printPlan(release, change)).toContain("will succeed: 1 to update");
  expect(await printPlan(release, `${change} --wait`)).toContain("will succeed if its objects become ready in time:");
  expect(await printPlan(release, `${change} --verify`)).toContain("will succeed if the chart's signature is valid:");
  expect(await printPlan(release, `${upgrade} --recreate-pods`)).toMatch(
    /deletes all pods.*Not known what the upgrade/,
  );

  await release.shell("tar -xzf queue-1.0.0.tgz");
  const unpacked = "helm upgrade queue ./queue -f prod.yaml --verify";
  expect(await printPlan(release, unpacked)).toContain("Helm takes --verify only with a packed chart");
  expect(await release.shell(`! ${unpacked} 2>&1`)).toContain("unpacked charts cannot be verified");
});
