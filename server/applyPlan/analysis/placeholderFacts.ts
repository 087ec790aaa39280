/** Decides which of an object's texts are placeholders, and masks what was filled in for them in its live object. */

import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../../shared/manifest/model.ts";
import { mayHavePlaceholder } from "../../../shared/manifest/placeholders.ts";
import { withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import { maskFilledValues } from "../../../shared/masking/filledValues.ts";
import { maskText } from "../../../shared/masking/tokens.ts";
import type { RenderFacts } from "../../../shared/ownership/model/renderFacts.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { disablesSubstitution } from "../../desiredState/deployers/public.ts";
import { listKeptFields, unknownValuePlaceholder } from "../../desiredState/render/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { withLiteralTexts } from "./literalTexts.ts";

type ComparedObject = Pick<Snapshot, "object" | "kind" | "live">;

export function resolvePlaceholders(
  { crds }: Pick<SessionSources, "crds">,
  { path, deployers, rendered }: OpenFile,
  { object: writtenObject, kind, live }: ComparedObject,
  renderFacts: RenderFacts | undefined,
): Pick<Snapshot, "object" | "live" | "filledTexts" | "hasDeployerVariables"> {
  const isRenderedWithVariables = renderFacts?.unsetVariables !== undefined;
  const hasVariable = containsVariableSign(writtenObject);
  // An object can opt out of substitution.
  const isFileSubstituted =
    path !== undefined &&
    (hasVariable || deployers.length > 0) &&
    !disablesSubstitution(writtenObject.value) &&
    crds.mayHaveSubstitutedVariables(path);
  const isFinal = rendered === "as deployed" && renderFacts?.unknownInputs === undefined;
  const object =
    isRenderedWithVariables || (isFileSubstituted && hasVariable)
      ? { ...writtenObject, substituted: true }
      : withLiteralTexts(writtenObject, live, { isFinal, hasDeployer: deployers.length > 0 });
  return {
    object: rendered === undefined ? object : withKeptValues(object, live),
    ...maskLiveObject({ object, kind, live }),
    ...((isRenderedWithVariables || isFileSubstituted) && { hasDeployerVariables: true }),
  };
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

function maskLiveObject({ object, kind, live: answer }: ComparedObject): Pick<Snapshot, "live" | "filledTexts"> {
  // A simulated object has the placeholders of its own revision, and nothing filled in.
  if (!("live" in answer) || isSimulated(answer) || !mayHavePlaceholder(object)) return { live: answer };
  const options = { object, unknownValueText: unknownValuePlaceholder, digest: hashWithProcessKey };
  const { value, filledTexts } = maskFilledValues(answer.live.object, kind.type, options);
  return {
    live: value === answer.live.object ? answer : { ...answer, live: { ...answer.live, object: value } },
    ...(filledTexts.length > 0 && { filledTexts }),
  };
}
