/**
 * The objects of the soak test, in two namespaces with different owners, and the user's files for them. Each namespace
 * has a context of its name.
 */
import { playHistory } from "../cluster/play.ts";
import { widget, widgets } from "../cluster/scenarios/customResources.ts";
import { deployment } from "../cluster/scenarios/deployments.ts";
import type { TestServer } from "../cluster/server.ts";

export const namespaces = ["east", "west"] as const;
export type Namespace = (typeof namespaces)[number];

/** The value of a Secret in the cluster, plain and in base64. It must never be shown. */
export const secretValues: readonly string[] = [
  "plAnted-vAlue-of-A-secret",
  Buffer.from("plAnted-vAlue-of-A-secret").toString("base64"),
];

/** Texts by file name. No object names a namespace, so that of the context counts. */
export const files: Readonly<Record<string, string>> = {
  "deployment.yaml": deployment("web", { spec: "replicas: 3", image: "example.org/app:2" }),
  itemCount: Array.from({ length: 40 }, (_, index) => item(index)).join("---\n"),
  "widget.yaml": widget("box", "limits: {cpu: 1, memory: 2}"),
  "secret.yaml":
    "apiVersion: v1\nkind: Secret\nmetadata: {name: keys}\nstringData: {password: of-the-file, other: of-the-file}\n",
  "nowhere.yaml": "apiVersion: v1\nkind: Service\nmetadata: {name: nowhere}\nspec: {ports: [{port: 80}]}\n",
  "unknown.yaml": "apiVersion: example.org/v1\nkind: Gadget\nmetadata: {name: unknown}\nspec: {size: 1}\n",
  "values.yaml": "replicas: 3\nimage: {tag: '1'}\n",
};

export const items = 40;
function item(index: number): string {
  return `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: item-${index}}\ndata: {key: of-the-file}\n`;
}

/** The text, with the namespace written into each of its objects. */
export function inNamespace(text: string, namespace: Namespace): string {
  return text
    .replaceAll("metadata: {", `metadata: {namespace: ${namespace}, `)
    .replaceAll(/^metadata:\n/gm, `metadata:\n  namespace: ${namespace}\n`);
}

/** Creates the objects in both namespaces. */
export async function createObjects(server: TestServer): Promise<void> {
  for (const namespace of namespaces) {
    await server.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    await playHistory(server, {
      history: [
        { by: "team-cd", apply: inNamespace(deployment("web", { spec: "replicas: 2" }), namespace) },
        {
          by: "kube-controller-manager",
          subresource: "scale",
          merge: `spec: {replicas: ${namespace === "east" ? 5 : 3}}`,
        },
      ],
      manifest: inNamespace(deployment("web", {}), namespace),
    });
    await playHistory(server, {
      definitions: [widgets],
      history: [
        { by: "team-cd", apply: inNamespace(widget("box", "size: 1"), namespace) },
        {
          by: "operator",
          apply: inNamespace(widget("box", `limits: {cpu: ${namespace === "east" ? 1 : 2}}`), namespace),
        },
      ],
      manifest: inNamespace(widget("box", "size: 1"), namespace),
    });
    const metadata = { name: "keys", namespace };
    await server.create({ apiVersion: "v1", kind: "Secret", metadata, data: { password: secretValues[1] } }, "vault");
    for (let index = 0; index < items; index++) {
      const named = { name: `item-${index}`, namespace };
      await server.create({ apiVersion: "v1", kind: "ConfigMap", metadata: named, data: { key: "live" } }, "others");
    }
  }
}

/** Another manager writes an item. There is a conflict unless the value is that of the file. */
export async function changeItem(
  server: TestServer,
  namespace: Namespace,
  index: number,
  value: string,
): Promise<void> {
  await server.must({
    method: "PATCH",
    path: `/api/v1/namespaces/${namespace}/configmaps/item-${index}`,
    contentType: "application/merge-patch+json",
    body: { data: { key: value } },
    manager: "others",
  });
}
