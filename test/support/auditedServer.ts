/** A fake API server with a few kinds, for the tests of `audit`. */
import { onTestFinished } from "vitest";
import { runCommandLine } from "../../server/cli/run.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import type { RequestLimits } from "../../server/io/cluster/model.ts";
import { type Answer, type ApiServer, startApiServer } from "./apiServer.ts";
import { folderWith } from "./folder.ts";
import { patientLimits } from "./patientLimits.ts";

export const auditTime: number = Date.parse("2026-11-30T12:00:00Z");

export const listPaths = {
  configMaps: "/api/v1/namespaces/shop/configmaps?limit=500",
  secrets: "/api/v1/namespaces/shop/secrets?limit=500",
  deployments: "/apis/apps/v1/namespaces/shop/deployments?limit=500",
  queues: "/apis/example.org/v1/namespaces/shop/queues?limit=500",
} as const;

interface AuditWorld {
  readonly projectConfig?: string;
  readonly stderrTerminal?: boolean;
  readonly limits?: Partial<RequestLimits>;
}

export interface AuditedServer extends ApiServer {
  audit(
    line?: string,
    world?: AuditWorld,
  ): Promise<{ readonly code: number; readonly stdout: string; readonly stderr: string }>;
}

/** Every list of the namespace `shop` is empty until a test answers it. `staleVersions` do not answer discovery. */
export async function startAuditedServer(...staleVersions: readonly string[]): Promise<AuditedServer> {
  const server = await startApiServer();
  onTestFinished(() => server.close());
  const coreResources = [describeResource("ConfigMap"), describeResource("Secret"), describeResource("Event")];
  server.answer(
    "/api",
    describeGroups(describeGroup("v1", [...coreResources, { ...describeResource("Node"), scope: "Cluster" }])),
  );
  server.answer(
    "/apis",
    describeGroups(
      describeGroup("apps/v1", [{ ...describeResource("Deployment"), shortNames: ["deploy"] }]),
      describeGroup("example.org/v1", [
        describeResource("Queue"),
        { ...describeResource("Reading"), verbs: ["get", "list"] },
      ]),
      ...staleVersions.map((apiVersion) => describeGroup(apiVersion, [], "Stale")),
    ),
  );
  for (const path of Object.values(listPaths)) server.answer(path, createPage([]));
  return { ...server, audit: (line = "", world = {}) => runAudit(server, line, world) };
}

async function runAudit(server: ApiServer, line: string, world: AuditWorld): ReturnType<AuditedServer["audit"]> {
  const { projectConfig, stderrTerminal = false, limits } = world;
  const output = { stdout: "", stderr: "" };
  const code = await runCommandLine(["audit", ...line.split(" ").filter(Boolean)], {
    cwd: folderWith(projectConfig === undefined ? {} : { ".field-ownership.yaml": projectConfig }).root,
    variables: {},
    isStdoutTerminal: false,
    stderrTerminal,
    stdout: (text) => {
      output.stdout += text;
    },
    stderr: (text) => {
      output.stderr += text;
    },
    stdin: async () => Buffer.from(""),
    now: () => auditTime,
    cluster: async () =>
      createCluster({ env: { KUBECONFIG: server.kubeconfig() }, limits: { ...patientLimits, ...limits } }),
    version: () => "1.2.3",
  });
  return { code, ...output };
}

function describeResource(kind: string): object {
  return {
    resource: `${kind.toLowerCase()}s`,
    responseKind: { kind },
    scope: "Namespaced",
    verbs: ["get", "list", "patch"],
  };
}

function describeGroup(apiVersion: string, resources: readonly object[], freshness = "Current"): object {
  const [version, name = ""] = apiVersion.split("/").toReversed();
  return { metadata: { name }, versions: [{ version, resources, freshness }] };
}

function describeGroups(...items: readonly object[]): Answer {
  return { body: { kind: "APIGroupDiscoveryList", items } };
}

/** A real server sends null for no items. */
export function createPage(items: readonly object[], continueToken?: string): Answer {
  return {
    body: {
      kind: "PartialObjectMetadataList",
      metadata: { continue: continueToken },
      items: items.length === 0 ? null : items,
    },
  };
}

export function createItem(name: string, managedFields: readonly object[], metadata: object = {}): object {
  return { kind: "PartialObjectMetadata", metadata: { name, namespace: "shop", managedFields, ...metadata } };
}

/** An Update of `data.mode`, unless `overrides` say otherwise. */
export function createEntry(manager: string, hoursAgo: number | undefined, overrides: object = {}): object {
  const time = hoursAgo === undefined ? undefined : new Date(auditTime - hoursAgo * 3_600_000).toISOString();
  const fieldsV1 = { "f:data": { "f:mode": {} } };
  return { manager, operation: "Update", apiVersion: "v1", time, fieldsType: "FieldsV1", fieldsV1, ...overrides };
}
