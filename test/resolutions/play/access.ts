/** Asks the server with `kubectl auth can-i` what a history's roles and bindings allow. */
import type { Json, Manifest } from "../../controllers/manifest.ts";
import { waitForAll } from "../../controllers/processes.ts";
import { createManifests } from "../generate/manifests.ts";
import { type Grant, parseGrants } from "../judge/access.ts";
import type { Choice } from "../model.ts";
import { applyObject } from "./objects.ts";
import { runOrThrow, type Site } from "./site.ts";

const apiGroup = "rbac.authorization.k8s.io";
const roleKinds: readonly string[] = ["Role", "ClusterRole"];
const probeUser = "probe";

/** The impersonation flags of everybody whom a history's bindings can name. */
const subjectIdentities: readonly string[] = [
  "--as=contractor",
  "--as=auditor",
  "--as=somebody --as-group=developers",
  "--as=somebody --as-group=oncall",
];

export function concernsAccess({ field }: Choice): boolean {
  return [...roleKinds, "RoleBinding"].includes(field.object.kind);
}

/** What the live objects allow. */
export function readLiveAccess(site: Site): Promise<readonly Grant[]> {
  return readAccess(site, site.id);
}

/** What the user's files would allow by themselves, which a copy of them in another namespace shows. */
export async function readAccessOfFiles(site: Site): Promise<readonly Grant[]> {
  const namespace = `${site.id}-mine`;
  await applyAll(site, [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    ...listAccessObjects(site, namespace),
  ]);
  return readAccess(site, namespace);
}

function listAccessObjects({ history }: Site, namespace: string): readonly Manifest[] {
  return createManifests(history, namespace, "edited").filter(({ apiVersion }) => apiVersion === `${apiGroup}/v1`);
}

async function readAccess(site: Site, namespace: string): Promise<readonly Grant[]> {
  const objects = listAccessObjects(site, namespace);
  const roles = objects.filter(({ kind }) => roleKinds.includes(kind));
  // No controller aggregates the rules of `view`, to which the histories' binding refers.
  const view = createObject("ClusterRole", "view", undefined, { rules: [createRule("pods")] });
  await applyAll(site, [view, ...roles.map((role) => bind(role, namespace, probeUser))]);
  await waitForAuthorizer(site, namespace);
  const identities = [
    ...(roles.length > 0 ? [`--as=${probeUser}`] : []),
    ...(objects.length > roles.length ? subjectIdentities : []),
  ];
  const grants = await Promise.all(identities.map((identity) => listGrants(site, namespace, identity)));
  return grants.flat();
}

async function listGrants(site: Site, namespace: string, identity: string): Promise<readonly Grant[]> {
  const args = ["auth", "can-i", "--list", `--namespace=${namespace}`, ...identity.split(" ")];
  return parseGrants(identity, await runOrThrow(site, "kubectl", args));
}

let markerCount = 0;

/**
 * The authorizer reads from caches, which get the writes of each kind in order. So it has seen all earlier ones once it
 * allows what a new Role, ClusterRole and their bindings grant.
 */
async function waitForAuthorizer(site: Site, namespace: string): Promise<void> {
  const user = `marker${markerCount++}`;
  const markers = roleKinds.map((kind) => {
    const name = `${user}-${kind.toLowerCase()}`;
    return createObject(kind, name, kind === "Role" ? namespace : undefined, { rules: [createRule(name)] });
  });
  await applyAll(site, [...markers, ...markers.map((role) => bind(role, namespace, user))]);
  await waitForAll(async () => {
    const grants = await listGrants(site, namespace, `--as=${user}`);
    return markers.map(({ metadata }) => metadata.name).filter((name) => !grants.some((one) => one.resource === name));
  });
}

async function applyAll({ stage }: Site, objects: readonly Manifest[]): Promise<void> {
  for (const object of objects) await applyObject(stage.cluster, "setup", object);
}

function bind({ kind, metadata: { name } }: Manifest, namespace: string, user: string): Manifest {
  return createObject("RoleBinding", `${user}-${name}`, namespace, {
    roleRef: { apiGroup, kind, name },
    subjects: [{ kind: "User", name: user }],
  });
}

function createObject(kind: string, name: string, namespace: string | undefined, content: Json): Manifest {
  return { apiVersion: `${apiGroup}/v1`, kind, metadata: { name, ...(namespace && { namespace }) }, ...content };
}

function createRule(resource: string): Json {
  return { apiGroups: [""], resources: [resource], verbs: ["get"] };
}
