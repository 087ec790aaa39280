/** We render the same objects for a Kustomization as Flux's own library. */
import { expect, inject, test } from "vitest";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { configMap, deployerObject, openCatalog } from "../support/catalog.ts";
import { programsIn } from "./repositories/programs.ts";

const cluster = inject("clusterAddress");
const byName = (objects: readonly Value[]): unknown =>
  new Map(objects.map((object) => [stringAt(object, "metadata", "name"), object]));
const variables = (text: string): Record<string, string> => ({ "app/vars.yaml": configMap("vars", `{a: "${text}"}`) });
const repository = {
  "app/a.yaml": configMap("a", "{mode: slow}"),
  "app/.hidden.yml": configMap("hidden"),
  "app/skipped.json": configMap("json"),
  "app/old/b.yaml": configMap("b"),
  "app/old/c.yaml": configMap("c"),
  "app/nested/kustomization.yaml": "resources: [listed.yaml, ../../outside.yaml]",
  "app/nested/listed.yaml": configMap("listed"),
  "app/nested/unlisted.yaml": configMap("unlisted"),
  "outside.yaml": configMap("outside"),
  "extra/kustomization.yaml":
    "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\ncommonAnnotations: {extra: added}",
};

test.each<[string, readonly string[], Record<string, string>]>([
  ["names and a namespace", ["namePrefix: x-", "nameSuffix: -y", "targetNamespace: shop"], {}],
  ["ignored files", [], { "app/.sourceignore": "old/\n!c.yaml\n*.y[a-m]l" }],
  ["a missing component", ["components: [../gone, ../extra]", "ignoreMissingComponents: true"], {}],
  [
    "patches of the beta API",
    [
      "patchesJson6902: [{target: {version: v1, kind: ConfigMap, name: a}, patch: [{op: add, path: /data/b, value: c}]}]",
    ],
    {},
  ],
  ["defaults", ["postBuild: {substitute: {A: one}}"], variables(`\${A}-\${B:=\${C:-two}}`)],
  ["escapes", ["postBuild: {substitute: {A: one}}"], variables(`echo $\${HOME} $PATH \${A}`)],
  ["a doubled dollar sign", ["postBuild: {substitute: {A: one}}"], variables("echo $$PATH")],
  ["an unset variable", ["postBuild: {substitute: {A: one}}"], variables(`db.\${B}.internal`)],
  ["an unset variable in an unused default", ["postBuild: {substitute: {A: one}}"], variables(`\${A:=\${B}}`)],
  ["no variables", ["postBuild: {}"], variables(`\${B:=two}`)],
  ["substitution without variables", ["postBuild: {substituteStrategy: Always}"], variables(`\${B:=two}`)],
])("%s", async (_, spec, more) => {
  const input = deployerObject("Kustomization", "apps", "path: ./app", ...spec);
  const it = await openCatalog(
    { ...repository, ...more, "ks.yaml": input },
    { env: { KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath } },
  );
  const programs = programsIn(it.root, cluster, inject("deployers"));
  const { objects } = (await it.render("ks.yaml")).rendering;
  const built = readDocumentsAsKubectl(await programs.must("fluxBuild", [it.root], { input })).documents;
  expect(byName(objects.map(({ value }) => value))).toEqual(byName(built));
  const strict = await programs.run("fluxBuild", ["-strict", it.root], { input });
  expect(objects.some(({ unsetVariables = [] }) => unsetVariables.length > 0)).toBe(strict.code !== 0);
});
