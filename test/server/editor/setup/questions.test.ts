/** The proposals that need no cluster, and pasted commands. test/cluster/setupQuestions.test.ts has the others. */

import { expect, test } from "vitest";
import { parsePathRules } from "../../../../shared/manifest/pathRules.ts";
import { type PastedCommandResponse, pastedCommandRequest } from "../../../../shared/messages.ts";
import { editRepository } from "../../../support/changes.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { acceptProposal } from "../../../support/proposals.ts";
import { repositoryWith } from "../../../support/repository.ts";

const deploy = "helm upgrade --install metrics sigs/metrics-server --version 3.12.1 -n system -f prod.yaml";
const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n";

async function edit(files: Record<string, string>, name: string) {
  const edited = await editRepository(repositoryWith({ "prod.yaml": "replicas: 2\n", ...files }), {
    settings: { cluster: { connect: "off" } },
  });
  await edited.open(name);
  const paste = (text: string) =>
    edited.editor.connection.sendRequest<PastedCommandResponse>(pastedCommandRequest, {
      uri: edited.uriOf(name),
      text,
    });
  /** Waits until the file has a lens with this text, and returns all of its lenses. */
  const lensesWith = (text: string) =>
    edited.editor.until(
      () => edited.getLenses(name),
      (lenses) => lenses.join().includes(text),
    );
  return { ...edited, paste, lensesWith };
}

test("a values file of any name gets the Makefile's command, and one click keeps it", async () => {
  const edited = await edit({ Makefile: `deploy:\n\t${deploy} --set tag=$(TAG) --set a=1\n` }, "prod.yaml");
  expect(await edited.lensesWith("Makefile")).toEqual([
    "1: Makefile deploys this as release metrics in system, from sigs/metrics-server",
    "2: Use this",
    "2: Other…",
  ]);
  await expect.poll(() => edited.getStatus("prod.yaml")).toMatchObject({ icon: "question", needsChoice: true });
  const [rule] = parsePathRules(await acceptProposal(edited, "prod.yaml")).rules;
  expect(rule).toMatchObject({
    ...{ path: "prod.yaml", release: "metrics", namespace: "system" },
    chart: { reference: "sigs/metrics-server", version: "3.12.1" },
    ...{ helmFlags: ["--set=a=1"], unknownValues: ["tag"] },
  });
  await edited.editor.until(
    () => edited.getLenses("prod.yaml"),
    (lenses) => !lenses.join().includes("Makefile"),
  );
});

test("of two commands, none is recommended", async () => {
  const edited = await edit({ "a.sh": deploy, "b.sh": deploy.replace("system", "test") }, "prod.yaml");
  expect(await edited.lensesWith("deployed")).toEqual(["1: This may be deployed in 2 ways", "1: Choose…"]);
});

test("a README counts only where no script deploys the file", async () => {
  const readme = `Run \`\`\`sh\n$ ${deploy.replace("-n system", "\\\n  -n docs --set key=<your key>")}\n\`\`\``;
  const documented = await edit({ "README.md": readme }, "prod.yaml");
  expect(await documented.lensesWith("README.md deploys this as release metrics in docs")).toHaveLength(3);
  expect(await acceptProposal(documented, "prod.yaml")).toContain("unknownValues: [key]");
  const scripted = await edit({ "README.md": readme, "up.sh": deploy }, "prod.yaml");
  expect(await scripted.lensesWith("up.sh deploys this")).toContain("2: Use this");
});

test("a changed script changes the proposal", async () => {
  const edited = await edit({ "up.sh": "true" }, "prod.yaml");
  expect(await edited.getLenses("prod.yaml")).toEqual([]);
  edited.write("up.sh", deploy);
  await edited.notify("up.sh");
  expect(await edited.lensesWith("up.sh")).toContain("2: Use this");
});

test("a values file without a command says that it is not checked", async () => {
  const edited = await edit({ "values.yaml": "replicas: 2\n" }, "values.yaml");
  expect(await edited.lensesWith("Not checked")).toEqual(["1: Not checked: choose the release"]);
  expect(await edited.getStatus("values.yaml")).toMatchObject({ needsChoice: true });
});

