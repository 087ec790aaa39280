/** Decides which of an object's texts are placeholders, and masks what was filled in for them in its live object. */

import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../../shared/manifest/model.ts";
import { mayHavePlaceholder } from "../../../shared/manifest/placeholders.ts";
import { withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import { maskFilledValues } from "../../../shared/masking/filledValues.ts";
import { maskText } from "../../../shared/masking/tokens.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { FilledMarkers } from "../../../shared/ownership/prediction/history/filledMarkers.ts";
import { listTakers } from "../../../shared/ownership/prediction/takenPlaceholders.ts";
import { withOwnMemoizedResults } from "../../../shared/util/collections.ts";
import { disablesSubstitution } from "../../desiredState/deployers/public.ts";
import { listKeptFields, unknownValuePlaceholder } from "../../desiredState/render/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { resolveMarkers } from "./literalTexts.ts";

/** Returns the given instance if the object has no placeholder. */
export function resolvePlaceholders(
  { crds }: Pick<SessionSources, "crds">,
  { path, deployers, rendered }: OpenFile,
  snapshot: Snapshot,
): Snapshot {
  const { object: writtenObject, live, renderFacts } = snapshot;
  const isRenderedWithVariables = renderFacts?.unsetVariables !== undefined;
  const hasVariable = containsVariableSign(writtenObject);
  // An object can opt out of substitution.
  const isFileSubstituted =
    path !== undefined &&
    (hasVariable || deployers.length > 0) &&
    !disablesSubstitution(writtenObject.value) &&
    crds.mayHaveSubstitutedVariables(path);
  const isFinal = rendered === "as deployed" && renderFacts?.unknownInputs === undefined;
  const { object, traced } =
    isRenderedWithVariables || (isFileSubstituted && hasVariable)
      ? { object: { ...writtenObject, substituted: true }, traced: undefined }
      : resolveMarkers(snapshot, { isFinal, hasDeployer: deployers.length > 0 });
  const hasDeployerVariables = isRenderedWithVariables || isFileSubstituted;
  const keptObject = rendered === undefined ? object : withKeptValues(object, live);
  if (keptObject === writtenObject && !hasDeployerVariables && !mayHavePlaceholder(object)) return snapshot;
  return withOwnMemoizedResults<Snapshot>({
    ...snapshot,
    object: keptObject,
    ...maskLiveObject({ ...snapshot, object }, traced),
    ...(hasDeployerVariables && { hasDeployerVariables }),
  });
}

/** Gives a Secret the masked live values that its chart keeps by `lookup`, in place of their stand-ins. */
function withKeptValues(object: ManifestObject, answer: Snapshot["live"]): ManifestObject {
  if (!("live" in answer)) return object;
  const keptFields = listKeptFields(object.value, (text) => maskText(text, hashWithProcessKey));
  const value = keptFields.reduce((secret: Value, [section, key]) => {
    const liveValue = valueAt(answer.live.object, "data", key);
    return liveValue === undefined ? secret : withValueAtKeyPath(secret, [section, key], liveValue);
  }, object.value);
  return value === object.value ? object : { ...object, value };
}

function containsVariableSign({ source: { text }, range }: ManifestObject): boolean {
  return text.slice(range.start, range.end).includes("${");
}

function maskLiveObject(
  snapshot: Snapshot,
  traced: FilledMarkers | undefined,
): Pick<Snapshot, "live" | "filledTexts" | "lastFill"> {
  const { object, kind, live: answer } = snapshot;
  // A simulated object has the placeholders of its own revision, and nothing filled in.
  if (!("live" in answer) || isSimulated(answer) || !mayHavePlaceholder(object)) return { live: answer };
  const options = { object, unknownValueText: unknownValuePlaceholder, digest: hashWithProcessKey };
  const { value, filledTexts, keptPaths } = maskFilledValues(answer.live.object, kind.type, {
    ...options,
    appliedLines: traced?.lines,
    isTaken: (path) => listTakers(snapshot, path).length > 0,
  });
  return {
    live: value === answer.live.object ? answer : { ...answer, live: { ...answer.live, object: value } },
    ...(filledTexts.length > 0 && { filledTexts }),
    ...(traced && { lastFill: { manifest: traced.manifest, keptPaths } }),
  };
}
