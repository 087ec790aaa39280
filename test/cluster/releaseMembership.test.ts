/**
 * Objects that enter or leave a Helm release in unusual ways, and the commands for a stuck release, compared with the
 * real Helm.
 */
import { gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { sampleInShortRun } from "../support/shortRun.ts";
import { createHelmProject, findFinding, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const check = "--helm chart --release shop";
const configMap = (name: string, annotations = "", data = "a: b"): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  annotations:\n    ${annotations.replaceAll("; ", "\n    ") || "{}"}\ndata: {${data}}\n`;
const claim = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;
const deployment = (replicas: number, ...containers: readonly string[]): string => `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [${containers.map((name) => `{name: ${name}, image: registry.example.test/${name}}`).join(", ")}]
`;
const keep = "helm.sh/resource-policy: keep";

async function install(helm: "helm3" | "helm4", template: string): Promise<HelmProject> {
  const project = createHelmProject(sharedServer(), helm);
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  project.write("chart/templates/all.yaml", template);
  await project.helm("install shop chart --create-namespace");
  return project;
}

async function upgrade(project: HelmProject, template: string): Promise<void> {
  project.write("chart/templates/all.yaml", template);
  await project.helm("upgrade shop chart");
}

/** Makes revision 2 look interrupted or failed, as if revision 1 had never been superseded. */
async function setStatusOfUpgrade(project: HelmProject, status: string): Promise<void> {
  for (const [index, newStatus] of ["deployed", status].entries()) {
    const secret = `secret/sh.helm.release.v1.shop.v${index + 1}`;
    const json = gunzipSync(
      Buffer.from(atob(await project.kubectl(`get ${secret} -o jsonpath={.data.release}`)), "base64"),
    ).toString();
    const release = btoa(gzipSync(json.replace(/"status":"\w+"/, `"status":"${newStatus}"`)).toString("base64"));
    await project.kubectl(
      `patch ${secret} -p ${JSON.stringify({ metadata: { labels: { status: newStatus } }, data: { release } })}`,
    );
  }
}

/** The test server has no controller to finish the deletion of a claim. */
async function exists(project: HelmProject, resource: string): Promise<boolean> {
  const text = await project.kubectl(`get ${resource} --ignore-not-found -o json`);
  return text !== "" && JSON.parse(text).metadata.deletionTimestamp === undefined;
}

describe.concurrent.each(["helm3", "helm4"] as const)("%s", (helm) => {
  test.each(
    sampleInShortRun(
      "hooks",
      [
        { hook: "helm.sh/hook: pre-upgrade", isAnnotated: true, isReported: true, survives: false },
        { hook: `helm.sh/hook: pre-upgrade; ${keep}`, isAnnotated: false, isReported: false, survives: true },
        {
          hook: `helm.sh/hook: pre-upgrade; helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded; ${keep}`,
          isAnnotated: false,
          isReported: true,
          survives: false,
        },
        {
          hook: "helm.sh/hook: post-upgrade; helm.sh/hook-delete-policy: hook-failed",
          isAnnotated: false,
          isReported: true,
          survives: true,
        },
        { hook: `helm.sh/hook: pre-install; ${keep}`, isAnnotated: false, isReported: true, survives: false },
      ],
      3,
    ),
  )(
    "whether an upgrade deletes an object that becomes a hook is predicted: $hook",
    async ({ hook, isAnnotated, isReported, survives }) => {
      const project = await install(helm, configMap("settings"));
      if (isAnnotated) await project.kubectl("annotate configmap settings helm.sh/resource-policy=keep");
      project.write("chart/templates/all.yaml", configMap("settings", hook));
      const result = await project.check(check);
      expect(result.findings).toEqual(isReported ? ["chart/templates/all.yaml:7 warning removes-object"] : []);
      // Only an object with data gets a command. Annotating it helps only if the upgrade does not run the hook.
      project.write(".field-ownership.yaml", 'paths: [{path: "**", dataKinds: {ConfigMap: true}}]\n');
      const { command } = findFinding(await project.check(check), "removes-object") ?? {};
      expect(command !== undefined).toBe(hook.includes("pre-install"));
      await project.helm("upgrade shop chart");
      expect(await exists(project, "configmap/settings")).toBe(survives);
    },
  );

  test("each report has one command that protects two deleted claims", async () => {
    const project = await install(helm, configMap("settings") + claim + claim.replace("name: data", "name: logs"));
    project.write("chart/templates/all.yaml", configMap("settings"));
    const commands = new Set<string>();
    for (const format of ["plan", "markdown", "github"]) {
      const { stdout } = await project.printReport(`${check} -o ${format}`);
      for (const command of stdout.match(/kubectl annotate [^`%\n]*/g) ?? [`none in ${format}`]) commands.add(command);
    }
    expect([...commands]).toEqual([expect.stringMatching(/\/data .*\/logs /)]);
    await project.runCommand([...commands][0]);
    await project.helm("upgrade shop chart");
    expect([await exists(project, "pvc/data"), await exists(project, "pvc/logs")]).toEqual([true, true]);
  });

  test("a hook that becomes an ordinary object is adopted by the command", async () => {
    const project = await install(helm, configMap("other") + configMap("settings", "helm.sh/hook: pre-install"));
    project.write("chart/templates/all.yaml", configMap("other") + configMap("settings"));
    const finding = findFinding(await project.check(check), "release-ownership");
    expect(finding?.message).toContain("was created as a hook");
    expect((await project.tryHelm("upgrade shop chart")).stderr).toContain("invalid ownership metadata");
    await project.runCommand(finding?.command);
    await project.helm("upgrade shop chart");
    expect(await project.kubectl("get configmap settings -o yaml")).not.toContain("helm.sh/hook");
  });

  test("an object that lost the release's metadata is upgraded", async () => {
    const project = await install(helm, configMap("settings"));
    await project.kubectl("replace --field-manager shop-operator -f chart/templates/all.yaml");
    project.write("released.yaml", await project.helm("get manifest shop"));
    expect(await project.check(`${check} --read-release=false`)).toMatchObject({
      code: 0,
      findings: [],
      actions: { "ConfigMap settings": "notChecked" },
    });
    for (const flag of ["--read-release", "--released released.yaml"])
      expect(await project.check(`${check} ${flag} --strict`)).toMatchObject({ code: 0, findings: [] });
    await project.helm("upgrade shop chart");
  });

  test("an object with another managed-by label fails an install", async () => {
    const project = await install(helm, configMap("settings"));
    const relabel =
      "label configmap settings --overwrite --field-manager shop-operator app.kubernetes.io/managed-by=operator";
    await project.kubectl(relabel);
    await project.kubectl("delete secret -l owner=helm");
    for (const flags of ["", " --read-release"])
      expect(findFinding(await project.check(check + flags), "release-ownership")?.message).toContain(
        "is not installed",
      );
    expect((await project.tryHelm("upgrade --install shop chart")).stderr).toContain("invalid ownership metadata");
    await project.runCommand(findFinding(await project.check(check), "release-ownership")?.command);
    await project.helm("upgrade --install shop chart");
  });

  test("a supplied manifest shows the deletion of an object that lost the release's metadata", async () => {
    const project = await install(helm, configMap("other") + configMap("settings"));
    await project.kubectl("annotate configmap settings meta.helm.sh/release-name- meta.helm.sh/release-namespace-");
    project.write("released.yaml", await project.helm("get manifest shop"));
    project.write("chart/templates/all.yaml", configMap("other"));
    expect((await project.check(`${check} --released released.yaml`)).actions["ConfigMap settings"]).toBe("delete");
    await project.helm("upgrade shop chart");
    expect(await exists(project, "configmap/settings")).toBe(false);
  });

  test("no rollback is offered that deletes the claim of the pending revision", async () => {
    const project = await install(helm, configMap("settings"));
    await upgrade(project, configMap("settings") + claim);
    await setStatusOfUpgrade(project, "pending-upgrade");
    for (const flags of ["", " --read-release"]) {
      const finding = findFinding(await project.check(check + flags), "release-blocked");
      expect([finding?.command, finding?.message]).toEqual([
        undefined,
        expect.stringContaining("delete PersistentVolumeClaim data"),
      ]);
    }
    await project.kubectl("annotate pvc data helm.sh/resource-policy=keep");
    await project.runCommand(findFinding(await project.check(check), "release-blocked")?.command);
    expect(await exists(project, "pvc/data")).toBe(true);
    await project.helm("upgrade shop chart");
  });

  test("no rollback is offered that cuts replicas", async () => {
    const project = await install(helm, deployment(1, "main"));
    await upgrade(project, deployment(4, "main"));
    await setStatusOfUpgrade(project, "pending-upgrade");
    const finding = findFinding(await project.check(`${check} --read-release`), "release-blocked");
    expect([finding?.command, finding?.message]).toEqual([undefined, expect.stringContaining("from 4 to 1")]);
    await project.helm("rollback shop 1");
    expect(await project.kubectl("get deployment web -o jsonpath={.spec.replicas}")).toBe("1");
  });

  test("a lookup sees managedFields", async () => {
    const managers = (object: string): string => `{{ range ${object}.metadata.managedFields }}{{ .manager }}{{ end }}`;
    const data = [
      `one: "${managers('(lookup "v1" "Service" .Release.Namespace "db")')}"`,
      `all: "{{ range (lookup "v1" "Service" .Release.Namespace "").items }}${managers("")}{{ end }}"`,
    ];
    const project = await install(helm, configMap("settings"));
    await project.kubectl("create service clusterip db --tcp=5432");
    await upgrade(project, configMap("settings", "", data.join(", ")));
    expect(await project.kubectl("get configmap settings -o jsonpath={.data.one},{.data.all}")).toBe(
      "kubectl-create,kubectl-create",
    );
    expect(await project.check(`${check} --strict`)).toMatchObject({
      code: 0,
      actions: { "ConfigMap settings": "unchanged" },
    });
  });
});

