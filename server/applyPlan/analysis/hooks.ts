/**
 * Decides whether an object with a hook annotation is a hook. That depends on the tool that applies it: see
 * `Deployer.hooks`.
 */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { isMap, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../../shared/manifest/model.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import {
  type Deployer,
  deployers,
  findDeployer,
  getControllerKey,
  helmCliDeployer,
  readDeployerConfig,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";

type HookSources = Pick<SessionSources, "live" | "documentCache">;

/** How many of a file's documents are searched for the applier of an object that does not exist yet. */
const maxNeighbours = 20;

/**
 * Explains why an object is not compared with a live object: it has no name to look up, or it is a hook. Undefined if
 * it is compared.
 */
export function explainUncompared(sources: HookSources, file: OpenFile, summary: ObjectSummary): string | undefined {
  return summary.namelessReason ?? (isHook(sources, file, summary) ? summary.hook?.description : undefined);
}

/** Whether the object is a hook that the file's only deployer creates, so that it is checked like a new object. */
export function isCreatedHook(sources: HookSources, file: OpenFile, summary: ObjectSummary): boolean {
  if (summary.hook?.isNeverDeployed !== false || file.deployers.length !== 1) return false;
  const hasKnownName = !Object.values(summary.key).some((name = "") => nameContainsPlaceholder(name));
  const hooks = findDeployer({ controller: file.deployers[0] })?.hooks;
  return hasKnownName && hooks !== undefined && hooks.predict === undefined && isHook(sources, file, summary);
}

/**
 * Returns the live state to check a hook against. The state is "absent" even if an earlier run left the hook in the
 * cluster. If the hook cannot be looked up, it also counts as absent, provided that the lookup of the file's deployer
 * object succeeded.
 */
export function getHookAnswer(
  { live }: HookSources,
  { target, deployers }: OpenFile,
  key: ObjectKey,
): LiveLookupResult {
  const answer = live.answer(target, key);
  if ("live" in answer) return { state: "absent", source: answer.source };
  if ("source" in answer) return answer;
  const controllerKey = deployers[0] && getControllerKey(deployers[0]);
  const controllerAnswer = controllerKey && live.answer(target, controllerKey);
  if (controllerAnswer === undefined || !("live" in controllerAnswer || controllerAnswer.state === "absent"))
    return answer;
  const { source } = controllerAnswer;
  return { state: "absent", source: source.from === "cluster" ? { ...source, namespace: key.namespace } : source };
}

/** Gives a hook with `generateName` a placeholder name, since the deployer generates one before it sends the hook. */
export function withHookName(object: ManifestObject): ManifestObject {
  const { name, generateName, value } = object;
  const metadata = valueAt(value, "metadata");
  if (name !== undefined || generateName === undefined || !isMap(value) || !isMap(metadata)) return object;
  const fullName = `${generateName}hook`;
  return { ...object, name: fullName, value: new Map(value).set("metadata", new Map(metadata).set("name", fullName)) };
}

export function isHook(sources: HookSources, file: OpenFile, summary: ObjectSummary): boolean {
  const { hook } = summary;
  if (hook === undefined) return false;
  const tools = listPossibleTools(sources, file, summary);
  // If no tool is known, assume kubectl, which applies hooks like ordinary objects. A test hook, or an object that Argo
  // CD is told to skip, still counts as a hook.
  return tools.length === 0 ? hook.isNeverDeployed : tools.every((deployer) => deployer?.hooks?.runs(hook));
}

/**
 * Lists the tools that may apply the object. The evidence is, in this order: the configured field manager, the file's
 * deployers or release, and the last apply of the live object or of other objects in the file. An undefined entry
 * stands for kubectl or another tool without hooks.
 */
function listPossibleTools(
  sources: HookSources,
  file: OpenFile,
  { key, directives }: ObjectSummary,
): readonly (Deployer | undefined)[] {
  const { live, documentCache } = sources;
  const { manager = file.applier.manager, applyWith = file.applier.with } = { ...file.head, ...directives };
  if (applyWith === "helm3") return [helmCliDeployer];
  if (manager !== undefined) return [findDeployerOfManager(manager)];
  const [unitDeployer, ...otherDeployers] = new Set(file.deployers.map((controller) => findDeployer({ controller })));
  if (unitDeployer !== undefined && otherDeployers.length === 0) return [unitDeployer];
  // Helm has no kubectl-style client-side apply, so that setting means `helm template | kubectl apply`.
  const unlessPiped = (deployer: Deployer | undefined): Deployer | undefined =>
    deployer === helmCliDeployer && applyWith === "client-side" ? undefined : deployer;
  const releaseDeployer = findDeployer(readDeployerConfig(live, file, undefined));
  if (releaseDeployer !== undefined) return [unlessPiped(releaseDeployer)];
  const answer = live.answer(file.target, key);
  if (answer.state !== "absent") return [unlessPiped(findDeployerOfManager(findLastApplier(answer) ?? ""))];
  const [neighbourApplier] = file.parts
    .slice(0, maxNeighbours)
    .flatMap((document) => documentCache.summary(document).objects.slice(0, 1))
    .flatMap((neighbour) => findLastApplier(live.answer(file.target, neighbour.key)) ?? []);
  if (neighbourApplier !== undefined) return [unlessPiped(findDeployerOfManager(neighbourApplier))];
  return applyWith === undefined ? [] : [undefined];
}

function findDeployerOfManager(manager: string): Deployer | undefined {
  return deployers.find((deployer) => deployer.matchesApplier({ manager, with: "server-side" }));
}

function findLastApplier(answer: LiveLookupResult): string | undefined {
  const applyEntries = "live" in answer ? answer.live.managedFields.filter(isWrittenByApply) : [];
  return applyEntries.toSorted((a, b) => (a.time ?? "").localeCompare(b.time ?? "")).at(-1)?.manager;
}

function isWrittenByApply({ manager, operation, subresource }: ManagedFieldsEntry): boolean {
  return (
    subresource === "" &&
    (operation === "Apply" || manager === kubectlClientSideManager || findDeployerOfManager(manager) !== undefined)
  );
}
