/**
 * The object as the API server returns it after the predicted apply: the prediction's result, with defaults and
 * allocated values.
 */

import { normalizeAsServerStores, normalizeCustomResourceMetadata } from "../../../apply/asStored.ts";
import { withoutManagedFields } from "../../../apply/liveObject.ts";
import { withoutNulls } from "../../../clientside/jsonMerge.ts";
import { withLastApplied } from "../../../clientside/lastApplied.ts";
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { findBundledKind } from "../../../schema/bundled.ts";
import { withDefaults } from "../../model/defaults.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { convertMaskedStringData } from "../../model/stringData.ts";
import { predict } from "../../prediction/predict.ts";
import { getSentObject } from "../../prediction/sentObject.ts";
import { withoutDiscardedFields } from "../../prediction/threeWayDiff/storedForm.ts";
import { dropUndeclaredFields } from "../predictWrite.ts";

/** Undefined if the apply is not predicted to succeed. */
export function predictStoredObject(snapshot: Snapshot): LiveObject | undefined {
  const { verdict, result } = predict(snapshot);
  const written = verdict === "creates" ? predictCreatedObject(snapshot) : result?.object;
  if (written === undefined) return undefined;
  const live = snapshot.live.state === "live" ? withoutManagedFields(snapshot.live.live.object) : undefined;
  const stored = withAllocatedValues(withDefaults(snapshot, [], written, live).value);
  const object = withoutDiscardedFields(snapshot, stored);
  return { object, managedFields: result?.managedFields ?? [], problems: [] };
}

function predictCreatedObject(snapshot: Snapshot): Value {
  const { object, kind, applier } = snapshot;
  const sent = getSentObject(snapshot);
  const method = applier.decided ? applier.with : undefined;
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  let request = sent;
  if (method === "client-side") request = withoutNulls(withLastApplied(sent));
  else if (!isBuiltIn && method !== "server-side") request = withoutNulls(sent);
  const decoded = convertMaskedStringData(dropUndeclaredFields(request, kind.type));
  return (isBuiltIn ? normalizeAsServerStores : normalizeCustomResourceMetadata)(decoded, null, kind.type);
}

/**
 * Gives a Service the address and node ports that the server allocates. Only their presence matters, so the values are
 * arbitrary.
 */
function withAllocatedValues(object: Value): Value {
  const spec = valueAt(object, "spec");
  if (!isMap(object) || !isMap(spec) || object.get("apiVersion") !== "v1" || object.get("kind") !== "Service")
    return object;
  const type = stringAt(spec, "type");
  const allocatedSpec = new Map(spec);
  if (type !== "ExternalName" && !spec.has("clusterIP")) allocatedSpec.set("clusterIP", "192.0.2.1");
  if (
    spec.has("ports") &&
    (type === "NodePort" || (type === "LoadBalancer" && spec.get("allocateLoadBalancerNodePorts") !== false))
  )
    allocatedSpec.set(
      "ports",
      listAt(spec, "ports").map((port) =>
        isMap(port) && !port.has("nodePort") ? new Map(port).set("nodePort", 30000) : port,
      ),
    );
  return new Map(object).set("spec", allocatedSpec);
}
