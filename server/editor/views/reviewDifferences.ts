/** Words where the live objects differ from an accepted review, and builds the commands that make up for it. */

import { equalPaths, type FieldPath, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../shared/hunks/lines.ts";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import { containsMaskToken } from "../../../shared/masking/tokens.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { holdsPrivateValue, isLiveValueMarked } from "../../../shared/ownership/prediction/valueMarks.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import {
  buildPatchCommand,
  composeKubectlCommand,
  createPatchOperation,
  getCommandContext,
  toKubectlObjectTarget,
} from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatOwnerNames, formatShortFieldPath, formatShortValue } from "../../../shared/ownership/wording/words.ts";
import type { ReviewDifference } from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { decideSnapshotMasking } from "../../applyPlan/masking/public.ts";
import { listRestoringOperations } from "../../checks/resolutions/public.ts";
import type { UnmetChoice } from "../store/chosenValues.ts";

/** `namesObject` is set if the review covers several objects. */
export function toReviewDifference(unmet: UnmetChoice, secrets: UnitSecrets, namesObject: boolean): ReviewDifference {
  const { current, path, writers } = unmet;
  const name = nameField(current, path, namesObject);
  const isSecret = mayBeSecret(unmet, secrets);
  const text = toSanitizedLine(`${name} ${describeValues(unmet, isSecret)}`);
  // Another manager's value is newer than the choice, so it may well be the right one.
  if (writers.length > 0) return { text, note: toSanitizedLine(`Set by ${formatOwnerNames(current, writers)} since`) };
  const line = isSecret ? undefined : composeRestoringLine(unmet);
  if (line !== undefined) return { text, line };
  return {
    text,
    note: isSecret ? "The value may be secret: restore it from its source" : "Restore it with kubectl edit",
  };
}

function nameField({ object }: Snapshot, path: FieldPath, namesObject: boolean): string {
  const name = formatShortFieldPath(path);
  return namesObject ? `${name} of ${object.kind} ${object.name}` : name;
}

function mayBeSecret(
  { reviewed, current, path, value, liveValue, isKept }: UnmetChoice,
  secrets: UnitSecrets,
): boolean {
  const { live } = decideSnapshotMasking(current, secrets);
  const looksSecret = (each: Value | undefined): boolean =>
    each !== undefined && (containsMaskToken(live.mask(each, path)) || holdsPrivateValue(current, each));
  return (
    [value, liveValue].some(looksSecret) ||
    isLiveValueMarked(current, path) ||
    (isKept && isLiveValueMarked(reviewed, path))
  );
}

function describeValues({ value, liveValue, isKept }: UnmetChoice, isSecret: boolean): string {
  const isShown = (each: Value): boolean => !isSecret && !isCollection(each) && !isMultiLineText(each);
  const chose = isKept ? "you chose to keep" : "you chose";
  if (value === undefined) return "is set, and you chose to be without it";
  if (liveValue === undefined) return `is gone, and ${chose} ${isShown(value) ? formatShortValue(value) : "it"}`;
  if (!isShown(value) || !isShown(liveValue)) return `differs from what ${chose}`;
  const [liveText, chosenText] = shortenDifferingValues(liveValue, value);
  return `is ${liveText}, and ${chose} ${chosenText}`;
}

/** The kinds whose scale is `spec.replicas`. A custom kind's `scale` subresource may write any field. */
const scaledKinds: readonly string[] = ["Deployment", "StatefulSet", "ReplicaSet"];

function composeRestoringLine(unmet: UnmetChoice): string | undefined {
  const { current, path, value } = unmet;
  const target = toKubectlObjectTarget(current);
  if (target === undefined) return undefined;
  const { apiVersion, kind, name } = current.object;
  const isScale =
    apiVersion === "apps/v1" && scaledKinds.includes(kind) && equalPaths(path, fieldPath("spec", "replicas"));
  // Only a patch can test that it has reached the intended object, which a command without a context must.
  if (isScale && value !== undefined && getCommandContext(target.source).context !== undefined)
    return composeKubectlCommand(target, ["scale", `${kind.toLowerCase()}/${name}`, `--replicas=${value}`]);
  const object = target.live.object;
  const source = getUpToDateLiveObject(unmet.reviewed.live);
  const write = { path, live: value };
  const operations = listRestoringOperations(object, write, current.kind.type, source, [createVersionTest(object)]);
  return operations && buildPatchCommand(target, "restore the value", operations)?.line;
}

/** A substitute for testing that a list lacks an item, which JSON Patch cannot do. `generation` ignores the status. */
function createVersionTest(object: Value): Value {
  const key = valueAt(object, "metadata", "generation") === undefined ? "resourceVersion" : "generation";
  return createPatchOperation("test", ["metadata", key], valueAt(object, "metadata", key));
}
