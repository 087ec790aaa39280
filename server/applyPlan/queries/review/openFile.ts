/**
 * "Remove Fields I Don't Own" for an open file: finds the plain file, overlay or release that is meant, and plans the
 * removal for it.
 */

import { basename } from "node:path";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { UnitChoice } from "../../../../shared/protocol/review.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { listObjectsOfFile } from "../../analysis/fileObjects.ts";
import { findUnitProblem } from "../../builds/fileUnits.ts";
import { noEdits } from "../../edits/judge/approve.ts";
import { fetchPendingLiveObjects } from "../../edits/liveReads.ts";
import type { FixScope } from "../../edits/scope.ts";
import { listScopeObjects } from "../../edits/scopePlan.ts";
import type { LocatedObject, OpenFile } from "../../openFiles/openFile.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { RemoveUnownedFieldsOptions, UnitRemoval, UnownedFieldRemoval } from "../../types/review.ts";
import { joinCommandsToRunFirst } from "../commandFixes.ts";
import { noObjectHereMessage, type QueryContext } from "../context.ts";
import { getUnitId, listScopes, withWholeApply, withWholeUnit } from "../fileScopes.ts";
import { findFieldDispute } from "../resolutions/fieldDispute.ts";
import { listFindingsInSameCluster } from "../shownFindings.ts";
import { selectDisputes } from "./disputeChoices.ts";
import { type LineRemovalOptions, planLineRemovals, unparsedMessage } from "./lineRemovals.ts";
import { checkSiblings } from "./siblings.ts";
import { listLineRemovals, planUnitRemoval, removeFields } from "./unitRemoval.ts";

export function getUnownedFields(
  context: QueryContext,
  uri: string,
  options: RemoveUnownedFieldsOptions,
): Promise<UnownedFieldRemoval | undefined> {
  const plan = options.skipsRendering ? planRemovalInOpenFile : planRemovalInUnit;
  // Do not treat typing as finished if the request has an offset: editors send requests for the object at the cursor
  // while the user is still typing.
  return context.withFile(uri, undefined, (file) => plan(context, file, options), options.offset === undefined);
}

/** Plans the removal of only the fields that this file sets, without resolutions or a verdict. */
export async function planRemovalInOpenFile(
  context: QueryContext,
  file: OpenFile,
  options: RemoveUnownedFieldsOptions,
): Promise<UnownedFieldRemoval> {
  const { offset } = options;
  const build = offset === undefined ? context.builds.getBuild(file) : context.findBuildAt(file, offset);
  if (offset === undefined) await fetchPendingLiveObjects(context, build?.file ?? file);
  const scope = { context, file, build };
  const { text, uri, version } = file;
  let objects: readonly LocatedObject[] | undefined;
  if (offset !== undefined) {
    const object = context.findObjectPositionAt(file, offset)?.object;
    objects = object === undefined ? [] : [object];
  }
  const lineRemoval = planLineRemovals(scope, { ...options, objects, includesTemplateLines: true });
  return toOpenFileRemoval(
    scope,
    version,
    await removeFields(scope, [{ ...lineRemoval, path: getPlanFileName(file), uri, text }], options),
  );
}

async function planRemovalInUnit(
  context: QueryContext,
  file: OpenFile,
  options: RemoveUnownedFieldsOptions,
): Promise<UnownedFieldRemoval> {
  const { offset } = options;
  const { version } = file;
  const scopes = selectScopes(context, file, options);
  const choices = scopes.length > 1 ? await listChoices(scopes) : [];
  const scope = scopes.find((candidate) => getUnitId(candidate) === choices[0]?.unit) ?? scopes[0];
  const refuse = (problem: string): UnownedFieldRemoval =>
    toOpenFileRemoval({ context, file, build: undefined }, version, { ...emptyRemoval, problems: [problem] });
  if (choices.length > 1) return { ...refuse(`Choose ${formatList(choices.map(({ name }) => name))}`), choices };
  if (scope === undefined) return refuse(findUnitProblem(context.builds.listUnits(file)) ?? noObjectHereMessage);
  if (scope.build && context.builds.isStaleBuildKeptWhileTyping(scope.build.file)) return refuse(unparsedMessage);
  const objectAtCursor = offset === undefined ? undefined : context.findObjectPositionAt(file, offset)?.object;
  const withScope = options.review === undefined ? withWholeUnit : withWholeApply;
  return withScope(scope, async (whole) => {
    const isAtCursor = (object: LocatedObject): boolean =>
      whole.build === undefined
        ? object.yamlDocument === objectAtCursor?.yamlDocument && object.objectIndex === objectAtCursor.objectIndex
        : object.summary.id === objectAtCursor?.summary.id;
    const objects =
      offset === undefined ? undefined : listObjectsOfFile(context.analysis, whole.file).filter(isAtCursor);
    if (options.review !== undefined && whole.build === undefined)
      return planReviewInFolder(whole, version, { ...options, objects });
    const removal = await planUnitRemoval(whole, { ...options, objects });
    return { ...toOpenFileRemoval({ context, file, build: whole.build }, version, removal), unit: getUnitId(scope) };
  });
}

