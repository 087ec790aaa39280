/**
 * Reports an object that is applied while the older object that it replaces still holds something exclusive, such as a
 * node port.
 */

import { asMap, listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { decodeLiveObject, getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import {
  type ExclusiveKey,
  holdersByKind,
  listExclusiveKeys,
  takesOverAutoscaler,
} from "../../../shared/ownership/refusals/exclusiveKeys.ts";
import {
  composeKubectlCommand,
  formatResourceArgument,
  toAdvisedCommand,
} from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute, groupByEachKey } from "../../../shared/util/collections.ts";
import { predecessorCollision } from "../../checks/rules/public.ts";
import {
  type ApplySequence,
  type ApplyUnit,
  deployers,
  getObjectId,
  getToolProfile,
} from "../../desiredState/deployers/public.ts";
import type { ListableCustomResource, ObjectKey } from "../../io/cluster/ports.ts";
import type { LiveObjectStore } from "../liveState/liveStore.ts";
import type { LiveObjectListCache } from "../liveState/objectLists.ts";
import type { ObjectFinding, PlanFinding } from "../types/findings.ts";
import type { Gap } from "../types/plan.ts";
import { createFindingAt, type LinkedObject } from "./linkedObjects.ts";
import { describeUnansweredList } from "./unansweredList.ts";

export interface Collision {
  readonly finding: ObjectFinding<PlanFinding>;
  /** Undefined if the plan does not list the predecessor. */
  readonly predecessor: LinkedObject | undefined;
}

interface Holder {
  readonly live: Value;
  readonly removal?: LinkedObject;
}

const ingressClasses = { apiVersion: "networking.k8s.io/v1", kind: "IngressClass", plural: "ingressclasses" };
const holderKinds = new Set([...holdersByKind.values()].flat().map(({ kind }) => kind));
const identify = ({ description, scope }: ExclusiveKey): string => `${description}\n${scope}`;
const listKeyIds = (live: Value | undefined): readonly string[] =>
  listExclusiveKeys(live ?? null, stringAt(live, "metadata", "namespace")).map(identify);

export async function findCollisions(
  unit: ApplyUnit,
  objects: readonly LinkedObject[],
  getSequence: () => ApplySequence | undefined,
  { live, objectLists }: { readonly live: LiveObjectStore; readonly objectLists: LiveObjectListCache },
): Promise<{ readonly collisions: readonly Collision[]; readonly gaps: readonly Gap[] }> {
  const removals = objects.filter(({ planned, key }) => planned.removal !== undefined && holderKinds.has(key.kind));
  // kubectl keeps no inventory of what it applied, so the predecessor can be found only by listing the cluster.
  const { keepsInventory, prunesOnRequest } = getToolProfile(unit);
  const copies = findCopiedNodePorts(unit, objects);
  if (keepsInventory && removals.length === 0) return { collisions: copies, gaps: [] };
  const removalsByKey = groupByEachKey(removals, ({ getLive }) => listKeyIds(getLive()));
  const plannedNames = new Set(objects.map(({ key }) => formatObjectKey(key)));
  const lists = new Map<string, Promise<readonly Value[]>>();
  const gapsByKind = new Map<string, Gap>();

  function list(
    { file: { target }, planned }: LinkedObject,
    resource: Omit<ListableCustomResource, "usualNamespace">,
    namespace?: string,
  ) {
    return getOrCompute(lists, `${resource.kind} ${namespace}`, async () => {
      const savedKeys = live.findSavedObjectKeys(
        target,
        resource.kind,
        (object) => stringAt(object, "kind") === resource.kind,
      );
      if (savedKeys.length > 0 || planned.action === "notChecked")
        return savedKeys.flatMap((key) => getUpToDateLiveObject(live.answer(target, key)) ?? []);
      const answer = await objectLists.listObjects(target, { ...resource, usualNamespace: "" }, namespace);
      const reason = describeUnansweredList(answer, resource, `it may collide with another ${planned.object.kind}`);
      if (reason !== undefined)
        gapsByKind.set(resource.kind, {
          ...reason,
          kinds: [planned.object.kind],
          file: planned.file,
          range: planned.range,
        });
      return "objects" in answer ? answer.objects : [];
    });
  }

  async function listHolders(object: LinkedObject, id: string): Promise<readonly Holder[]> {
    const { key, getStep } = object;
    if (keepsInventory)
      return (removalsByKey.get(id) ?? [])
        .filter(
          (removal) =>
            removal.planned.action !== "delete" || !getSequence()?.deletesFirst(removal.getStep(), getStep()),
        )
        .map((removal) => ({ live: removal.getLive() ?? null, removal }));
    const listed = await Promise.all(
      (holdersByKind.get(key.kind) ?? []).map(async (resource) => {
        // Node ports are unique across the cluster, so list all namespaces first. RBAC may allow only the object's own.
        const everywhere = key.kind === "Service" ? await list(object, resource) : [];
        return everywhere.length > 0 ? everywhere : list(object, resource, key.namespace);
      }),
    );
    // Ignore a live object that holds the same exclusive key (such as a node port) if something else manages it. If
    // another deployer tracks the object, that deployer may delete it before this apply. If the object has an
    // ownerReference, it is deleted with its owner, as KEDA's autoscaler is with its ScaledObject.
    const isManaged = (one: Value): boolean =>
      listAt(one, "metadata", "ownerReferences").length > 0 ||
      deployers.some((deployer) => deployer.findTrackingOwner(one, {}));
    const isOutsidePlan = (one: Value): boolean => !plannedNames.has(formatObjectKey(readObjectKey(one)));
    return listed
      .flat()
      .filter((one) => listKeyIds(one).includes(id) && isOutsidePlan(one) && !isManaged(one))
      .map((one) => ({ live: one }));
  }

  async function isServedByNginx(object: LinkedObject, className: string | undefined): Promise<boolean> {
    const isDefault = (one: Value) =>
      stringAt(one, "metadata", "annotations", "ingressclass.kubernetes.io/is-default-class") === "true";
    const found = (await list(object, ingressClasses)).find((one) =>
      className ? readObjectKey(one).name === className : isDefault(one),
    );
    if (found !== undefined) return stringAt(found, "spec", "controller")?.startsWith("k8s.io/") === true;
    const annotationNames = [...asMap(object.getStep().facts.annotations ?? null).keys()];
    // F5's NGINX controller uses the same class name as ingress-nginx, but has no webhook that refuses duplicates.
    if (className === undefined || annotationNames.some((name) => /^nginx\.(?:org|com)\//.test(name))) return false;
    return className.includes("nginx") || annotationNames.some((name) => name.startsWith("nginx.ingress."));
  }

  async function check(object: LinkedObject): Promise<Collision | readonly never[]> {
    const { planned, key, getLive, getManifest } = object;
    if (!holdersByKind.has(key.kind) || planned.action === "unchanged" || planned.removal !== undefined) return [];
    // Skip an Ingress or autoscaler that already exists: the admission webhook may already have accepted its overlap
    // with another object.
    if (key.kind !== "Service" && getLive() !== undefined) return [];
    const heldIds = new Set(listKeyIds(getLive()));
    for (const exclusive of listExclusiveKeys(getManifest(), key.namespace)) {
      const { description, pointer, webhook, scope } = exclusive;
      if (heldIds.has(identify(exclusive)) || !object.isKnown(pointer)) continue;
      const holder = (await listHolders(object, identify(exclusive))).find(
        (one) => !takesOverAutoscaler(getManifest(), readObjectKey(one.live).name),
      );
      if (holder === undefined || (webhook === "ingress-nginx" && !(await isServedByNginx(object, scope)))) continue;
      const holderKey = readObjectKey(holder.live);
      const isDeleted = holder.removal?.planned.action === "delete";
      const holding = `${formatObjectKey(holderKey)} still ${webhook === "KEDA" ? "scales" : "has"} ${description}`;
      const source = holder.removal?.source ?? object.source ?? { from: "file", file: "" };
      const isSimulated = source.from === "cluster" && source.isSimulated === true;
      const isElsewhere =
        holder.removal === undefined &&
        (holderKey.namespace ?? key.namespace) !== key.namespace &&
        key.kind === "Service";
      // The node port is held by a Service in another namespace. That Service may be another team's, so do not advise
      // deleting it. If the cluster is simulated, the Service may really be in another cluster, so report nothing.
      if (isElsewhere && key.namespace !== undefined)
        return isSimulated ? [] : reportTakenPort(unit, object, exclusive, holderKey);
      // The collision is not certain to fail the apply if a user may sync with pruning, which deletes the old object.
      // Nor is it certain if there is no cluster and kubectl is only assumed to be the deployer.
      const isCertain = webhook === undefined && (isDeleted || (!prunesOnRequest && (keepsInventory || !isSimulated)));
      // Do not advise deleting the old object by hand if a controller deploys it. The controller would recreate the
      // object until the new commit reaches the cluster.
      const isRestored = unit.deployer !== undefined && isDeleted;
      const args = ["delete", formatResourceArgument({ live: decodeLiveObject(holder.live) })];
      const line = isSimulated ? undefined : composeKubectlCommand({ source, namespace: holderKey.namespace }, args);
      const finding = createFindingAt(object.locate(pointer), predecessorCollision, planned.object, {
        ...(isCertain ? { verdict: "fails" } : { verdict: "possiblyFails", severity: "warning" }),
        ...(unit.source.kind !== "files" && { unitName: unit.name }),
        detail: `${holding}, and ${isDeleted ? "is deleted only afterwards" : "is not deleted"}${webhook ? `. ${webhook}'s webhook refuses this ${key.kind} until then` : ""}`,
        advice: isRestored
          ? `Remove the old ${holderKey.kind} in a commit of its own, and add this one once that is applied`
          : `Delete the old ${holderKey.kind} first, then apply at once`,
        command: isRestored
          ? undefined
          : toAdvisedCommand(source, `delete the old ${holderKey.kind}`, line, {
              kind: "deleteRemovedObject",
              live: holder.live,
              dataKinds: object.file.dataKinds,
            }),
      });
      if (finding !== undefined) return { finding, predecessor: holder.removal };
    }
    return [];
  }
  const collisions = [...copies, ...(await Promise.all(objects.map(check))).flat()];
  return { collisions, gaps: [...gapsByKind.values()] };
}

/**
 * Reports a Service whose node port is taken by another Service of the same unit. The other Service either has the port
 * already and keeps it, or requests the port earlier in the apply.
 */
function findCopiedNodePorts(unit: ApplyUnit, objects: readonly LinkedObject[]): readonly Collision[] {
  // Without a cluster, two plain manifests may be alternatives that are never applied together.
  const mayBeAlternative = ({ source }: LinkedObject) =>
    unit.source.kind === "files" && source?.from === "cluster" && source.isSimulated;
  const services = objects.filter((object) => object.key.kind === "Service" && !mayBeAlternative(object));
  const changed = services.filter(({ planned }) => planned.action === "create" || planned.action === "update");
  const askersById = groupByEachKey(changed.length > 0 ? services : [], ({ getManifest }) => listKeyIds(getManifest()));
  return changed.flatMap((object) =>
    listExclusiveKeys(object.getManifest(), undefined).flatMap((exclusive) => {
      const askers = askersById.get(identify(exclusive)) ?? [];
      const holder =
        askers.find(({ getLive }) => listKeyIds(getLive()).includes(identify(exclusive))) ??
        askers.find(
          (one) => changed.includes(one) && one.getStep().role === "member" && one.isKnown(exclusive.pointer),
        );
      if (
        holder === undefined ||
        getObjectId(holder.key) === getObjectId(object.key) ||
        !object.isKnown(exclusive.pointer)
      )
        return [];
      return reportTakenPort(unit, object, exclusive, holder.key);
    }),
  );
}

function reportTakenPort(
  unit: ApplyUnit,
  object: LinkedObject,
  port: ExclusiveKey,
  holder: ObjectKey,
): Collision | readonly never[] {
  const finding = createFindingAt(object.locate(port.pointer), predecessorCollision, object.planned.object, {
    verdict: "fails",
    ...(unit.source.kind !== "files" && { unitName: unit.name }),
    detail: `${formatObjectKey(holder)} already has ${port.description}`,
    advice: "Choose another port, or leave it out",
  });
  return finding === undefined ? [] : { finding, predecessor: undefined };
}
