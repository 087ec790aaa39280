/**
 * Builds the `takes-over` and `controlled-object` findings for Secret keys that an ExternalSecret deletes. The findings
 * name the keys but never show their values.
 */

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import {
  findOwningExternalSecret,
  findReplacedSecretName,
  getCreationPolicy,
  listWritingExternalSecrets,
  listWrittenKeys,
  takesOverSecret,
} from "../../../../shared/ownership/consequences/externalSecrets.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import { getManagerTool } from "../../../../shared/ownership/owners/managers.ts";
import { externalSecretManagerPrefix } from "../../../../shared/ownership/owners/managerTable.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { isEmptySecretValue, listFilledSecretKeys } from "../advice/secrets.ts";
import type { RuleFinding } from "../rule.ts";

/** Reports the keys of other managers that an ExternalSecret deletes from its target Secret on its first write. */
export function describeReplacedSecret(snapshot: Snapshot): readonly RuleFinding[] {
  const { object, replacedSecret } = snapshot;
  if (replacedSecret === undefined || !("live" in replacedSecret)) return [];
  const secret = getUpToDateLiveObject(replacedSecret);
  if (secret === undefined || !takesOverSecret(object.value, secret)) return [];
  const { keys: writtenKeys, isComplete } = listWrittenKeys(object.value);
  const listOwners = (key: string) =>
    replacedSecret.live.managedFields.filter(({ fields }) => has(fields, fieldPath("data", key)));
  const isOwnKey = (key: string): boolean =>
    writtenKeys.includes(key) ||
    listOwners(key).some(({ manager }) => manager === externalSecretManagerPrefix + object.name);
  const keys = listKeys(secret).filter((key) => !isOwnKey(key) && !isEmptySecretValue(valueAt(secret, "data", key)));
  if (keys.length === 0) return [];

  const owners = keys.map(listOwners);
  // Pass `unknownApplier` to name the Secret's writers. Otherwise a writer that also applies the ExternalSecret would
  // be called "this file", although this file did not write the Secret.
  const writers = formatOwnerNames({ names: snapshot.names, applier: unknownApplier }, [...new Set(owners.flat())]);
  const losesData =
    owners.some(({ length }) => length === 0) || listFilledSecretKeys(secret).some(({ key }) => keys.includes(key));
  const pronoun = pluralize(keys.length, "it", "them");
  const detail = [
    `delete ${formatList(keys)} from Secret ${stringAt(secret, "metadata", "name")}${writers && `, which ${writers} wrote`}`,
    `: with creationPolicy ${getCreationPolicy(object.value)}, External Secrets keeps only its own keys`,
    isComplete ? "" : `, and may not fetch ${pronoun}`,
  ].join("");
  // External Secrets rejects `deletionPolicy: Delete` together with `creationPolicy: Merge`.
  const companionEdit =
    stringAt(object.value, "spec", "target", "deletionPolicy") === "Delete" ? " with deletionPolicy: Retain" : "";
  const hasTargetName = Boolean(stringAt(object.value, "spec", "target", "name"));
  return [
    {
      path: hasTargetName ? fieldPath("spec", "target", "name") : fieldPath("metadata", "name"),
      ...chooseVerdict(losesData, isComplete),
      lostObjects: [readObjectKey(secret)],
      detail,
      advice: `To keep ${pronoun}, set target.creationPolicy: Merge${companionEdit}, which never creates the Secret, or choose another target.name`,
    },
  ];
}

const unknownApplier: Snapshot["applier"] = { decided: false, ask: false, candidates: [], evidence: "" };

function chooseVerdict(losesData: boolean, isCertain: boolean): Pick<RuleFinding, "verdict" | "dataLoss"> {
  if (isCertain) return { verdict: losesData ? "losesData" : "changes" };
  return losesData ? { verdict: "mayLoseData", dataLoss: true } : { verdict: "possiblyChanges" };
}

