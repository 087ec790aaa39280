/** Nothing is certain about a field that the real apply may render differently, because it depends on an input that we do not have. */
import { withoutManagedFields } from "../apply/liveObject.ts";
import { comparePathElements, equalPaths, type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { iteratePaths, leaves } from "../fieldpath/set.ts";
import { valueAt } from "../fieldpath/value.ts";
import { mayBecomeLive } from "../manifest/placeholders.ts";
import type { SchemaType } from "../schema/model.ts";
import { listParts, valueAtPath } from "../typed/atPath.ts";
import { compare } from "../typed/compare.ts";
import { withDefaults } from "./defaults.ts";
import type { Finding, FindingVerdict } from "./finding.ts";
import { differsInPlaceholders, type Prediction, predict } from "./predict.ts";
import { findValidationErrors, getValidationErrorPath } from "./schemaProblems.ts";
import type { Level, Snapshot } from "./snapshot.ts";
import { shortenPath } from "./words.ts";

type Outcome = Pick<Prediction, "verdict" | "serverMessage" | "uncertain">;

/** The name of the unknown input that a field, or its absence, depends on. */
export function findUnknownInput(snapshot: Snapshot, path: FieldPath): string | undefined {
  const { unknownInputs: inputs, crdOnUpgrade } = snapshot.renderFacts ?? {};
  if (crdOnUpgrade === "replace" && findValidationErrors(snapshot).some((error) => equalPaths(getValidationErrorPath(error), path)))
    return "the CRD that the upgrade installs first";
  if (inputs === undefined) return undefined;
  const { at, exists } = findPointer(snapshot, path);
  const isAtOrBelow = (inner: string, outer: string): boolean => inner === outer || inner.startsWith(`${outer}/`);
  // A key that is computed may become the missing one.
  const mayAdd = (field: string): boolean => /^\/\d+\/name$/.test(field.slice(at.length)) && isAtOrBelow(field, at);
  return inputs.find(
    ({ fields, incomplete }) =>
      fields.some((field) => isAtOrBelow(at, field) || (exists ? isAtOrBelow(field, at) : mayAdd(field))) ||
      incomplete.some((field) => (exists ? isAtOrBelow(field, at) : field === at)),
  )?.name;
}

/** A key that the chart may demand of the live Secret, which lacks it. A provided value is enough for a new Secret. */
export function findMissingDemandedKey({ renderFacts, live }: Snapshot): string | undefined {
  const demanded = renderFacts?.unknownInputs?.flatMap(({ demandedKeys = [] }) => demandedKeys) ?? [];
  if (live.state === "absent") return demanded.find(({ isGenerated }) => isGenerated)?.key;
  return live.state === "live" ? demanded.find(({ key }) => valueAt(live.live.object, "data", key) === undefined)?.key : undefined;
}

/** The JSON pointer of a field, or of its nearest ancestor that the object has. */
function findPointer({ object, kind }: Snapshot, livePath: FieldPath): { readonly at: string; readonly exists: boolean } {
  // The server moves a Secret's stringData into data.
  const written = [...fieldPath("stringData"), ...livePath.slice(1)];
  const isMoved = object.kind === "Secret" && livePath.length === 2 && equalPaths(livePath.slice(0, 1), fieldPath("data"));
  const path = isMoved && valueAtPath(object.value, written, kind.type) !== undefined ? written : livePath;
  let at = "";
  let value = object.value;
  let type: SchemaType | undefined = kind.type;
  for (const element of path) {
    const parts = listParts(value, type);
    const index = parts.findIndex((one) => comparePathElements(one.element, element) === 0);
    const part = parts[index];
    if (part === undefined) return { at, exists: false };
    at += `/${element.kind === "field" ? element.name.replaceAll("~", "~0").replaceAll("/", "~1") : index}`;
    [value, type] = [part.value, part.type];
  }
  return { at, exists: true };
}

const uncertainVerdicts: Partial<Record<FindingVerdict, FindingVerdict>> = {
  fails: "possiblyFails",
  failsEvenForced: "mayFail",
  changes: "possiblyChanges",
};

/** A finding about an unknown field is at most a warning. One about a field that the unknown input may add is dropped. */
export function qualifyFinding<F extends Pick<Finding, "path" | "verdict" | "detail"> & Partial<Finding>>(
  snapshot: Snapshot,
  finding: F,
  defaultSeverity: Level,
): F | undefined {
  const input = findUnknownInput(snapshot, finding.path);
  if (input === undefined || snapshot.renderFacts?.rejections?.some(({ message }) => message === finding.detail)) return finding;
  if (!findPointer(snapshot, finding.path).exists && !isWhollyUnknown(snapshot)) return undefined;
  return {
    ...finding,
    verdict: uncertainVerdicts[finding.verdict] ?? finding.verdict,
    detail: `${finding.detail}. This depends on ${input}`,
    ...((finding.severity ?? defaultSeverity) === "error" && { severity: "warning" }),
    certainty: { kind: "serverDecides", reason: `it depends on ${input}` },
  };
}

function isWhollyUnknown({ renderFacts }: Snapshot): boolean {
  return renderFacts?.unknownInputs?.some(({ fields }) => fields.includes("")) === true;
}

/** A verdict that rests on unknown fields alone is undecided. `findRefused` lists the fields that the server refuses. */
export function qualifyOutcome(snapshot: Snapshot, outcome: Outcome, findRefused: () => readonly FieldPath[]): Outcome {
  if (snapshot.renderFacts === undefined) return outcome;
  const { unknownInputs = [], rejections } = snapshot.renderFacts;
  if (rejections !== undefined) return { verdict: "refused", serverMessage: undefined, uncertain: [] };
  const undecided = (reason: string): Outcome => ({
    verdict: "undecided",
    serverMessage: undefined,
    uncertain: [reason, ...outcome.uncertain],
  });
  const deciding = unknownInputs.find(({ decidesExistence }) => decidesExistence);
  if (outcome.verdict === "unchanged") return deciding ? undecided(`whether it is kept depends on ${deciding.name}`) : outcome;
  if (outcome.verdict === "undecided") {
    const [input] = outcome.uncertain[0] === differsInPlaceholders ? unknownInputs : [];
    return input ? { ...outcome, uncertain: [`whether it changes depends on ${input.name}`, ...outcome.uncertain.slice(1)] } : outcome;
  }
  const paths =
    outcome.verdict === "changes" ? listChanges(snapshot) : [...predict(snapshot).conflicts.map(({ path }) => path), ...findRefused()];
  const inputs = paths.map((path) => findUnknownInput(snapshot, path));
  const [first] = paths;
  if (first === undefined) {
    const whole = unknownInputs.find(({ fields }) => fields.includes(""));
    return whole === undefined ? outcome : undecided(`the object depends on ${whole.name}`);
  }
  if (inputs.includes(undefined)) return inputs.some((input) => input !== undefined) ? { ...outcome, serverMessage: undefined } : outcome;
  if (outcome.verdict === "changes" && paths.every((path) => lacksBuildMetadata(snapshot, path)))
    return { ...outcome, verdict: "unchanged" };
  return undecided(`${shortenPath(first)} depends on ${inputs[0]}`);
}

/** Lists the changed fields, except placeholders, which need not change anything. */
function listChanges(snapshot: Snapshot): readonly FieldPath[] {
  const { live, kind, object } = snapshot;
  const { result } = predict(snapshot);
  if (live.state !== "live" || result === undefined) return [];
  const before = withoutManagedFields(live.live.object);
  const { added, modified, removed } = compare(before, withDefaults(snapshot, [], result.object, before).value, kind.type);
  return [added, modified, removed]
    .flatMap((set) => [...iteratePaths(leaves(set))])
    .filter((path) => !mayBecomeLive(object, path, kind.type, valueAtPath(before, path, kind.type)));
}

/** Whether the live value is the rendered chart version plus the digest or generation that Flux appends. Labels have `_` for the `+`. */
function lacksBuildMetadata({ live, object, kind }: Snapshot, path: FieldPath): boolean {
  const current = live.state === "live" ? valueAtPath(live.live.object, path, kind.type) : undefined;
  return (
    typeof current === "string" && current.replace(/[+_](?:[0-9a-f]{12}(?:\.\d+)?|\d+)$/, "") === valueAtPath(object.value, path, kind.type)
  );
}
