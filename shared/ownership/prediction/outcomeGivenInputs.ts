/** Makes an outcome less certain if it rests on an input that is only available at apply time. */

import { lastAppliedPath } from "../../apply/lastApplied.ts";
import { equalPaths, type FieldPath } from "../../fieldpath/pathElement.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { chartDigestInputName, kubePatchInputName } from "../model/renderFacts.ts";
import { getUpToDateLiveObject, type Snapshot } from "../model/snapshot.ts";
import { formatShortFieldPath } from "../wording/words.ts";
import { listCertainChanges, type Prediction, placeholderOnlyCaveat, predict } from "./predict.ts";
import { findUnknownInputAffecting, getsNewValue } from "./unknownInputs.ts";

export interface OutcomeGivenInputs extends Pick<Prediction, "verdict" | "serverMessage" | "uncertain"> {
  /** The name of the unknown input that leaves the verdict undecided. */
  readonly unknownInput?: string | undefined;
}

/**
 * Changes the verdict to "undecided" if it rests only on fields that depend on unknown inputs. An "unchanged" verdict
 * also becomes "undecided" if a field depends on a volatile input, meaning an input that may differ from that of the
 * last apply. `findRefusedPaths` lists the fields that the server rejects.
 */
export function softenOutcomeForUnknownInputs(
  snapshot: Snapshot,
  outcome: OutcomeGivenInputs,
  findRefusedPaths: () => readonly FieldPath[],
): OutcomeGivenInputs {
  if (snapshot.renderFacts === undefined) return outcome;
  const { unknownInputs = [], rejections } = snapshot.renderFacts;
  if (rejections !== undefined) return { verdict: "refused", serverMessage: undefined, uncertain: [] };
  const createUndecidedOutcome = (
    subject: string,
    unknownInput: string | undefined,
    otherReasons = outcome.uncertain,
  ): OutcomeGivenInputs => ({
    verdict: "undecided",
    serverMessage: undefined,
    uncertain: [`${subject} depends on ${unknownInput}`, ...otherReasons],
    unknownInput,
  });
  const inputDecidingExistence = unknownInputs.find(({ decidesExistence }) => decidesExistence);
  const volatileInput = unknownInputs.find(({ isVolatile }) => isVolatile);
  function qualifyUnchanged(): OutcomeGivenInputs {
    if (inputDecidingExistence) return createUndecidedOutcome("whether it is kept", inputDecidingExistence.name);
    if (volatileInput) return createUndecidedOutcome("whether it changes", volatileInput.name);
    return { ...outcome, verdict: "unchanged" };
  }
  if (outcome.verdict === "unchanged") return qualifyUnchanged();
  if (outcome.verdict === "undecided") {
    const input = outcome.uncertain[0] === placeholderOnlyCaveat ? unknownInputs[0] : undefined;
    return input ? createUndecidedOutcome("whether it changes", input.name, outcome.uncertain.slice(1)) : outcome;
  }
  const paths =
    outcome.verdict === "changes"
      ? listChangedPaths(snapshot)
      : [...predict(snapshot).conflicts.map(({ path }) => path), ...findRefusedPaths()];
  // A new value is certain to differ from the live one, but the server may not refuse it as it does its placeholder.
  const inputNames = paths.map((path) =>
    outcome.verdict !== "refused" && getsNewValue(snapshot, path)
      ? undefined
      : findUnknownInputAffecting(snapshot, path),
  );
  const [firstPath] = paths;
  if (firstPath === undefined) {
    const wholeObjectInput = unknownInputs.find(({ fields }) => fields.includes(""));
    return wholeObjectInput === undefined ? outcome : createUndecidedOutcome("the object", wholeObjectInput.name);
  }
  if (inputNames.includes(undefined))
    return inputNames.some((input) => input !== undefined) ? { ...outcome, serverMessage: undefined } : outcome;
  const differsOnlyByVersion = (path: FieldPath): boolean =>
    differsOnlyByFluxVersionSuffix(snapshot, path) || differsOnlyByKubePatch(snapshot, path);
  if (outcome.verdict === "changes" && paths.every(differsOnlyByVersion)) return qualifyUnchanged();
  if (outcome.verdict === "changes" && paths.some((path) => hasOtherFluxVersion(snapshot, path))) return outcome;
  // If all of a Secret's data is unknown, so are its keys.
  const { kind, name } = snapshot.object;
  const hasUnknownKeys =
    kind === "Secret" && unknownInputs.some((input) => input.name === inputNames[0] && input.fields.includes("/data"));
  return createUndecidedOutcome(hasUnknownKeys ? `Secret ${name}` : formatShortFieldPath(firstPath), inputNames[0]);
}

/**
 * Lists the fields that the apply changes, except the last-applied annotation and placeholders that may resolve to the
 * live value.
 */
function listChangedPaths(snapshot: Snapshot): readonly FieldPath[] {
  const { live } = snapshot;
  const { result } = predict(snapshot);
  if (live.state !== "live" || result === undefined) return [];
  return listCertainChanges(snapshot, live.live, result.object).filter((path) => !equalPaths(path, lastAppliedPath));
}

/**
 * Whether the live value differs from the rendered one only in that it lacks the patch number of the Kubernetes
 * version, as in "1.30" for "1.30.2". That shows that the deployer passes the version to Helm without the patch number.
 */
function differsOnlyByKubePatch(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, object, kind } = snapshot;
  const value = valueAtPath(object.value, path, kind.type);
  if (typeof value !== "string" || findUnknownInputAffecting(snapshot, path) !== kubePatchInputName) return false;
  const liveValue = valueAtPath(getUpToDateLiveObject(live) ?? null, path, kind.type);
  // Helm 3.18 and earlier complete a short version with ".0".
  return ["$1", "$1.0"].some((short) => value.replace(/(1\.\d{1,3})\.\d{1,3}/g, short) === liveValue);
}

/**
 * Whether the live value is a different chart version than the rendered one, followed by the digest that Flux appends.
 * The field then changes, whatever the new digest turns out to be.
 */
function hasOtherFluxVersion(snapshot: Snapshot, path: FieldPath): boolean {
  const liveValue = valueAtPath(getUpToDateLiveObject(snapshot.live) ?? null, path, snapshot.kind.type);
  const hasDigest = typeof liveValue === "string" && /[+_][0-9a-f]{12}$/.test(liveValue);
  return (
    hasDigest &&
    findUnknownInputAffecting(snapshot, path) === chartDigestInputName &&
    !differsOnlyByFluxVersionSuffix(snapshot, path)
  );
}

/**
 * Whether the live value is the rendered chart version plus the digest or generation that Flux appends. Labels have `_`
 * for the `+`.
 */
function differsOnlyByFluxVersionSuffix({ live, object, kind }: Snapshot, path: FieldPath): boolean {
  const liveValue = live.state === "live" ? valueAtPath(live.live.object, path, kind.type) : undefined;
  return (
    typeof liveValue === "string" &&
    liveValue.replace(/[+_](?:[0-9a-f]{12}(?:\.\d+)?|\d+)$/, "") === valueAtPath(object.value, path, kind.type)
  );
}