/** Reports the keys of a Secret's manifest that an ExternalSecret, which also writes it, deletes after each apply. */
export function describeDiscardedSecretKeys(snapshot: Snapshot): RuleFinding | undefined {
  const { object, live, writingExternalSecret } = snapshot;
  const secret = object.kind === "Secret" ? getUpToDateLiveObject(live) : undefined;
  if (secret === undefined) return undefined;
  const entries = "live" in live ? live.live.managedFields : [];
  const owner = findOwningExternalSecret(secret);
  const name = owner ?? (writingExternalSecret && listWritingExternalSecrets(entries)[0]);
  if (name === undefined) return undefined;
  // A live key counts as fetched by the ExternalSecret, unless managedFields lists only other managers for it.
  const isFetched = (key: string): boolean => {
    const owners = entries.filter(({ fields }) => has(fields, fieldPath("data", key)));
    const isOthers = owners.length > 0 && !owners.some(({ manager }) => getManagerTool(manager) === "external-secrets");
    return valueAt(secret, "data", key) !== undefined && !isOthers;
  };
  const keys = listKeys(mergeStringDataIntoData(object.value)).filter((key) => !isFetched(key));
  // An ExternalSecret writes at least one key, so if it has none left, an apply has overwritten its values.
  const liveKeys = listKeys(secret);
  if (owner !== undefined && liveKeys.length > 0 && liveKeys.every((key) => keys.includes(key)))
    return {
      path: fieldPath("kind"),
      verdict: "reverted",
      detail: `ExternalSecret ${name} owns this Secret, and replaces ${formatList(liveKeys)} at its next refresh`,
      advice:
        "Once it has refreshed, remove the Secret's keys from your files. Before that, the apply would delete them",
    };
  const statement =
    owner === undefined
      ? describeClearingWithoutOwning(snapshot, secret, name, keys)
      : describeClearingByOwner(secret, name, keys);
  if (statement === undefined) return undefined;
  return {
    path: fieldPath("kind"),
    ...statement,
    advice: `Move ${pluralize(keys.length, "that key", "these keys")} to another Secret, or set target.creationPolicy: Merge in ExternalSecret ${name}`,
  };
}

type Statement = Pick<RuleFinding, "verdict" | "detail">;

function describeClearingByOwner(secret: Value, name: string, keys: readonly string[]): Statement | undefined {
  // If all these keys are still in the live Secret, the ExternalSecret is evidently not deleting foreign keys at the
  // moment.
  if (keys.every((key) => valueAt(secret, "data", key) !== undefined)) return undefined;
  return {
    verdict: "reverted",
    detail: `ExternalSecret ${name} owns this Secret, and deletes ${formatList(keys)} again`,
  };
}

/**
 * Reports the keys that an ExternalSecret deletes from a Secret that it writes without setting an ownerReference. This
 * requires reading the ExternalSecret's `creationPolicy`: `Orphan` deletes other writers' keys at the next refresh, and
 * `Merge` keeps them. Until that refresh, the Secret looks the same under both policies.
 */
function describeClearingWithoutOwning(
  { object, writingExternalSecret: answer }: Snapshot,
  secret: Value,
  name: string,
  keys: readonly string[],
): Statement | undefined {
  if (answer === undefined || answer.state === "absent" || answer.state === "pending" || keys.length === 0)
    return undefined;
  const externalSecret = getUpToDateLiveObject(answer);
  if (externalSecret === undefined) {
    if (keys.some((key) => valueAt(secret, "data", key) !== undefined)) return undefined;
    const detail = `ExternalSecret ${name} writes this Secret, and could not be read. With creationPolicy Orphan, it deletes ${formatList(keys)} again`;
    return { verdict: "note", detail };
  }
  if (findReplacedSecretName(externalSecret) !== object.name) return undefined;
  if (stringAt(externalSecret, "spec", "refreshPolicy") === "CreatedOnce") return undefined;
  const policy = getCreationPolicy(externalSecret);
  return {
    verdict: "reverted",
    detail: `ExternalSecret ${name} writes this Secret with creationPolicy ${policy}, and deletes ${formatList(keys)} at its next refresh`,
  };
}

function listKeys(secret: Value): readonly string[] {
  const data = valueAt(secret, "data");
  return isMap(data) ? [...data.keys()] : [];
}
