import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { findNotationDifferences } from "../../../shared/ownership/compareValues.ts";
import { mergeWithLiveValue } from "../../../shared/ownership/mergeBase.ts";
import { findContestedField } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { compareCollections } from "../../../shared/ownership/text/changeText.ts";
import { formatCount, formatList } from "../../../shared/ownership/words.ts";
import { getForceOption } from "../rules/advice/tool.ts";
import type { FixProvider } from "./fix.ts";
import { rewriteValue } from "./rewriteValue.ts";
import { maxTitleLength } from "./titles.ts";
import { isSpecificToLiveObject } from "./useLiveValue.ts";

/**
 * Merges other managers' changes of an atomic list or map into the file, and keeps the user's. The result differs from the live value, so an
 * apply that checks ownership must be forced once. If the merge equals the live value, "Use the live value" is that fix.
 */
export const mergeItems: FixProvider = {
  id: "merge-items",
  findingCodes: ["apply-conflict", "replaces-list", "takes-over"],
  propose({ snapshot, code, path, wantsPreferredOnly }) {
    const contestedField = wantsPreferredOnly || snapshot.object.hasMaskedValues ? undefined : findContestedField(snapshot, path);
    const { live, sent } = contestedField?.conflict ?? {};
    if (live === undefined || sent === undefined || isSpecificToLiveObject(snapshot, code, path, live)) return [];
    const merged = mergeWithLiveValue(snapshot, { path, live, sent });
    // A merge that only spells out the server's defaults takes nothing from anyone.
    if (merged === undefined || equalValues(merged, live) || findNotationDifferences(snapshot, path, merged, sent) !== undefined) return [];
    const edits = rewriteValue(snapshot, path, sent, merged);
    if (edits === undefined) return [];
    const needsForce = contestedField?.taken === false;
    const { lacks = [], addedNames = [], noun = "item" } = compareCollections(merged, sent) ?? {};
    const changes =
      addedNames.length > 0
        ? []
        : [formatList(lacks), formatCount(lacks.length, noun)].flatMap((names) =>
            lacks.length === 0 ? [] : [`Merge: add ${names} to the file`, `Merge: add ${names}`],
          );
    const remarks = needsForce ? [describeForceStep(snapshot)] : [];
    const addRemarks = (text: string): string => [text, ...remarks.map((remark) => `(${remark})`)].join(" ");
    const titles = [...changes, "Merge the live changes into the file"].map(addRemarks);
    const title = titles.find(({ length }) => length <= maxTitleLength) ?? addRemarks("Merge the live changes");
    return { title, shortTitle: addRemarks("Merge"), remarks, link: title, edits, needsForce };
  },
};

/** A longer option does not fit into a title, and has a fix of its own that copies it. */
const maxForceOptionLength = 20;

function describeForceStep(snapshot: Snapshot): string {
  const option = getForceOption(snapshot);
  return `then ${option !== undefined && option.length <= maxForceOptionLength ? option : "force"} once`;
}