describe.concurrent("Helm 3 without its last release", () => {
  test("a container of a failed upgrade may stay, and the advised rollback removes it", async () => {
    const project = await install("helm3", deployment(1, "main"));
    await upgrade(project, deployment(1, "main", "tracer"));
    project.write("chart/templates/all.yaml", deployment(1, "main"));
    expect(findFinding(await project.check(`${check} --read-release=false`), "removes-field")?.message).toContain(
      "will delete containers[tracer]",
    );
    await setStatusOfUpgrade(project, "failed");
    expect(findFinding(await project.check(`${check} --read-release=false`), "removes-field")).toMatchObject({
      severity: "warning",
      message: expect.stringMatching(/may delete containers\[tracer\].*failed revision 2.*helm rollback/),
    });
    await project.helm("rollback shop");
    expect(await project.kubectl("get deployment web -o jsonpath={.spec.template.spec.containers[*].name}")).toBe(
      "main",
    );
  });

  test("a dropped field that was edited by hand is no all-clear", async () => {
    const project = await install("helm3", configMap("settings", "", "a: b, level: info"));
    await project.kubectl('patch configmap settings -p {"data":{"level":"debug"}}');
    project.write("chart/templates/all.yaml", configMap("settings"));
    const { code, gaps } = await project.check(`${check} --read-release=false`);
    expect([code, gaps.length]).toEqual([0, 2]);
    expect(gaps).toContainEqual(expect.stringContaining("deletes data.level if its last release had it"));
    expect(gaps).toContainEqual(expect.stringContaining("only the chart's kinds and common ones were searched"));
    await project.helm("upgrade shop chart");
    expect(await project.kubectl("get configmap settings -o jsonpath={.data.level}")).toBe("");
  });
});
