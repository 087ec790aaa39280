import { equalPaths, type FieldPath, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { valueAt } from "../../../../shared/fieldpath/value.ts";
import { parseImageReference } from "../../../../shared/manifest/imageReference.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { forcesConflicts } from "../../../../shared/ownership/owners/managers.ts";
import { isEntryOfApplier } from "../../../../shared/ownership/owners/owners.ts";
import { isPartialManifest } from "../../../../shared/ownership/prediction/completeness.ts";
import { someKnownValue } from "../../../../shared/ownership/prediction/history/earlierVersions.ts";
import { isEditedByUser } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { findRowsOf, predictStoredResult } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";
import { composeOverwriteMessage } from "./overwriteMessages.ts";

/**
 * The apply takes a running image back: a pipeline or a person set another one in the cluster, and the file still has
 * the old one.
 *
 * If another field manager set the image, as `kubectl set image` does, this is reported unless the file's version is
 * higher, or you have just changed the image. If a pipeline set it under the file's own manager, as
 * `helm upgrade --set` does, it is reported when the file's version is lower. A rollback that you have just made in the
 * file, or that its commits show, is not reported.
 *
 * A new tag beside the old digest is reported too, since the container runtime ignores the tag of an image that has a
 * digest. Update or remove the digest.
 *
 * What to do: write the live image into the file, or apply if you mean to roll back. If a pipeline sets the image at
 * each release, let it run `kubectl ownership fix --keep-live image --write` on its checkout before the apply.
 */
export const imageRollback: Rule = {
  code: "image-rollback",
  severity: "warning",
  check(snapshot, { verdict }, report) {
    const { object, kind } = snapshot;
    if (verdict !== "changes") return;
    for (const path of listImagePaths(snapshot)) {
      const rows = findRowsOf(snapshot, [{ path }]).filter(({ isChanged }) => isChanged);
      if (rows.length === 0) continue;
      // In a custom resource, the image may be only a part of an atomic row.
      const running = valueAtPath(getUpToDateLiveObject(snapshot.live), path, kind.type);
      const applied = valueAtPath(predictStoredResult(snapshot), path, kind.type);
      if (typeof running !== "string" || typeof applied !== "string" || running === applied) continue;
      if (hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      const imageRows = rows.filter((row) => equalPaths(row.path, path));
      if (changesOnlyTag(running, applied)) {
        const detail =
          "change the image that runs: its tag is new, but its digest is the old one, and the digest decides";
        report({ path, verdict: "keeps", detail, rows: imageRows });
        continue;
      }
      const order = compareImageVersions(applied, running);
      if (order > 0 || rows.some(({ admission }) => admission?.recurs)) continue;
      const owners = imageRows.flatMap(({ holders }) => holders);
      const isSetByOthers = owners.length > 0 && !owners.some((owner) => isEntryOfApplier(snapshot, owner));
      const isRollback = isSetByOthers
        ? imageRows.some((row) => judgeRow(snapshot, row) !== "arrives") &&
          (order < 0 || !isEditedByUser(snapshot, path))
        : order < 0 && mayBeSetByPipeline(snapshot, path, running);
      if (!isRollback) continue;
      const managers = isSetByOthers ? owners : [];
      const change = { path, live: running, sent: applied, managers };
      report({
        path,
        verdict: "changes",
        ...composeOverwriteMessage(snapshot, isSetByOthers ? "undo" : "rollBack", change),
        rows: imageRows,
        managers,
      });
    }
  },
};

/**
 * Whether a pipeline may have set the running image under the applier's own manager, as `helm upgrade --set` does.
 * Never true for Flux or Argo CD, which apply only what is in Git.
 */
function mayBeSetByPipeline(snapshot: Snapshot, path: FieldPath, runningImage: string): boolean {
  const { applier, policy } = snapshot;
  const isReconciler =
    (policy !== undefined && !policy.isCommand) || (applier.decided && forcesConflicts(applier.manager, "server-side"));
  // Skip a partial manifest, whose image is usually set by an overlay, and an image that the file had earlier, since
  // the user then rolled back on purpose.
  return (
    !isReconciler && !isPartialManifest(snapshot) && !someKnownValue(snapshot, path, (image) => image === runningImage)
  );
}

function changesOnlyTag(running: string, applied: string): boolean {
  const before = parseImageReference(running);
  const after = parseImageReference(applied);
  const hasNewTag = before.tag !== undefined && after.tag !== undefined && before.tag !== after.tag;
  return hasNewTag && before.digest !== undefined && before.digest === after.digest;
}

const podSpecPaths = [["spec"], ["spec", "template", "spec"], ["spec", "jobTemplate", "spec", "template", "spec"]];

/** The images of the manifest's containers, and `spec.image`, which many custom kinds have. */
function listImagePaths({ object, kind }: Snapshot): readonly FieldPath[] {
  const containerPaths = podSpecPaths
    .flatMap((podSpec) => ["containers", "initContainers"].map((list) => [...podSpec, list]))
    .flatMap((names) => {
      const containers = valueAt(object.value, ...names);
      const children =
        containers === undefined ? [] : listValueChildren(containers, typeAtPath(kind.type, fieldPath(...names)));
      return children.map(({ element }) => [...fieldPath(...names), element]);
    });
  return [fieldPath("spec"), ...containerPaths].map((path) => [...path, field("image")]);
}

/** Compares the version numbers in the tags of one repository. Returns 0 if they are equal or cannot be compared. */
function compareImageVersions(a: string, b: string): number {
  const first = parseImage(a);
  const second = parseImage(b);
  if (first.repository !== second.repository) return 0;
  return (
    first.version.map((part, index) => part - (second.version[index] ?? part)).find((difference) => difference !== 0) ??
    0
  );
}

function parseImage(image: string): { readonly repository: string; readonly version: readonly number[] } {
  const { name, tag = "" } = parseImageReference(image);
  const [numbers = ""] = tag.replace(/^v/, "").split(/[-_]/);
  const version = numbers.split(".");
  return { repository: name, version: version.every((part) => /^\d+$/.test(part)) ? version.map(Number) : [] };
}
