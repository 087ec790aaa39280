/**
 * Serves a recorded cluster state on loopback. It holds objects rather than responses, so a recording stays valid when
 * the product asks other questions.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createCluster } from "../../../server/io/cluster/cluster.ts";
import { toApiPath } from "../clusterState.ts";
import { withFiles } from "../folders.ts";
import { getAt, type Json, listAt, type Manifest } from "../manifest.ts";
import type { ClusterState } from "../model.ts";
import type { PlanningContext } from "../predict.ts";

const builtInSchemas = join(import.meta.dirname, "../../conformance/data/openapi/1.37");

export async function withRecordedCluster<T>(
  state: ClusterState,
  work: (context: Pick<PlanningContext, "cluster" | "kubeconfig">) => Promise<T>,
): Promise<T> {
  const server = createServer(({ url = "", headers }, response) => {
    const [status, body] = respond(state, new URL(url, "http://127.0.0.1"), headers.accept ?? "");
    response
      .writeHead(status, { "content-type": "application/json" })
      .end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const config = {
    "current-context": "admin",
    clusters: [{ name: "test", cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }],
    users: [{ name: "admin", user: {} }],
    contexts: [{ name: "admin", context: { cluster: "test", user: "admin", namespace: "default" } }],
  };
  const cluster = createCluster();
  try {
    return await withFiles({ config: JSON.stringify(config) }, (folder) =>
      work({ cluster, kubeconfig: join(folder, "config") }),
    );
  } finally {
    cluster.dispose();
    server.closeAllConnections();
    server.close();
  }
}

/** The resources that discovery lists, by API version. */
function listVersions({
  documents,
}: ClusterState): readonly (readonly [apiVersion: string, resources: readonly Json[]])[] {
  return ["/api", "/apis"]
    .flatMap((root) => listAt(documents[root], "items"))
    .flatMap((group) =>
      listAt(group, "versions").map(
        (version) =>
          [
            [getAt(group, "metadata.name"), version.version].filter(Boolean).join("/"),
            listAt(version, "resources"),
          ] as const,
      ),
    );
}

function respond(
  state: ClusterState,
  { pathname, searchParams }: URL,
  accept: string,
): readonly [status: number, body: unknown] {
  if (pathname in state.documents) return [200, state.documents[pathname]];
  const versions = listVersions(state);
  if (pathname === "/openapi/v3") {
    const paths = versions
      .map(([apiVersion]) => toApiPath(apiVersion))
      .map((path) => [path.slice(1), { serverRelativeURL: `/openapi/v3${path}` }]);
    return [200, { paths: Object.fromEntries(paths) }];
  }
  for (const [apiVersion, resources] of versions) {
    const root = toApiPath(apiVersion);
    if (pathname === `/openapi/v3${root}`)
      return [200, gunzipSync(readFileSync(join(builtInSchemas, `${apiVersion.replace("/", "__")}.json.gz`)))];
    if (!pathname.startsWith(`${root}/`)) continue;
    const [, namespace, plural, name] =
      /^(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?$/.exec(decodeURIComponent(pathname.slice(root.length))) ?? [];
    const kind = getAt(
      resources.find(({ resource }) => resource === plural),
      "responseKind.kind",
    );
    if (kind === undefined) break;
    const objects = state.objects.filter(
      (object) =>
        object.apiVersion === apiVersion &&
        object.kind === kind &&
        (namespace === undefined || object.metadata.namespace === namespace),
    );
    const show = (object: Manifest): Json =>
      accept.includes("as=PartialObjectMetadata") ? { metadata: object.metadata } : object;
    if (name === undefined) {
      const items = objects
        .filter((object) => matchesSelector(object, searchParams.get("labelSelector") ?? ""))
        .map(show);
      return [200, { apiVersion, kind: `${kind}List`, metadata: {}, items }];
    }
    const object = objects.find(({ metadata }) => metadata.name === name);
    if (object !== undefined) return [200, show(object)];
    return [
      404,
      {
        kind: "Status",
        code: 404,
        reason: "NotFound",
        message: `${plural} "${name}" not found`,
        details: { name, kind: plural },
      },
    ];
  }
  return [404, "404 page not found"];
}

function matchesSelector({ metadata }: Manifest, selector: string): boolean {
  return Array.from(selector.matchAll(/([^,=! ]+)(?:(!?=)([^,]*)| (in|notin) \(([^)]*)\))?/g)).every(
    ([, key = "", sign, value, word, values]) => {
      const label = (metadata.labels as Json | undefined)?.[key];
      if (sign === undefined && word === undefined) return label !== undefined;
      return (value ?? values ?? "").split(",").includes(String(label)) === (sign === "=" || word === "in");
    },
  );
}
