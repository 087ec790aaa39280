/** An audit as JSON, documented in docs/json.md. */
import type { ClusterFlags } from "../flags/arguments.ts";
import type { Audit, AuditedObject, AuditGap, ManagerWrite } from "./model.ts";
import { composeBlameCommand, composeGoneVersionCommand } from "./nextCommands.ts";
import { formatResource } from "./words.ts";

export function toAuditJson(audit: Audit, options: ClusterFlags): object {
  const { scope } = audit;
  return {
    context: scope.context,
    namespace: scope.namespace,
    selector: scope.labelSelector,
    since: toTimestamp(scope.since),
    complete: audit.notChecked.length === 0,
    summary: { objects: audit.objectCount, withoutManagers: audit.untrackedCount, olderEdits: audit.olderEditCount },
    managers: audit.managers.map(({ manager, roles, objectCount, lastWrite, kinds }) => ({
      manager,
      role: roles[0]?.[0],
      objectsByRole: Object.fromEntries(roles),
      objects: objectCount,
      lastWrite: toTimestamp(lastWrite),
      kinds,
    })),
    editedByHand: audit.handEdits.map((edit) => ({
      object: toJsonObject(edit.object),
      ...toJsonWrite(edit),
      fields: [...new Set(edit.fields.map(({ path }) => path))],
      fieldCount: edit.fieldCount,
      scaledToZero: edit.isScaleToZero,
      command: composeBlameCommand(edit.object, options),
    })),
    twoDeployers: audit.sharedDeployments.map(({ object, deployers }) => ({
      object: toJsonObject(object),
      deployers: deployers.map(toJsonWrite),
      command: composeBlameCommand(object, options),
    })),
    goneVersions: audit.goneVersions.map(({ object, apiVersion, managers }) => ({
      object: toJsonObject(object),
      apiVersion,
      managers,
      command: composeGoneVersionCommand(object, options),
    })),
    listed: audit.listedKinds.map(formatResource),
    notChecked: audit.notChecked.map(toJsonGap),
    outOfScope: audit.outOfScope.map(toJsonGap),
  };
}

function toJsonObject({ kind: { apiVersion, kind }, namespace, name }: AuditedObject): object {
  return { apiVersion, kind, namespace, name };
}

function toJsonWrite({ manager, time }: ManagerWrite): object {
  return { manager, time: toTimestamp(time) };
}

function toJsonGap({ apiVersion, kind, cause, message }: AuditGap): object {
  return { apiVersion, kind: kind?.kind, cause, message };
}

function toTimestamp(time: number | undefined): string | undefined {
  return time === undefined ? undefined : new Date(time).toISOString().replace(".000Z", "Z");
}
