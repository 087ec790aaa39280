/**
 * Guesses about a file's namespace, applier and values, tested against a cluster that the real tools have filled.
 *
 * @module-tag nightly
 */
import { rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, onTestFinished, test, vi } from "vitest";
import {
  approvedClustersNotification,
  releaseConsentNotification,
  type TargetCluster,
  targetClusterRequest,
  toReleaseIdentity,
} from "../../shared/messages.ts";
import { editRepository } from "../support/changes.ts";
import { folderWith } from "../support/folder.ts";
import { acceptProposal } from "../support/proposals.ts";
import { createReplicatedChart, printDeployment } from "../support/replicatedChart.ts";
import { repositoryWith } from "../support/repository.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const patience = { timeout: 60_000 };

function setUp(files: Record<string, string>) {
  const repository = repositoryWith(files);
  const tools = folderWith().root;
  symlinkSync(path.join(inject("deployers"), "helm4"), path.join(tools, "helm"));
  const PATH = [tools, process.env.PATH].join(path.delimiter);
  vi.stubEnv("PATH", PATH);
  onTestFinished(() => void vi.unstubAllEnvs());
  const programs = programsIn(repository.root, cluster, inject("deployers"));
  return {
    repository,
    helm: (line: string) => programs.must("helm4", line.split(" ")),
    kubectl: (line: string) => programs.must("kubectl", line.split(" ")),
    check: (line: string) => programs.run("check", line.split(" "), { environment: { PATH } }),
    async open(name: string, connect = "auto") {
      const { kubeconfig } = cluster;
      const edited = await editRepository(repository, { settings: { cluster: { connect, kubeconfig } } });
      await edited.open(name);
      return {
        ...edited,
        accept: () => acceptProposal(edited, name),
        expectLens: (text: string) =>
          expect.poll(async () => (await edited.getLenses(name)).join("\n"), patience).toContain(text),
        expectStatus: (text: string) =>
          expect.poll(() => edited.editor.statuses.get(edited.uriOf(name))?.text, patience).toContain(text),
        expectSquiggle: (text: string) =>
          expect.poll(async () => (await edited.getSquiggles(name)).join("\n"), patience).toContain(text),
      };
    },
  };
}

describe("a file without a namespace", () => {
  test("is found in the only namespace that has it", async () => {
    const { kubectl, open } = setUp({ "k8s/poll.yaml": printDeployment("asked-poll") });
    await kubectl("create namespace asked-polls");
    await kubectl("apply --server-side -n asked-polls -f k8s");
    await kubectl("scale -n asked-polls deployment/asked-poll --replicas=5");
    const edited = await open("k8s/poll.yaml");
    await edited.expectLens("Found in namespace");
    expect(await edited.getLenses("k8s/poll.yaml")).toEqual([
      "1: Found in namespace asked-polls",
      "1: Use asked-polls",
      "1: Other…",
    ]);
    const hover = await edited.editor.hover(edited.uriOf("k8s/poll.yaml"), { line: 5, character: 4 });
    expect(JSON.stringify(hover)).toMatch(/Found in namespace asked.*fieldOwnership\.useProposal/);
    expect(await edited.accept()).toMatch(/path: "?k8s\/\*"?\n {2}namespace: asked-polls\n$/);
    await edited.expectSquiggle("Apply will fail");
  });

  test("gets no tick in the Changes view while another namespace has it", async () => {
    const { repository, kubectl, open } = setUp({ "k8s/ballot.yaml": printDeployment("asked-ballot"), "a.txt": "" });
    await kubectl("create namespace asked-ballots");
    await kubectl("apply --server-side -n asked-ballots -f k8s");
    repository.write("k8s/ballot.yaml", `${printDeployment("asked-ballot")}  minReadySeconds: 5\n`);
    await (await open("a.txt")).viewWith("found in namespace asked-ballots, and not in default");
  });

  test("that several namespaces have is settled by the command, with its field manager", async () => {
    const apply = "apply --server-side --field-manager=ci -f vote.yaml -n";
    const { kubectl, open } = setUp({
      "vote.yaml": printDeployment("asked-vote"),
      Makefile: `deploy:\n\tkubectl ${apply} asked-b\ntest:\n\tkubectl ${apply} asked-nowhere\n`,
    });
    for (const namespace of ["asked-a", "asked-b"]) {
      await kubectl(`create namespace ${namespace}`);
      await kubectl(`${apply} ${namespace}`);
    }
    const edited = await open("vote.yaml");
    await edited.expectLens("Makefile applies this in namespace asked-b, server-side as ci");
    await edited.accept();
    await edited.expectStatus("no change");
  });

  test("that is new everywhere is not asked about", async () => {
    const { open } = setUp({ "new.yaml": printDeployment("asked-new"), "up.sh": "kubectl apply -f new.yaml" });
    await (await open("new.yaml")).expectLens("would create it");
  });
});

