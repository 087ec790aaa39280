/** Asks for the namespace or the applier of what kubectl applies, if the assumed one seems to be wrong. */

import path from "node:path";
import { kubectlManager } from "../../../shared/apply/lastApplied.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import type { DeploymentChoice, ProposedEntry } from "../../../shared/messages.ts";
import { getStandings, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { isWithin } from "../../io/files/public.ts";
import type { UnitBuild } from "../../unit/builds/public.ts";
import type { ManifestDeployment, ManifestInput } from "./deployments.ts";
import { toEntry } from "./entries.ts";
import type { SetupProposal, SetupQuestion, SetupScope } from "./model.ts";
import type { Sourced } from "./releaseQuestions.ts";

export type NamespaceSearch = (key: ObjectKey) => Promise<readonly string[]>;

/** These bound the work for a long file, whose first objects stand for the others. */
const maxDocuments = 20;
const maxSearchedObjects = 3;
const maxNamespaces = 20;

export async function askAboutManifests(
  scope: SetupScope,
  build: UnitBuild | undefined,
  listDeployments: () => Promise<readonly Sourced<ManifestDeployment>[]>,
  findNamespaces: NamespaceSearch,
): Promise<SetupQuestion | undefined> {
  const snapshots = listSnapshots(scope, build);
  if (snapshots.length === 0) return undefined;
  const commands = (await listDeployments()).flatMap(({ deployment, source }) => {
    const entry = toManifestEntry(scope, build, deployment);
    return entry === undefined ? [] : { title: `${source} applies this ${describeApply(entry.chosen)}`, entry };
  });
  const missing = findMissingObjects(snapshots);
  if (missing === undefined) return askForApplier(scope, build, snapshots, commands);
  const found = await searchNamespaces(missing.snapshots, findNamespaces);
  const elsewhere = commands.filter(({ entry }) => (entry.chosen.namespace ?? missing.namespace) !== missing.namespace);
  const confirmed = elsewhere.filter(({ entry }) => found.includes(entry.chosen.namespace ?? ""));
  const chooseNamespace = (namespace: string, title: string): readonly SetupProposal[] => {
    const entry = toEntry(scope, path.dirname(build?.path ?? scope.path), "*", { namespace });
    return entry === undefined ? [] : [{ title, entry }];
  };
  const keeping = chooseNamespace(missing.namespace, `Keep namespace ${missing.namespace}`);
  if (confirmed.length > 0 || found.length === 0)
    return toCommandQuestion(confirmed.length > 0 ? confirmed : elsewhere, "the namespace", keeping);
  const choices = found.flatMap((namespace) => chooseNamespace(namespace, `Use namespace ${namespace}`));
  if (choices.length === 0) return undefined;
  return {
    title: `Found in ${found.length === 1 ? "namespace" : "namespaces"} ${formatList(found)}`,
    subject: "the namespace",
    proposals: [...choices, ...dropRepeats(elsewhere), ...keeping],
    acceptLabel: found.length === 1 ? `Use ${found[0]}` : undefined,
  };
}

/** The objects whose live state is known. */
function listSnapshots({ context: { analysis }, file }: SetupScope, build: UnitBuild | undefined): readonly Snapshot[] {
  const appliedFile = build?.file ?? file;
  return appliedFile.parts
    .slice(0, maxDocuments)
    .flatMap((yamlDocument) => analysis.listObjects(appliedFile, yamlDocument).slice(0, maxDocuments))
    .flatMap((object) => analysis.getSnapshot(object) ?? [])
    .filter(({ live, policy }) => (live.state === "live" || live.state === "absent") && (policy?.isCommand ?? true));
}

/** The objects that were looked for in a namespace that nobody named. Undefined if any of them is there. */
function findMissingObjects(
  snapshots: readonly Snapshot[],
): { readonly namespace: string; readonly snapshots: readonly Snapshot[] } | undefined {
  const readAssumedNamespace = (snapshot: Snapshot): string | undefined => {
    const { live } = snapshot;
    const source = "source" in live && live.source.from === "cluster" ? live.source : undefined;
    return getStandings(snapshot).namespace === "declared" ? undefined : source?.namespace;
  };
  const assumed = snapshots.filter((snapshot) => readAssumedNamespace(snapshot) !== undefined);
  const namespace = assumed[0] && readAssumedNamespace(assumed[0]);
  return namespace !== undefined && assumed.every(({ live }) => live.state === "absent")
    ? { namespace, snapshots: assumed }
    : undefined;
}

/** Lists the namespaces that have the most of these objects. Secrets are never listed. */
async function searchNamespaces(snapshots: readonly Snapshot[], search: NamespaceSearch): Promise<readonly string[]> {
  const keys = snapshots.flatMap(({ object: { apiVersion, kind, name } }) =>
    name === undefined || kind === "Secret" ? [] : { apiVersion, kind, name, namespace: undefined },
  );
  const namespaces = (await Promise.all(keys.slice(0, maxSearchedObjects).map(search))).flat();
  const groups = [...groupBy(namespaces, (namespace) => namespace)];
  const mostObjects = Math.max(...groups.map(([, hits]) => hits.length));
  const best = groups.filter(([, hits]) => hits.length === mostObjects).map(([namespace]) => namespace);
  return best.sort().slice(0, maxNamespaces);
}

/** A command is proposed only if the applier is not known, or if the live objects show that the command is in use. */
function askForApplier(
  scope: SetupScope,
  build: UnitBuild | undefined,
  snapshots: readonly Snapshot[],
  commands: readonly SetupProposal[],
): SetupQuestion | undefined {
  if (scope.context.sources.files.getRules(build?.path ?? scope.path)?.manager !== undefined) return undefined;
  const isAssumed = ({ entry: { chosen } }: SetupProposal, { applier }: Snapshot): boolean =>
    applier.decided &&
    applier.manager === chosen.manager &&
    applier.with === chosen.applyWith &&
    (applier.force === true) === (chosen.force === true);
  const mayBeRight = ({ entry: { chosen } }: SetupProposal, { applier, live }: Snapshot): boolean =>
    live.state === "live" &&
    chosen.manager !== undefined &&
    (applier.decided
      ? applier.standings.deployer !== "declared" &&
        live.live.managedFields.some(({ manager }) => manager === chosen.manager)
      : !applier.isExempt);
  const doubtful = snapshots.filter((snapshot) => !commands.some((command) => isAssumed(command, snapshot)));
  const rivals = commands.filter((command) => doubtful.some((snapshot) => mayBeRight(command, snapshot)));
  return toCommandQuestion(rivals, "how it is applied", []);
}

function toCommandQuestion(
  commands: readonly SetupProposal[],
  subject: SetupQuestion["subject"],
  others: readonly SetupProposal[],
): SetupQuestion | undefined {
  const distinct = dropRepeats(commands);
  const [first, second] = distinct;
  if (first === undefined) return undefined;
  const proposals = [...distinct, ...others];
  return second === undefined
    ? { title: first.title, subject, proposals, acceptLabel: "Use this" }
    : { title: `This may be applied in ${distinct.length} ways`, subject, proposals };
}

function dropRepeats(proposals: readonly SetupProposal[]): readonly SetupProposal[] {
  return [...groupBy(proposals, ({ entry }) => JSON.stringify(entry.chosen)).values()].map(([first]) => first);
}

/** Undefined unless the command applies the open file. */
export function toManifestEntry(
  scope: SetupScope,
  build: UnitBuild | undefined,
  { inputs, namespace, manager, isServerSide, forcesConflicts }: ManifestDeployment,
): ProposedEntry | undefined {
  const input = inputs.find((candidate) => appliesFile(candidate, scope.path, build));
  if (input === undefined) return undefined;
  const { kubectlDefaults } = scope.context.sources.targets.resolveApplier(scope.path, undefined);
  // An entry would override the kuberc, which decides what the command leaves open.
  const isLeftToKuberc = isServerSide === undefined && kubectlDefaults?.isServerSide === true;
  const applier = {
    manager: manager ?? (isServerSide ? kubectlManager : kubectlClientSideManager),
    applyWith: isServerSide ? "server-side" : "client-side",
    force: (isServerSide && forcesConflicts) || undefined,
  } as const;
  const chosen = { namespace, ...(!isLeftToKuberc && applier) };
  if (isLeftToKuberc && namespace === undefined) return undefined;
  if (input.kind === "kustomization") return toEntry(scope, build?.path ?? input.path, "", chosen);
  return toEntry(scope, input.path, ({ file: "", folder: "*", tree: "**" } as const)[input.kind], chosen);
}

function appliesFile({ kind, path: input }: ManifestInput, file: string, build: UnitBuild | undefined): boolean {
  if (build !== undefined) return kind === "kustomization" && path.dirname(build.path) === input;
  if (kind === "tree") return isWithin(file, input);
  return kind !== "kustomization" && input === (kind === "file" ? file : path.dirname(file));
}

function describeApply({ namespace, manager, applyWith, force }: DeploymentChoice): string {
  const method = applyWith === "server-side" ? `server-side as ${manager}${force ? ", with force" : ""}` : applyWith;
  return [namespace && `in namespace ${namespace}`, method].filter(Boolean).join(", ");
}
