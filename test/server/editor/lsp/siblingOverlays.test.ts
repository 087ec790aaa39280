/**
 * Overlays for several clusters name the same objects. The editor speaks of the one that the cluster holds.
 *
 * @module-tag slow
 */

import { expect, test } from "vitest";
import { editRepository } from "../../../support/changes.ts";
import { appliers } from "../../../support/modelCluster.ts";
import { acceptProposal } from "../../../support/proposals.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startWatchedCluster } from "../../../support/watchedCluster.ts";

const configMap = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: shop\ndata:\n  ${data}\n`;
const shared = "base/shared.yaml";

/** The cluster holds prod, and a hotfix has changed a field of the base. */
async function deploy(urlsByOverlay: Record<string, string>, applier: string = appliers.clientSide) {
  const overlays = Object.entries(urlsByOverlay).flatMap(([name, url]) => [
    [`overlays/${name}/kustomization.yaml`, "resources: [../../base]\npatches: [{path: site.yaml}]\n"],
    [`overlays/${name}/site.yaml`, configMap("site", `url: ${url}`)],
  ]);
  const repository = repositoryWith({
    "base/kustomization.yaml": "resources: [shared.yaml, site.yaml]\n",
    [shared]: configMap("shared", "level: info"),
    "base/site.yaml": configMap("site", "url: none"),
    ...Object.fromEntries(overlays),
  });
  const cluster = startWatchedCluster();
  cluster.apply(
    `${configMap("shared", "level: info")}---\n${configMap("site", `url: ${urlsByOverlay.prod}`)}`,
    applier,
  );
  cluster.write("shared", "kubectl-edit", ({ data }) => Object.assign(data, { level: "debug" }));
  const edited = await editRepository(repository, cluster.wireOptions);
  const lensesWith = (text: string, name = shared) =>
    edited.editor.until(
      () => edited.getLenses(name),
      (lenses) => lenses.join().includes(text),
    );
  const statusWith = (text: string, name = shared) =>
    edited.editor.until(
      () => edited.getStatus(name),
      (status) => status?.text.includes(text) === true,
    );
  async function listChoices(): Promise<readonly string[]> {
    const position = { line: 6, character: 3 };
    const actions = await edited.editor.fixes(edited.uriOf(shared), { start: position, end: position }, []);
    return actions.flatMap(({ data }) => data?.intent ?? []);
  }
  return { ...edited, cluster, lensesWith, statusWith, listChoices };
}

test("a hotfix has one squiggle and one set of choices, although another object tells the overlays apart", async () => {
  const edited = await deploy({ dev: "dev.example", local: "local.example", prod: "prod.example" });
  await edited.open(shared);
  await edited.lensesWith("Take theirs");
  expect((await edited.statusWith("· test"))?.text).toBe("overlays/prod: 1 field would change · test");
  expect(await edited.getSquiggles(shared)).toEqual([expect.stringContaining("undo kubectl edit: level debug → info")]);
  expect((await edited.listChoices()).toSorted()).toEqual(["keep-mine", "leave", "take-theirs"]);
});

test("an overlay that the cluster does not hold says so in the status alone", async () => {
  const edited = await deploy({ local: "local.example", prod: "prod.example" });
  const patch = "overlays/local/site.yaml";
  await edited.open(patch);
  expect((await edited.statusWith("another cluster", patch))?.tooltip).toContain("this one runs overlays/prod");
  expect([...(await edited.getSquiggles(patch)), ...(await edited.getLenses(patch))]).toEqual([]);
});

test("a hotfix that sets another overlay's value does not make that overlay the deployed one", async () => {
  const edited = await deploy({ local: "local.example", prod: "prod.example" });
  edited.cluster.write("site", "kubectl-edit", ({ data }) => Object.assign(data, { url: "local.example" }));
  await edited.open(shared);
  await edited.lensesWith("Take theirs");
  // The status names both overlays, and no cluster, until they have been compared.
  expect((await edited.statusWith("· test"))?.text).toBe("overlays/prod: 2 fields would change · test");
});

test("if the cluster does not tell, a finding is shown once, and one click brings its choices", async () => {
  const edited = await deploy({ prod: "same.example", stage: "same.example" });
  await edited.open(shared);
  expect((await edited.lensesWith("Which overlay")).map((lens) => lens.replace(/^\d+: /, ""))).toEqual([
    "Which overlay does this cluster run?",
    "prod",
    "stage",
  ]);
  expect(await edited.getSquiggles(shared)).toHaveLength(1);
  expect(await edited.listChoices()).toEqual([]);
  expect(await acceptProposal(edited, shared)).toMatch(/path: "?\*\*"?\s+overlay: overlays\/prod/);
  await edited.lensesWith("Take theirs");
  expect(await edited.getSquiggles(shared)).toHaveLength(1);
});

test("a base's kustomization has no lens for an overlay of which the cluster has nothing", async () => {
  const repository = repositoryWith({
    "base/kustomization.yaml": "resources: [shared.yaml]\n",
    [shared]: configMap("shared", "level: info"),
    "prod/kustomization.yaml": "resources: [../base]\nnamespace: shop\n",
    "stage/kustomization.yaml": "resources: [../base]\nnamespace: stage\n",
  });
  const cluster = startWatchedCluster();
  cluster.apply(configMap("shared", "level: info"));
  const { editor, open, getStatus, getLenses } = await editRepository(repository, cluster.wireOptions);
  await open("base/kustomization.yaml");
  await editor.until(
    () => getStatus("base/kustomization.yaml"),
    (status) => status?.icon === "unchanged",
  );
  expect(await getLenses("base/kustomization.yaml")).toEqual([]);
});