test("a command that the live object contradicts is not proposed", async () => {
  const { kubectl, open } = setUp({ "a.yaml": printDeployment("asked-ci"), "up.sh": "kubectl apply -f a.yaml" });
  await kubectl("apply --server-side --field-manager=ci -f a.yaml");
  await (await open("a.yaml")).expectStatus("no change");
});

describe("a chart that a helmfile with templates names", () => {
  const createFiles = (name: string) => ({
    ...createReplicatedChart(name),
    "prod.yaml": "replicas: 3\n",
    "deploy/dev.yaml.gotmpl": 'replicas: {{ env "REPLICAS" }}\n',
    "deploy/helmfile.yaml": `releases:\n- {name: ${name}, namespace: dev, chart: ../${name}, values: [dev.yaml.gotmpl]}\n`,
  });

  test.each([
    ["asked-hidden", "", "Found release asked-hidden in asked-hidden"],
    ["asked-valued", " -f prod.yaml", "This chart runs as release asked-valued in asked-valued, with prod.yaml"],
  ])("is offered the release that exists: %s", async (name, flags, title) => {
    const { helm, kubectl, open } = setUp(createFiles(name));
    await helm(`install ${name} ${name} -n ${name} --create-namespace${flags}`);
    await kubectl(`scale -n ${name} deployment/${name} --replicas=6`);
    const edited = await open(`${name}/values.yaml`);
    await edited.expectLens(title);
    await edited.expectLens("helmfile is never run");
    await edited.accept();
    await edited.expectStatus("1 apply conflict");
  });

  test("is offered the cluster that would show it", async () => {
    const edited = await setUp(createFiles("asked-offline")).open("asked-offline/values.yaml", "ask");
    await edited.expectLens("Connect…");
  });
});

describe("a chart's only release", () => {
  test("is judged by its stored values, and gets the values file that matches", async () => {
    const { helm, open } = setUp({
      ...createReplicatedChart("asked-shop"),
      "asked-shop/values-dev.yaml": "replicas: 2\n",
      "asked-shop/values-prod.yaml": 'replicas: 3\ntag: "2.0"\n',
    });
    await helm("install portal asked-shop -f asked-shop/values-prod.yaml -n asked-shop --create-namespace");
    const edited = await open("asked-shop/templates/app.yaml");
    await edited.expectLens("This chart runs as release portal in asked-shop, with values-prod.yaml");
    await edited.expectLens("Upgrade of portal (only release): no change");
    expect(await edited.getSquiggles("asked-shop/templates/app.yaml")).toEqual([]);
    expect(await edited.accept()).toContain("values: asked-shop/values-prod.yaml");
    await expect.poll(() => edited.getLenses("asked-shop/templates/app.yaml"), patience).toEqual([]);
    await edited.expectStatus("no change");
  });

  test("has its stored values in the plan of the changes too", async () => {
    const { helm, open } = setUp(createReplicatedChart("asked-one"));
    await helm("install single asked-one --set replicas=2 -n asked-one --create-namespace");
    const edited = await open("asked-one/values.yaml");
    await edited.type("asked-one/values.yaml", "0.1", "0.2");
    expect(await edited.viewWith("update asked-one")).not.toMatch(/replicas|not checked/i);
  });

  test("takes the user's edit of the defaults for no contradiction", async () => {
    const { repository, helm, check, open } = setUp(createReplicatedChart("asked-blog"));
    await helm("install news asked-blog -n asked-blog --create-namespace");
    repository.write("asked-blog/values.yaml", 'replicas: 4\ntag: "0.2"\n');
    expect((await check("-R -f .")).stdout).toContain("1 to update");
    await (await open("asked-blog/values.yaml")).expectLens("1 to update");
  });

  test("keeps the command's flags, and leaves its variable unknown", async () => {
    const install = "upgrade --install wiki asked-wiki -n asked-wiki --create-namespace --set replicas=3";
    const { helm, check, open } = setUp({
      ...createReplicatedChart("asked-wiki"),
      "up.sh": `helm ${install} --set tag=$TAG\n`,
    });
    await helm(`${install} --set tag=7`);
    const edited = await open("asked-wiki/values.yaml");
    await edited.expectLens("up.sh deploys this as release wiki in asked-wiki");
    await edited.accept();
    await edited.expectLens("Upgrade of wiki");
    for (const inputs of ["-R -f .", "--helm asked-wiki"]) {
      const { stdout } = await check(inputs);
      expect(stdout).toContain("values that are set at deploy time");
      expect(stdout).not.toMatch(/to update|will succeed:.* to |Nothing changes|replicas|drop the stored/);
    }
  });
});