/**
 * Plans the review of a plain manifest, taking the other manifests in its folder into account. If one of those fails to
 * apply or was not checked, the verdict names the files that it covers.
 */
async function planReviewInFolder(
  scope: FixScope,
  version: number,
  options: LineRemovalOptions,
): Promise<UnownedFieldRemoval> {
  const { context } = scope;
  const { failing, hasUnchecked } = await checkSiblings(scope);
  const areIncluded = options.review?.includesSiblings === true;
  const siblings = areIncluded ? failing : [];
  for (const { file } of siblings) await fetchPendingLiveObjects(context, file);
  const getName = ({ file }: FixScope): string => basename(getPlanFileName(file));
  const name = failing.length > 0 || hasUnchecked ? formatList([scope, ...siblings].map(getName)) : undefined;
  const removal = toOpenFileRemoval(scope, version, await planUnitRemoval(scope, options, { siblings, name }));
  if (failing.length === 0) return removal;
  const openUris = siblings.flatMap(({ file }) => (context.sources.openFiles.get(file.uri) === file ? file.uri : []));
  return {
    ...removal,
    sourceUris: [...removal.sourceUris, ...openUris],
    siblings: { names: failing.map(getName), areIncluded },
  };
}

const emptyRemoval: UnitRemoval = {
  isExportedLiveObject: false,
  problems: [],
  unknownAppliers: [],
  fields: [],
  disputes: [],
  files: noEdits,
};

function selectScopes(
  context: QueryContext,
  file: OpenFile,
  { offset, unit, review }: RemoveUnownedFieldsOptions,
): readonly FixScope[] {
  if (offset !== undefined) return [{ context, file, build: context.findBuildAt(file, offset) }];
  const scopes = listScopes(context, file);
  if (unit !== undefined) return scopes.filter((scope) => getUnitId(scope) === unit);
  const focused = review?.focus && findFieldDispute(context, file, review.focus);
  return focused === undefined ? scopes : [{ context, file, build: focused.target.object.scope.build }];
}

/** Lists the units that have something to fix. No edit is searched for yet. */
async function listChoices(scopes: readonly FixScope[]): Promise<readonly UnitChoice[]> {
  const listFieldNames = async (whole: FixScope): Promise<readonly string[]> => {
    const fields = listLineRemovals(whole, {}).flatMap((removal) =>
      removal.fields.filter(({ state }) => state !== "locked"),
    );
    const disputes = selectDisputes(listScopeObjects(whole), {});
    return [
      ...new Set([
        ...fields.map(({ name }) => name),
        ...disputes.map(({ finding }) => formatShortFieldPath(finding.path)),
      ]),
    ];
  };
  const fieldNames = await Promise.all(scopes.map((scope) => withWholeUnit(scope, listFieldNames)));
  return scopes.flatMap((scope, index) => {
    const names = fieldNames[index] ?? [];
    const name = scope.build?.name ?? "This file";
    return names.length === 0 ? [] : { unit: getUnitId(scope), name, description: formatList(names) };
  });
}

/** `version` is the one that the scope's file had when planning began. */
function toOpenFileRemoval(scope: FixScope, version: number, removal: UnitRemoval): UnownedFieldRemoval {
  const { context, file, build } = scope;
  const commandLines = removal.fields.flatMap(({ state, command }) =>
    state === "ticked" && command !== undefined ? [command.line] : [],
  );
  return {
    ...removal,
    ...(commandLines.length > 0 && {
      copies: joinCommandsToRunFirst(commandLines, listFindingsInSameCluster(context, file)),
    }),
    unit: getUnitId(scope),
    unitName: build?.name,
    secrets: context.analysis.getSecrets(build?.file ?? file),
    isHelmRelease: build?.release !== undefined,
    sourceUris: [
      file.uri,
      ...[...(build?.rendering.files.keys() ?? [])].flatMap((source) => build?.findOpenFileUri(source) ?? []),
    ],
    version,
  };
}
