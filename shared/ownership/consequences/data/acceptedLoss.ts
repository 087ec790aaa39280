/**
 * A loss of data that the user has accepted. Invariant: its finding is never dropped. It becomes a hint that says what
 * accepted it, so that it fails nothing and every report can still name it.
 */

import type { Finding, FindingStatement, LossAcceptor, ObjectName } from "../../model/finding.ts";
import type { RuleSuppression } from "../../model/snapshot.ts";
import { formatObjectKey } from "../../wording/words.ts";

/** The code under which an object's deletion is accepted, whichever rule reports it. */
const deletionCode = "removes-object";

export function reportsLoss({ verdict }: Pick<FindingStatement, "verdict">): boolean {
  return verdict === "losesData" || verdict === "mayLoseData";
}

export function isAcceptedLoss({ severity, acceptedLosses }: Pick<Finding, "severity" | "acceptedLosses">): boolean {
  return severity === "hint" && acceptedLosses !== undefined;
}

type LossFinding = FindingStatement & Pick<Finding, "code" | "severity">;

/** Returns the code of the entry that accepts a finding's loss. Several rules may report the same deletion. */
export function getAcceptingCode({ code, lostObjects }: Pick<Finding, "code" | "lostObjects">): string {
  return lostObjects?.length ? deletionCode : code;
}

/** Whether an entry's `object` is this one. Without a namespace, it stands for that name in every namespace. */
export function namesObject({ object: named }: RuleSuppression, object: ObjectName | undefined): boolean {
  if (named === undefined || object === undefined) return false;
  const spelledOut = named.name.replace(/^PVC /, "PersistentVolumeClaim ");
  return [object, { ...object, namespace: undefined }].some((key) => formatObjectKey(key) === spelledOut);
}

/** Finds the entry that accepts a finding's loss, among those that name the lost object. */
export function findAcceptingIgnore(
  namingIgnores: readonly RuleSuppression[],
  finding: Pick<Finding, "code" | "lostObjects" | "fields">,
  pathText: string,
): LossAcceptor | undefined {
  const codes = [finding.code, getAcceptingCode(finding)];
  // The path of a finding about several fields is that of its first, whose entry must not accept the others.
  const isOneField = (finding.fields?.length ?? 1) === 1;
  const named = namingIgnores.find(
    ({ code, field }) => codes.includes(code) && (field === undefined || (isOneField && field === pathText)),
  )?.object;
  return named && { kind: "ignores", file: named.file, line: named.line };
}

/**
 * Accepts those of a finding's losses for which `findAcceptor` has an answer. `ownObject` is what the finding loses
 * unless it lists `lostObjects`. The caller composes the message again.
 */
export function acceptLosses<F extends LossFinding>(
  finding: F,
  ownObject: ObjectName | undefined,
  findAcceptor: (object: ObjectName | undefined) => LossAcceptor | undefined,
): F {
  const objects = finding.lostObjects?.length ? finding.lostObjects : [ownObject];
  const accepted = objects.flatMap((object) => {
    const by = findAcceptor(object);
    return by === undefined ? [] : { object, by };
  });
  if (accepted.length === 0) return finding;
  const acceptedLosses = [...(finding.acceptedLosses ?? []), ...accepted];
  const lostObjects = finding.lostObjects?.filter((lost) => !accepted.some(({ object }) => object === lost)) ?? [];
  if (lostObjects.length > 0) return { ...finding, acceptedLosses, lostObjects };
  const acceptors = new Set(acceptedLosses.map(({ by }) => describeAcceptor(by)));
  const notes = [...(finding.notes ?? []), `Accepted by ${[...acceptors].join(", ")}`];
  const verdict = finding.verdict === "losesData" ? "changes" : "possiblyChanges";
  return { ...finding, acceptedLosses, severity: "hint", verdict, advice: undefined, command: undefined, notes };
}

export function describeAcceptor(by: LossAcceptor, getFileName = (_: string) => ".field-ownership.yaml"): string {
  if (by.kind === "ignores") return `${getFileName(by.file)}:${by.line}`;
  return {
    comment: "a field-ownership-ignore comment",
    severities: "the setting severities",
    dataKinds: "the setting dataKinds",
    outOfScope: "--out-of-scope or the setting outOfScope",
  }[by.kind];
}