test.each([
  ["a Makefile", "asked-cache", "Makefile deploys this as release asked-cache in asked-cache, from asked-cache-1.0.0"],
  ["its archive", "asked-queue", "These values match release asked-queue in asked-queue, from asked-queue-1.0.0.tgz"],
])("the values of a packed chart are found by %s", async (source, name, lens) => {
  const install = `upgrade --install ${name} ${name}-1.0.0.tgz -f values.yaml -n ${name} --create-namespace`;
  const { repository, helm, kubectl, open } = setUp({
    ...createReplicatedChart(name),
    "values.yaml": `replicas: 2\ntag: ${name}\n`,
    ...(source === "a Makefile" && { Makefile: `deploy:\n\thelm ${install}\n` }),
  });
  await helm(`package ${name}`);
  rmSync(path.join(repository.root, name), { recursive: true });
  repository.commit();
  await helm(install);
  await kubectl(`scale -n ${name} deployment/${name} --replicas=5`);
  const edited = await open("values.yaml");
  await edited.expectLens(lens);
  await edited.accept();
  await edited.expectSquiggle("will fail");
});

test("an Application that the cluster lacks does not hide the release that Helm installed", async () => {
  const { helm, open } = setUp({
    ...createReplicatedChart("asked-mail"),
    "application.yaml": `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: asked-mail, namespace: argocd}
spec:
  project: default
  source: {repoURL: https://git.example.com/shop.git, path: asked-mail}
  destination: {server: https://kubernetes.default.svc, namespace: asked-mail}
`,
  });
  await helm("install asked-mail asked-mail -n asked-mail --create-namespace");
  const edited = await open("asked-mail/values.yaml");
  await edited.expectLens("Helm installed this as release asked-mail");
  await edited.expectLens("Once Application asked-mail exists: Sync of asked-mail");
  expect(await edited.accept()).toContain("release: asked-mail");
  await expect
    .poll(async () => (await edited.getLenses("asked-mail/values.yaml")).join(), patience)
    .not.toMatch(/Once/);
});

test("naming a running release in the config does not make its hooks new", async () => {
  const { repository, helm, check } = setUp({
    ...createReplicatedChart("asked-hook"),
    "asked-hook/templates/hook.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: hook\n  annotations: {helm.sh/hook: pre-upgrade}\n",
  });
  await helm("install hooked asked-hook -n asked-hook --create-namespace");
  repository.write(
    ".field-ownership.yaml",
    "paths:\n- {path: asked-hook/**, release: hooked, namespace: asked-hook}\n",
  );
  const { stdout } = await check("-R -f . --changed-since HEAD");
  expect(stdout).toContain("~ 1 hook to run");
});

