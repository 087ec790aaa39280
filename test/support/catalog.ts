/** A catalog over a repository of these files, with all of them indexed. */
import path from "node:path";
import { type CatalogOptions, createCatalog } from "../../server/desiredState/catalog/catalog.ts";
import type { DiscoveryContext, UnitCatalog } from "../../server/desiredState/catalog/model.ts";
import type { RenderedUnit } from "../../server/desiredState/catalog/renderings.ts";
import type { ApplyUnit } from "../../server/desiredState/deployers/applyUnit.ts";
import { createWorkspaceFiles } from "../../server/io/files/files.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { folderWith } from "./folder.ts";

export interface TestCatalog {
  readonly root: string;
  readonly catalog: UnitCatalog;
  using(name: string): readonly ApplyUnit[];
  declaredIn(name: string): Promise<readonly ApplyUnit[]>;
  /** Renders the first unit that a file declares. */
  render(name: string): Promise<RenderedUnit>;
}

export async function openCatalog(
  tree: Readonly<Record<string, string>>,
  options: CatalogOptions & DiscoveryContext = {},
): Promise<TestCatalog> {
  const { root } = folderWith({ ".git/config": "url = https://git.example.org/ops/platform.git\n", ...tree });
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: [] });
  const catalog = createCatalog(files, options);
  const open = new Map(Object.entries(tree).map(([name, text]) => [path.join(root, name), text]));
  await files.refreshRepositoryIndex();
  await files.refresh([...open.keys()]);
  await catalog.discover({ ...options, open });
  const declaredIn: TestCatalog["declaredIn"] = (name) =>
    catalog.findUnitsDeclaredIn(path.join(root, name), tree[name] ?? "");
  return {
    root,
    catalog,
    declaredIn,
    using: (name) => catalog.findUnitsUsing(path.join(root, name)),
    async render(name) {
      const [unit] = await declaredIn(name);
      if (unit === undefined) throw new Error(`${name} declares no unit`);
      return catalog.render(unit, { open });
    },
  };
}

export function namesOf({ rendering }: RenderedUnit): readonly (string | undefined)[] {
  return rendering.objects.map(({ value }) => stringAt(value, "metadata", "name"));
}

export function configMap(name: string, data = "{}"): string {
  return `---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: ${data}\n`;
}

const apiVersions: Readonly<Record<string, string>> = {
  Kustomization: "kustomize.toolkit.fluxcd.io/v1",
  HelmRelease: "helm.toolkit.fluxcd.io/v2",
  Application: "argoproj.io/v1alpha1",
  ApplicationSet: "argoproj.io/v1alpha1",
};

/** A Flux or Argo CD object, with one line for each entry of its spec. */
export function deployerObject(kind: string, name: string, ...spec: readonly string[]): string {
  const head = `---\napiVersion: ${apiVersions[kind] ?? "source.toolkit.fluxcd.io/v1"}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: default}\nspec:\n`;
  return `${head}${spec.map((line) => `  ${line}\n`).join("")}`;
}
