/**
 * Puts a Flux repository on the test server as kustomize-controller leaves it: with its field manager, labels and
 * inventories. The objects come from our own renderer, which is enough for timing. A kind that the server lacks gets a
 * CRD with the fields that its objects use.
 */

import { readInputs } from "../../server/cli/inputs/inputs.ts";
import { createCatalog } from "../../server/desiredState/catalog/catalog.ts";
import { createWorkspaceFiles } from "../../server/io/files/files.ts";
import { openUnitTree } from "../../server/repositoryPlan/selection/openUnitTree.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { defaultSettings } from "../../shared/settings.ts";
import { groupBy } from "../../shared/util/collections.ts";
import type { ClusterClient, ClusterObject } from "../cluster/connect.ts";

interface BuiltKustomization {
  readonly controller: ClusterObject;
  readonly objects: readonly ClusterObject[];
}

const fluxGroup = "kustomize.toolkit.fluxcd.io";

/** Deploys the Kustomizations below `folder` of the repository. Returns how many objects the server refused. */
export async function deployRepository(
  cluster: ClusterClient,
  root: string,
  folder: string,
  env: NodeJS.ProcessEnv,
): Promise<number> {
  const kustomizations = await buildKustomizations(root, folder, env);
  const objects = kustomizations.flatMap(({ controller, objects }) => [controller, ...objects]);
  const apply = async (object: ClusterObject, manager = "kustomize-controller"): Promise<boolean> => {
    const path = await cluster.pathOf(object).catch(() => undefined);
    const request = {
      method: "PATCH",
      body: object,
      contentType: "application/apply-patch+yaml",
      manager,
      query: { force: "true" },
    };
    return path !== undefined && (await cluster.request({ ...request, path })).status < 300;
  };
  for (const name of new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? [])))
    await apply({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  for (const crd of objects.filter(({ kind }) => kind === "CustomResourceDefinition")) await apply(crd);
  for (const ofKind of groupBy(objects, ({ apiVersion, kind }) => `${apiVersion} ${kind}`).values()) {
    const [first] = ofKind;
    if (first && !(await cluster.pathOf(first).then(Boolean, () => false)))
      await apply(inferCrd(first, ofKind), "bench");
  }
  await cluster.kubectl(["wait", "--for=condition=Established", "crd", "--all"]);
  let refusedCount = 0;
  for (const { controller } of kustomizations) await apply(controller);
  for (const { controller, objects } of kustomizations) {
    const labels = {
      [`${fluxGroup}/name`]: controller.metadata.name,
      [`${fluxGroup}/namespace`]: controller.metadata.namespace,
    };
    const entries: object[] = [];
    for (const object of objects) {
      const metadata = { ...object.metadata, labels: { ...(object.metadata.labels as object | undefined), ...labels } };
      if (await apply({ ...object, metadata })) entries.push(toInventoryEntry(object, await cluster.pathOf(object)));
      else refusedCount++;
    }
    const status = { inventory: { entries }, conditions: [{ type: "Ready", status: "True" }] };
    const patch = {
      method: "PATCH",
      body: { status },
      contentType: "application/merge-patch+json",
      manager: "gotk-kustomize-controller",
    };
    await cluster.must({ ...patch, path: `${await cluster.pathOf(controller)}/status` });
  }
  return refusedCount;
}

async function buildKustomizations(
  root: string,
  folder: string,
  env: NodeJS.ProcessEnv,
): Promise<readonly BuiltKustomization[]> {
  const { inputs } = await readInputs([folder], { cwd: root, recursive: true, stdin: async () => Buffer.alloc(0) });
  const files = createWorkspaceFiles({
    roots: [root],
    repositoryRoots: [root],
    liveGlobs: [],
    trusted: true,
    assumesUnchangingDisk: true,
  });
  const catalog = createCatalog(files, { env });
  const settings = { ...defaultSettings, "cluster.connect": "off" } as const;
  const workspace = { files, catalog };
  const options = {
    settings,
    trusted: true,
    now: Date.now,
    applySetMode: "found",
    openRevisionWorkspace: () => workspace,
  } as const;
  const tree = openUnitTree(workspace, options);
  const units = (await tree.selectUnits(inputs, undefined)).map(({ unit }) => unit);
  const context = { trace: "objects", open: new Map<string, string>() } as const;
  const fluxUnits = units.filter(({ tool, source }) => tool === "flux" && source.kind === "kustomization");
  return (await Promise.all(fluxUnits.map((unit) => catalog.render(unit, context)))).map(({ deployer, rendering }) => ({
    controller: JSON.parse(printJson(deployer?.value ?? null)),
    objects: rendering.objects.map(({ value }) => JSON.parse(printJson(value))),
  }));
}

function toInventoryEntry({ apiVersion, kind, metadata }: ClusterObject, path: string): object {
  const [version, group = ""] = apiVersion.split("/").reverse();
  const namespace = /\/namespaces\/([^/]+)\//.exec(path)?.[1] ?? "";
  return { id: [namespace, metadata.name.replaceAll(":", "__"), group, kind].join("_"), v: version };
}

function inferCrd({ apiVersion, kind }: ClusterObject, objects: readonly ClusterObject[]): ClusterObject {
  const [group, name] = apiVersion.split("/");
  const plural = `${kind.toLowerCase().replace(/y$/, "ie").replace(/s$/, "se")}s`;
  const properties = { spec: inferSchema(objects.map(({ spec }) => spec)), status: anyValue };
  const schema = { openAPIV3Schema: { type: "object", ...anyValue, properties } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, annotations: { "api-approved.kubernetes.io": "unapproved" } },
    spec: {
      group,
      scope: objects.every(({ metadata }) => metadata.namespace === undefined) ? "Cluster" : "Namespaced",
      names: { kind, plural },
      versions: [{ name, served: true, storage: true, subresources: { status: {} }, schema }],
    },
  };
}

const anyValue = { "x-kubernetes-preserve-unknown-fields": true };

function inferSchema(values: readonly unknown[]): object {
  if (values.every((value) => typeof value === "string")) return { type: "string" };
  if (values.every(Array.isArray)) return { type: "array", items: inferSchema(values.flat()) };
  if (!values.every((value): value is object => typeof value === "object" && value !== null && !Array.isArray(value)))
    return anyValue;
  const fields = groupBy(values.flatMap(Object.entries), ([name]) => name);
  // A release's values have no schema.
  const properties = [...fields].map(([name, entries]) => [
    name,
    name === "values" ? anyValue : inferSchema(entries.map(([, v]) => v)),
  ]);
  return { type: "object", properties: Object.fromEntries(properties) };
}