describe("a values file that no readable command names", () => {
  // A values file is compared with every release on the shared server, so no other test may store these values.
  const createFiles = (chart: string) => ({
    ...createReplicatedChart(chart),
    "envs/blue.yaml": `replicas: 21\ntag: ${chart}-blue\n`,
    "envs/green.yaml": `replicas: 22\ntag: ${chart}-green\n`,
    "envs/unused.yaml": `replicas: 23\ntag: ${chart}-unused\n`,
  });

  test("gets the release that has stored it", async () => {
    const { helm, open } = setUp(createFiles("asked-env"));
    await helm("install one asked-env -f envs/blue.yaml -n asked-one --create-namespace");
    await helm("install two asked-env -f envs/green.yaml -n asked-two --create-namespace");
    const edited = await open("envs/green.yaml");
    await edited.expectLens("These values match release two in asked-two, from asked-env");
    await edited.open("envs/unused.yaml");
    expect(await edited.getLenses("envs/unused.yaml")).toEqual([]);
    expect(await edited.accept()).toContain("values: envs/green.yaml");
    await edited.expectStatus("no change");
  });

  test("leaves unknown what the deploy has set besides", async () => {
    const { helm, open } = setUp({ ...createReplicatedChart("asked-tag"), "envs/blue.yaml": "replicas: 17\n" });
    await helm("install tagged asked-tag -f envs/blue.yaml --set tag=abc -n asked-tag --create-namespace");
    const edited = await open("envs/blue.yaml");
    await edited.expectLens("These values match release tagged in asked-tag, from asked-tag, except for tag");
    expect(await edited.accept()).toContain("unknownValues: [tag]");
    await edited.expectLens("not checked");
    expect(await edited.getSquiggles("envs/blue.yaml")).toEqual([]);
  });
});

test("of a README's examples, the one with the stored values is proposed", async () => {
  const install = (replicas: number) => `upgrade --install readme asked-doc -n asked-doc --set replicas=${replicas}`;
  const { helm, open } = setUp({
    ...createReplicatedChart("asked-doc"),
    "README.md": `Install it:\n\n\`\`\`\n$ helm ${install(2)}\nNAME: readme\n\`\`\`\n\nOr:\n\n    helm ${install(3)}\n`,
  });
  await helm(`${install(3)} --create-namespace`);
  const edited = await open("asked-doc/values.yaml");
  await edited.expectLens("README.md deploys this as release readme in asked-doc");
  expect(await edited.accept()).toContain("--set=replicas=3");
});

test.each([
  ["as the chart's only one", "asked-only", "", {}, "Change it in asked-only/values.yaml:1 instead"],
  [
    "by its entry",
    "asked-named",
    " -f prod.yaml",
    { ".field-ownership.yaml": "paths:\n- {path: asked-named/**, release: asked-named, values: prod.yaml}\n" },
    "Change it in prod.yaml:2 instead",
  ],
])("kubectl edit finds a release %s, with none of its files open", async (_, name, flags, config, advice) => {
  const files = { ...createReplicatedChart(name), "prod.yaml": "tag: a\nreplicas: 1\n", ...config };
  const { repository, helm, kubectl } = setUp(files);
  await helm(`install ${name} ${name}${flags}`);
  const text = `# Please edit the object below.\n${await kubectl(`get deployment ${name} -o yaml`)}`;
  const settings = { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } };
  const { editor } = await editRepository(repository, { settings });
  const uri = "file:///tmp/kubectl-edit-1.yaml";
  await editor.open(uri, text);
  await editor.change(uri, text.replace("  replicas: 1", "  replicas: 3"));
  const readRemark = async () => (await editor.diagnostics(uri))[0]?.relatedInformation?.[0]?.message;
  await expect.poll(readRemark, patience).toContain(advice);
});

