/** Which Flux Kustomization or Argo CD Application of the workspace applies an object: a folder may be applied by several, for several clusters. */
import { listAt, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { deployerName, respectsIgnored } from "../../shared/ownership/deployers.ts";
import { argo, flux, forces } from "../../shared/ownership/managers.ts";
import { type Applier, currentObject, type LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { DeployerObject } from "../files/gitOps.ts";

/** The only one that the live object's marks allow; an object without marks, or that is not there yet, allows all. */
export function deployedBy(deployers: readonly DeployerObject[], live: Value | undefined): DeployerObject | undefined {
  const possible = deployers.filter((one) => {
    const mark = trackingIdOf(one, live);
    return mark === undefined || isNotedAs(mark, one);
  });
  return possible.length === 1 ? possible[0] : undefined;
}

/** Which object of a tool applied the live object last, as the tool notes it; undefined where it did not. */
export function trackingIdOf({ tool }: Pick<DeployerObject, "tool">, live: Value | undefined): string | undefined {
  if (tool === "argo") return stringAt(live, "metadata", "annotations", "argocd.argoproj.io/tracking-id")?.split(":")[0];
  const [namespace, name] = ["namespace", "name"].map((key) => stringAt(live, "metadata", "labels", `kustomize.toolkit.fluxcd.io/${key}`));
  return name === undefined ? undefined : `${namespace ?? ""}/${name}`;
}

/** Argo CD notes the namespace only of Applications outside of its own. */
function isNotedAs(mark: string, { tool, name, namespace }: DeployerObject): boolean {
  if (tool === "argo") return mark === name || mark === `${namespace ?? ""}_${name}`;
  return namespace === undefined ? mark.endsWith(`/${name}`) : mark === `${namespace}/${name}`;
}

/** How it is looked for in a cluster; undefined where nobody knows its namespace. */
export function keyOf({ value, name, namespace }: DeployerObject): ObjectKey | undefined {
  const [apiVersion, kind] = [stringAt(value, "apiVersion"), stringAt(value, "kind")];
  return apiVersion === undefined || kind === undefined || namespace === undefined ? undefined : { apiVersion, kind, namespace, name };
}

/** Where Argo CD is told what to ignore of all Applications; undefined where that changes nothing of an apply. */
export function settingsKeyOf({ value, namespace }: DeployerObject): ObjectKey | undefined {
  return namespace !== undefined && respectsIgnored(value)
    ? { apiVersion: "v1", kind: "ConfigMap", namespace, name: "argocd-cm" }
    : undefined;
}

/** The object as the cluster has it now; undefined too where it applies another folder there. */
export function liveDeployer(
  live: { answer(target: ClusterTarget, key: ObjectKey): LiveAnswer },
  target: ClusterTarget,
  deployer: DeployerObject,
): Value | undefined {
  const key = keyOf(deployer);
  const object = key && currentObject(live.answer(target, key));
  return object !== undefined && foldersIn(object) === foldersIn(deployer.value) ? object : undefined;
}

/** Whether an object carries the mark of the Flux or Argo CD object that applies it. */
export function isBy(by: DeployerObject, object: Value): boolean {
  const mark = trackingIdOf(by, object);
  if (mark !== undefined) return isNotedAs(mark, by);
  return by.tool === "argo" && stringAt(object, "metadata", "labels", "app.kubernetes.io/instance") === by.name;
}

/** Whether another object of its name is the one that the cluster has: it applies the folder that is named there. */
export function isOfOtherCluster({ value, sameName }: DeployerObject, answer: LiveAnswer | undefined): boolean {
  if (answer === undefined || !("live" in answer)) return false;
  const folders = foldersIn(answer.live.object);
  return folders !== foldersIn(value) && [...sameName].some((other) => foldersIn(other) === folders);
}

function foldersIn(object: Value): string {
  const spec = valueAt(object, "spec") ?? null;
  const sources = [spec, valueAt(spec, "source") ?? null, ...listAt(spec, "sources")];
  return sources
    .flatMap((source) => stringAt(source, "path") ?? [])
    .map((name) => name.split("/").filter((part) => part !== "" && part !== "."))
    .map((parts) => parts.join("/"))
    .join();
}

/** Who applies what it applies, as far as nothing else tells. */
export function applierBy({ tool, value }: DeployerObject): Applier {
  const [manager, way] = tool === "flux" ? ([flux, "server-side"] as const) : ([argo, "client-side"] as const);
  const evidence = `because ${deployerName(value)} applies its folder`;
  return { decided: true, manager, with: way, force: forces(manager, way), inferred: true, evidence };
}
