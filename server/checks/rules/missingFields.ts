/** Turns live fields that the manifest lacks, anywhere in the object, into one finding. */

import { equalPaths, type FieldPath, fieldPath, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { restartAnnotationPath } from "../../../shared/ownership/owners/deployers.ts";
import { findRowsOf } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { listFieldsHelm3MayRemove } from "../../../shared/ownership/prediction/unreadRelease.ts";
import {
  formatFieldPaths,
  groupByExistingAncestor,
  type NonEmptyArray,
} from "../../../shared/ownership/wording/groupByAncestor.ts";
import { findExistingPathPrefix } from "../../../shared/typed/atPath.ts";
import { findDiagnosticRange, getRuleConfig, isIgnoredAtItem } from "./locateFinding.ts";
import type { RowFinding, RuleFinding } from "./rule.ts";
import { hasIgnoreEntry, isFindingSuppressed } from "./suppression.ts";

interface MissingField {
  readonly path: FieldPath;
}

const maxRelatedPlaces = 10;

/**
 * Places the finding where the first field is missing. The places of the other missing fields become its related
 * locations.
 */
export function locateMissingFields(
  snapshot: Snapshot,
  fields: NonEmptyArray<MissingField>,
): Pick<RowFinding, "path" | "fields" | "related" | "rows"> {
  const [, ...otherPlaces] = groupByExistingAncestor(snapshot, fields);
  return {
    path: fields[0].path,
    rows: findRowsOf(snapshot, fields),
    fields: fields.map(({ path }) => path),
    related: otherPlaces.slice(0, maxRelatedPlaces).map((group) => ({
      path: findExistingPathPrefix(snapshot.object.value, group[0].path, snapshot.kind.type),
      message: `the file lacks ${formatFieldPaths(group)}`,
    })),
  };
}

/** Places the finding for fields that are missing at one place of the file. */
export function locateFieldGroup(
  snapshot: Snapshot,
  group: NonEmptyArray<MissingField>,
): Pick<RowFinding, "path" | "fields" | "rows"> {
  const fields = group.map(({ path }) => path);
  return { path: group[0].path, ...(fields.length > 1 && { fields }), rows: findRowsOf(snapshot, group) };
}

/**
 * Words the finding that the apply does not delete these live fields. It says "may" if that depends on a Helm release
 * that was not read. `subject` names the fields and their origin.
 */
export function describeStaying(
  snapshot: Snapshot,
  fields: readonly MissingField[],
  subject: string,
  reason = "",
): Pick<RuleFinding, "verdict" | "detail"> {
  const mayBeRemoved = listFieldsHelm3MayRemove(snapshot, true).some((path) =>
    fields.some((field) => pathsOverlap(field.path, path)),
  );
  return mayBeRemoved
    ? {
        verdict: "possiblyChanges",
        detail: `keep ${subject}: Helm deletes only what its last release had, which was not read`,
      }
    : { verdict: "keeps", detail: `delete ${subject}${reason}` };
}

/**
 * Drops the missing fields for which the user has suppressed the rule. Each place in the file is tested separately, so
 * that one ignore comment does not hide the fields that are missing elsewhere.
 */
export function selectUnsuppressed<T extends MissingField>(
  snapshot: Snapshot,
  code: string,
  fields: readonly T[],
): readonly T[] {
  const config = getRuleConfig(snapshot);
  // Version 0.5.0 reported an undone restart at `kind`, so the user's exception may be there.
  const isIgnoredAtKind = ({ path }: T): boolean =>
    equalPaths(path, restartAnnotationPath) &&
    isFindingSuppressed(config, code, ".kind", findDiagnosticRange(snapshot, { path: fieldPath("kind") }).range);
  return groupByExistingAncestor(
    snapshot,
    fields.filter((field) => !isIgnoredAtKind(field)),
  ).flatMap((group) => {
    const { range } = findDiagnosticRange(snapshot, group[0]);
    const existingLength = findExistingPathPrefix(snapshot.object.value, group[0].path, snapshot.kind.type).length;
    // An ignore entry in the project config may name the missing field itself, or a missing map or list that contains
    // the field.
    const pathTexts = group.flatMap(({ path }) =>
      path.slice(existingLength).map((_, i) => printPath(path.slice(0, existingLength + i + 1))),
    );
    const isIgnored = pathTexts.some((pathText) => hasIgnoreEntry(config, code, pathText));
    return isIgnored ||
      isIgnoredAtItem(snapshot, code, group[0].path) ||
      isFindingSuppressed(config, code, printPath(group[0].path), range)
      ? []
      : group;
  });
}