describe("a values file without its chart", () => {
  async function install(name: string) {
    const site = setUp({ "prod.yaml": `replicas: 2\ntag: ${name}\n` });
    const chart = path.join(folderWith(createReplicatedChart(name)).root, name);
    const upgrade = (flags: string) => site.helm(`upgrade --install ${name} ${chart} ${flags}`);
    await upgrade("-f prod.yaml");
    return { ...site, upgrade };
  }

  test("is checked with the release's copy, in a pipeline too", async () => {
    const { kubectl, check, open } = await install("asked-copy");
    await kubectl("scale deployment/asked-copy --replicas=5");
    const edited = await open("prod.yaml");
    await edited.expectLens("These values match release asked-copy in default");
    expect(await edited.accept()).toContain("chart: installed");
    await edited.expectSquiggle("will fail");
    await edited.viewWith("fail default/asked-copy");
    expect((await check("-R -f .")).stdout).toContain("will fail");
    expect((await check("-R -f . --read-release=false")).stdout).toContain(
      "its chart is in release asked-copy, which was not read",
    );
  });

  test("follows a new revision, and does not trust the defaults that it may have overwritten", async () => {
    const { upgrade, open } = await install("asked-next");
    const edited = await open("prod.yaml");
    await edited.expectLens("These values match");
    await edited.accept();
    await edited.expectStatus("no change");
    await upgrade("--reuse-values --set added=hunter2");
    expect(await edited.viewWith("drop the stored value added")).not.toContain("hunter2");
    await edited.type("prod.yaml", "tag: asked-next\n", "");
    await edited.viewWith("a default of the installed chart");
  });

  test("names a damaged release", async () => {
    const { repository, kubectl, open } = await install("asked-torn");
    await kubectl('patch secret sh.helm.release.v1.asked-torn.v1 -p {"data":{"release":"AAAA"}}');
    repository.write(".field-ownership.yaml", "paths:\n- {path: prod.yaml, release: asked-torn, chart: installed}\n");
    await (await open("prod.yaml")).expectLens("Not checked: the Secret of release asked-torn");
  });

  test("is not compared with any release until a remembered connection allows that", async () => {
    const edited = await (await install("asked-old")).open("prod.yaml", "ask");
    const { connection } = edited.editor;
    const question = new Promise((resolve) => connection.onNotification(releaseConsentNotification, resolve));
    const { identity } = await connection.sendRequest<TargetCluster>(targetClusterRequest, {
      uri: edited.uriOf("prod.yaml"),
    });
    await connection.sendNotification(approvedClustersNotification, { identities: [identity] });
    expect(await edited.getLenses("prod.yaml")).toEqual([]);
    expect(await question).toEqual({ identity });
    await connection.sendNotification(approvedClustersNotification, {
      identities: [identity, toReleaseIdentity(identity)],
    });
    await edited.expectLens("These values match release asked-old");
  });
});

test("a script's HELM_NAMESPACE wins over the namespace that has such a release so far", async () => {
  const install = "upgrade --install asked-live asked-live -f prod.yaml --create-namespace";
  const { helm, open } = setUp({
    ...createReplicatedChart("asked-live"),
    "prod.yaml": "tag: asked-live\n",
    "up.sh": `export HELM_NAMESPACE=live\nhelm ${install}\n`,
  });
  await helm(`${install} -n asked-stage`);
  await (await open("prod.yaml")).expectLens("up.sh deploys this as release asked-live in live");
});

test("a force that the Makefile adds under a condition does not hide the conflict", async () => {
  const install = "upgrade --install asked-force asked-force -f prod.yaml";
  const { helm, kubectl, check, open } = setUp({
    ...createReplicatedChart("asked-force"),
    "prod.yaml": "replicas: 19\n",
    Makefile: `ifdef FORCE\nEXTRA = --force-conflicts\nendif\ndeploy:\n\thelm ${install} $(EXTRA)\n`,
  });
  await helm(install);
  await kubectl("scale deployment/asked-force --replicas=5");
  const edited = await open("prod.yaml");
  await edited.expectLens("Makefile may deploy this");
  expect(await edited.accept()).not.toContain("helmFlags");
  await edited.expectSquiggle("will fail");
  expect((await check("-R -f .")).stdout).toContain("will fail");
});
