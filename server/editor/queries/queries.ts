/**
 * The editor's queries about open files, with the work done in one module per feature. Each answer is about the newest
 * text.
 */

import { fileURLToPath } from "node:url";
import { parsePathRules } from "../../../shared/manifest/pathRules.ts";
import type { BeforeAfterPreview } from "../../../shared/messages.ts";
import { findHelmReleaseOfObject } from "../../applyPlan/liveState/public.ts";
import {
  buildLiveObjectDocument,
  compareField,
  createFailedDryRunReport,
  findFixAll,
  getUnownedFields,
  listQuickFixes,
  noObjectHereMessage,
  previewMigration,
  type QueryContext,
  tryField,
} from "../../applyPlan/queries/public.ts";
import type { ObjectQueries } from "../../applyPlan/types/public.ts";
import type { EditorQueries } from "../session/model.ts";
import { findConflictDiff, listLiveValues } from "./conflictDiffs.ts";
import { listDiagnostics } from "./diagnostics.ts";
import { findHover } from "./hover.ts";
import { listLenses } from "./lenses.ts";
import { listLineOwners } from "./owners.ts";
import { buildStatusMenu } from "./statusMenu.ts";
import { findSyntaxError, isHalfTyped } from "./syntaxError.ts";
import { describeFileStatus } from "./unitStatus.ts";

export function createEditorQueries(context: QueryContext): Omit<EditorQueries, keyof ObjectQueries> {
  const { withFile, withObjectAt, analysis, verifications } = context;
  const { openFiles, clusters, releases, targets } = context.sources;
  const noObject = { problem: noObjectHereMessage };
  return {
    getStatus: (uri) => withFile(uri, undefined, (file) => describeFileStatus(context, file)),
    menuAt: (uri, offset, findShown) =>
      withFile(uri, undefined, (file) => buildStatusMenu(context, file, offset, findShown)),
    getLenses: (uri) => withFile(uri, [], (file) => listLenses(context, file)),
    ownersIn: (uri, range) => withFile(uri, [], (file) => listLineOwners(context, file, range)),
    fixesAt: (uri, range, onRefusal) => withFile(uri, [], (file) => listQuickFixes(context, file, range, onRefusal)),
    // On save or "Fix all", typing counts as finished, so the word last typed is checked too.
    getFixAll: (uri, isExplicit, onRefusal) =>
      withFile(uri, undefined, (file) => findFixAll(context, file, isExplicit, onRefusal), true),
    getUnownedFields: (uri, removalOptions) => getUnownedFields(context, uri, removalOptions),
    tryField: (uri, field, isOptional) =>
      withFile(uri, undefined, (file) => tryField(context, file, field, isOptional)),
    compareField: (uri, field) => withFile(uri, undefined, (file) => compareField(context, file, field)),
    getConflictDiff: (uri, finding) => withFile(uri, undefined, (file) => findConflictDiff(context, file, finding)),
    listLiveValues: (uri, findings) => withFile(uri, [], (file) => listLiveValues(context, file, findings)),
    hoverAt: (uri, offset, findShown) => findHover(context, uri, offset, findShown),
    getDiagnostics: (uri) => listDiagnostics(context, uri),
    getSyntaxError: (uri) => withFile(uri, undefined, (file) => findSyntaxError(context, file)),
    isHalfTyped(uri) {
      const file = openFiles.get(uri);
      return file !== undefined && isHalfTyped(context, file);
    },
    async getRulesProblems(uri) {
      const file = openFiles.get(uri);
      return file?.role.kind === "rules" ? parsePathRules(file.text).problems : [];
    },
    objectKeyAt: (uri, offset) => withObjectAt(uri, offset, undefined, ({ summary }) => summary.key),
    getLiveObject: (uri, offsetOrId, manager) =>
      withFile(uri, { problem: "Open a manifest first: its live object is the one to show" }, (file) =>
        buildLiveObjectDocument(context, file, offsetOrId, manager),
      ),
    migrationAt: (uri, offset) =>
      withObjectAt<BeforeAfterPreview>(uri, offset, noObject, (object) => previewMigration(context, object)),
    readReleaseAt: (uri, offset) =>
      withObjectAt<string | undefined>(uri, offset, noObjectHereMessage, (object) => {
        const snapshot = analysis.getSnapshot(object);
        const release = snapshot && findHelmReleaseOfObject(snapshot);
        return release === undefined
          ? "Helm doesn't apply this object"
          : releases.readReleaseSecret(object.file.target, release);
      }),
    verifyPlanAt: (uri, offset) => withObjectAt(uri, offset, noObject, verifications.propose),
    verifyAt: (uri, offset, confirmedDryRun) =>
      withObjectAt(uri, offset, createFailedDryRunReport(noObjectHereMessage), (object) =>
        verifications.run(object, confirmedDryRun),
      ),
    async getTarget(uri) {
      const target =
        openFiles.get(uri)?.target ??
        targets.resolve(uri.startsWith("file:") ? fileURLToPath(uri) : undefined, undefined);
      return clusters.resolveTarget(target);
    },
  };
}
