/**
 * The quick fix that turns an exported live object into a manifest. It covers the whole file, since one object that
 * keeps its server-set fields fails the next apply.
 */
import { isDeepStrictEqual } from "node:util";
import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { exportFixName, removeServerSetFields } from "../../checks/fixes/public.ts";
import { maxTitleLength } from "../../checks/resolutions/public.ts";
import { listFixEdits } from "../analysis/fileFixes.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, FileFix, ObjectFinding } from "../types/findings.ts";
import type { UnownedFieldRemoval } from "../types/review.ts";
import type { QueryContext } from "./context.ts";
import { planRemovalInOpenFile } from "./review/openFile.ts";

/**
 * The longest export that gets this quick fix, which editors request whenever the cursor moves. A longer one has only
 * the command that opens a diff.
 */
export const maxExportLength = 300_000;

/**
 * Prepends the quick fix that turns an export into a manifest to the `fixes` of a range. It is added only if it
 * resolves one of the `findings` in the range and does more than the existing fixes.
 */
export async function addExportFix(
  context: QueryContext,
  file: OpenFile,
  range: Range,
  findings: readonly ObjectFinding<FileFinding>[],
  fixes: readonly FileFix[],
): Promise<readonly FileFix[]> {
  const isInRange = (finding: ObjectFinding<FileFinding>): boolean => rangesTouch(finding.range, range);
  if (file.text.length > maxExportLength || !findings.some(isInRange)) return fixes;
  // Require a server-set field directly under `metadata`. A timestamp in a pod template comes from a generator instead.
  if (!findings.some(({ code, path }) => removeServerSetFields.findingCodes.includes(code) && path.length === 2))
    return fixes;
  const removal = await planRemovalInOpenFile(context, file, {});
  const { isExportedLiveObject, files, copies, version } = removal;
  const removedFields = removal.fields.filter(({ state }) => state === "ticked");
  const resolvedFindings = findings.filter((finding) =>
    removedFields.some((field) => rangesTouch(field.range, finding.range)),
  );
  if (!isExportedLiveObject || version !== file.version || !resolvedFindings.some(isInRange)) return fixes;
  const objectFix = fixes.find(({ id }) => id === removeServerSetFields.id);
  if (
    copies === undefined &&
    !removal.keptAssignments?.length &&
    objectFix !== undefined &&
    isDeepStrictEqual(listFixEdits(objectFix), listFixEdits(removal))
  )
    return fixes;
  const fix: FileFix = {
    id: "export-to-manifest",
    title: composeTitle(removal),
    link: exportFixName,
    preferred:
      copies === undefined && removedFields.every(({ lack, name }) => lack === undefined || name === "replicas"),
    findings: resolvedFindings,
    files,
    ...(copies !== undefined && { copies }),
    version,
  };
  return [fix, ...fixes.map((otherFix) => ({ ...otherFix, preferred: false }))];
}

function composeTitle(removal: UnownedFieldRemoval): string {
  const { fields, problems, unknownAppliers, copies, keptAssignments = [] } = removal;
  if (copies !== undefined) return `${exportFixName} and copy the command to run first`;
  const removedFields = fields.filter(({ state }) => state === "ticked");
  const keptNames = [...new Set(keptAssignments.flatMap(({ names }) => names))];
  if (keptNames.length > 0) return `${exportFixName} (keeps ${formatList(keptNames, 2)})`;
  if (removedFields.every(({ cause }) => cause === "serverSet") && problems.length > 0)
    return `Remove what only the server sets from ${formatCount(new Set(removedFields.map(({ object }) => object)).size, "object")}`;
  const title = exportFixName;
  if (problems.length > 0) return `${title} (some owners not known)`;
  const names = [...new Set(removedFields.flatMap(({ lack, name }) => (lack === undefined ? [] : name)))];
  if (names.length === 0) return unknownAppliers.length === 0 ? title : `${title} (keeps every manager's fields)`;
  const fullTitle = `${title} (leaves out ${names.join(", ")})`;
  return fullTitle.length <= maxTitleLength ? fullTitle : `${title} (leaves out others' fields)`;
}
