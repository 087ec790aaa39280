/** Builds the request with which a dry run imitates the applier's write. */

import type { DryRunRequest } from "../../../apply/dryRunOutcome.ts";
import { withLastApplied } from "../../../clientside/lastApplied.ts";
import { asMap, mapValues, type Value, valueAt, withEntry } from "../../../fieldpath/value.ts";
import { containsPlaceholder } from "../../../manifest/placeholders.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import { encodeBase64 } from "../../../util/encoding.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { computeClientPatch } from "../../prediction/clientSideApply.ts";
import { dropsUnknownFields } from "../../prediction/schemaProblems.ts";
import { getNormalizedSentObject, getSentObject, isNormalizedByDeployer } from "../../prediction/sentObject.ts";
import { describeLiveSource, describeUnknownApplier } from "../../wording/words.ts";

/** Returns the request, or the reason why no dry run can stand for the apply. */
export function buildDryRunRequest(snapshot: Snapshot): DryRunRequest | { readonly problem: string } {
  const { applier, live, object } = snapshot;
  const problem = findObstacle(snapshot);
  if (problem !== undefined) return { problem };
  if (!applier.decided) return { problem: describeUnknownApplier(applier) };
  const request = { manager: applier.manager, force: applier.force === true, createsObject: live.state === "absent" };
  if (applier.with === "server-side") return { ...request, object: buildAppliedObject(snapshot) };
  // The applier would POST a new object, which we never do. Admission sees an apply of a missing object as a creation.
  if (!("live" in live)) {
    const sentObject = getSentObject(snapshot);
    return { ...request, object: applier.with === "client-side" ? withLastApplied(sentObject) : sentObject };
  }
  if (applier.with === "replace")
    return { problem: `${snapshot.policy?.tool ?? "The apply"} replaces it, and only patches are tried` };
  const patch = computeClientPatch(snapshot, live.live);
  if ("problem" in patch) return { problem: "Its patch cannot be computed" };
  return {
    ...request,
    object: patch.value,
    patchType: isBuiltInKind(object) ? "strategic-merge" : "merge",
    ...(dropsUnknownFields(snapshot) && { dropsUnknownFields: true }),
  };
}

/** kubectl and Helm send no empty patch, so admission never sees the object. */
export function isEmptyPatch({ patchType, object }: DryRunRequest): boolean {
  return patchType !== undefined && asMap(object).size === 0;
}

function findObstacle({ live, object, definesKind, formerHook, policy }: Snapshot): string | undefined {
  if (definesKind) return "Its CRD has not been created yet";
  if ("live" in live) {
    if (live.source.from === "file")
      return `It is compared with ${describeLiveSource(live.source)}, not with a cluster`;
  } else if (live.state !== "absent") return "message" in live ? live.message : "The live object was not read yet";
  const isRecreated = policy?.recreation?.recreatesOnEveryApply || policy?.recreation?.when === "reinstalled";
  if (formerHook !== undefined || (isRecreated && "live" in live)) return "The live object is deleted first";
  return containsPlaceholder(object) ? "It has placeholders that are filled in before it is applied" : undefined;
}

/** `getNormalizedSentObject` moves only masked values from `stringData` to `data`. Real ones need encoding. */
function buildAppliedObject(snapshot: Snapshot): Value {
  const object = getNormalizedSentObject(snapshot);
  const texts = asMap(valueAt(object, "stringData"));
  if (texts.size === 0 || snapshot.object.kind !== "Secret" || !isNormalizedByDeployer(snapshot)) return object;
  const encoded = mapValues(texts, (text) => (typeof text === "string" ? encodeBase64(text) : text));
  return withEntry(
    asMap(mergeStringDataIntoData(withEntry(asMap(object), "stringData", encoded))),
    "stringData",
    undefined,
  );
}