test("a pasted command becomes an entry, without its context", async () => {
  const { paste } = await edit({ "k8s/web.yaml": manifest }, "k8s/web.yaml");
  const entry = await paste("$ kubectl --context prod apply \\ --server-side --force-conflicts -n shop -Rf k8s");
  expect(entry).toMatchObject({ path: "k8s/**" });
  expect(entry).toHaveProperty("chosen", {
    namespace: "shop",
    manager: "kubectl",
    applyWith: "server-side",
    force: true,
  });
});

test.each([
  ["make deploy", "no helm upgrade"],
  ["kubectl apply -f prod.yaml", "does not deploy this file"],
  ["kubectl apply -f k8s --prune", "--prune"],
  ["kubectl apply -f k8s -n $NS", "variables"],
])("the pasted %s is refused with its reason", async (text, problem) => {
  const { paste } = await edit({ "k8s/web.yaml": manifest }, "k8s/web.yaml");
  expect(await paste(text)).toEqual({ problem: expect.stringContaining(problem) });
});

test.each(["--kube-context=prod", "--post-renderer=./run", "--set-file=a=/etc/passwd", "--values=/a", "--set", "a"])(
  "helmFlags cannot hold %s",
  (flag) => {
    const { rules, problems } = parsePathRules(`paths:\n- {path: chart/, release: web, helmFlags: ["${flag}"]}\n`);
    expect([rules, problems.map(({ severity }) => severity)]).toEqual([[], ["error"]]);
  },
);

test("a new entry has only the files that it names checked", async () => {
  const invalid = `${manifest}dta: {}\n`;
  const files = { "mine/web.yaml": invalid, "other/widget.yaml": invalid.replace("web", "widget") };
  const edited = await edit(files, "prod.yaml");
  edited.write(".field-ownership.yaml", "paths:\n- {path: mine/*, namespace: shop}\n");
  await edited.notify(".field-ownership.yaml");
  expect(String(await edited.viewWith("web"))).not.toContain("widget");
});

test.each([
  [`if x; then ${deploy} --force-conflicts; else ${deploy}; fi`, /This may be deployed in 2 ways/],
  [`[ "$FORCE" ] && ${deploy} --force-conflicts`, /up.sh may deploy this .*with --force-conflicts/],
  [`${deploy} $EXTRA`, /up.sh may deploy this/],
])("%s is not proposed as a fact", async (script, title) => {
  const edited = await edit({ "up.sh": script }, "prod.yaml");
  expect((await edited.lensesWith("deploy")).join()).toMatch(title);
});

test("a changed values file beside one that has a release still leads to the list of releases", async () => {
  const config = "paths:\n- {path: values-a.yaml, release: a, chart: acme/web}\n";
  const edited = await edit(
    { ".field-ownership.yaml": config, "values-a.yaml": "a: 1\n", "values-b.yaml": "a: 2\n" },
    "values-b.yaml",
  );
  await edited.type("values-b.yaml", "2", "3");
  await edited.viewWith("values-b.yaml");
  expect(await edited.lensesWith("checked")).toEqual(["1: Not checked: choose the release"]);
});

test("one answer covers the files that the same page applies in the same way", async () => {
  const commands = [
    ...["web", "hpa", "twice"].map((name) => `kubectl apply -n pay -f k8s/${name}.yaml`),
    ...["other", "twice"].map((name) => `kubectl apply -n test -f k8s/${name}.yaml`),
  ];
  const files = ["web", "hpa", "other", "twice"].map((name) => [`k8s/${name}.yaml`, manifest.replace("web", name)]);
  const repository = repositoryWith({ "up.sh": commands.join("\n"), ...Object.fromEntries(files) });
  const edited = await editRepository(repository, {
    cluster: createFakeCluster().cluster,
    settings: { cluster: { connect: "auto" } },
  });
  await edited.open("k8s/web.yaml");
  await edited.editor.until(
    () => edited.getLenses("k8s/web.yaml"),
    (lenses) => lenses.join().includes("Use this"),
  );
  const { rules } = parsePathRules(await acceptProposal(edited, "k8s/web.yaml"));
  expect(rules).toMatchObject([{ path: "k8s/{hpa.yaml,web.yaml}", namespace: "pay" }]);
});
