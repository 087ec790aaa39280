/**
 * Decides whether an object with a hook annotation is a hook. That depends on the tool: Argo CD honours its own annotation and Helm's, Helm
 * only its own, and kubectl and Flux Kustomizations apply the object like any other.
 */
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { isHelmManager } from "../../shared/manifest/helmMetadata.ts";
import { kubectlClientSideManager } from "../../shared/ownership/managers.ts";
import type { ObjectSummary, OpenFile } from "../documents/openFile.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";

type HookRunner = "argo" | "helm" | "none";

/** Explains why an object is not compared with a live object: it has no name to look up, or it is a hook. Undefined if it is compared. */
export function explainUncompared(live: LiveObjectStore, file: OpenFile, summary: ObjectSummary): string | undefined {
  const { namelessReason, hook } = summary;
  if (namelessReason !== undefined || hook === undefined) return namelessReason;
  const runner = findHookRunner(live, file, summary);
  return runner === "argo" || (runner === "helm" && hook.isForHelm) ? hook.description : undefined;
}

/** Takes the tool from the configured field manager, else from the file's deployers, else from the last apply of the live object. */
function findHookRunner(live: LiveObjectStore, file: OpenFile, { key, directives }: ObjectSummary): HookRunner {
  const { manager = file.applier.manager, applyWith = file.applier.with } = { ...file.head, ...directives };
  if (applyWith === "helm3") return "helm";
  if (manager !== undefined) return getManagerRunner(manager);
  const [deployerRunner, ...otherRunners] = new Set(file.deployers.map(getDeployerRunner));
  if (deployerRunner !== undefined && otherRunners.length === 0) return deployerRunner;
  const answer = live.answer(file.target, key);
  // Without a live object there is nothing to conflict with, so the annotation is taken at its word.
  if (answer.state === "absent") return "argo";
  const applyEntries = "live" in answer ? answer.live.managedFields.filter(isWrittenByApply) : [];
  const lastEntry = applyEntries.toSorted((a, b) => (a.time ?? "").localeCompare(b.time ?? "")).at(-1);
  const liveRunner = getManagerRunner(lastEntry?.manager ?? "");
  // Helm has no kubectl-style client-side apply, so that setting means `helm template | kubectl apply`.
  return liveRunner === "helm" && applyWith === "client-side" ? "none" : liveRunner;
}

function getManagerRunner(manager: string): HookRunner {
  if (manager.includes("argocd")) return "argo";
  return isHelmManager(manager) ? "helm" : "none";
}

function getDeployerRunner({ tool, value }: DeployerObject): HookRunner {
  if (tool === "argo") return "argo";
  return stringAt(value, "kind") === "HelmRelease" ? "helm" : "none";
}

function isWrittenByApply({ manager, operation, subresource }: ManagedFieldsEntry): boolean {
  return subresource === "" && (operation === "Apply" || manager === kubectlClientSideManager || getManagerRunner(manager) !== "none");
}
