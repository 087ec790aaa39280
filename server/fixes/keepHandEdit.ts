import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { buildValueWriteEdits } from "../../shared/manifest/writeValues.ts";
import { findManualEdits } from "../../shared/ownership/fields/manualEdits.ts";
import { groupByExistingAncestor } from "../../shared/ownership/text/groupByAncestor.ts";
import type { Fix } from "./fix.ts";
import { composeAddFieldsTitle } from "./keepField.ts";
import { composeLiveValueTitle, useLiveValueName } from "./useLiveValue.ts";

/** Copies a manual edit from the live object into the manifest, so that the next apply keeps it. Never offered for Secrets. */
export const keepHandEdit: Fix = {
  id: "keep-hand-edit",
  findingCodes: ["edited-by-hand"],
  propose({ snapshot, path, wantsPreferredOnly }) {
    const { object, kind } = snapshot;
    const manualEdits = wantsPreferredOnly ? [] : findManualEdits(snapshot);
    const manualEdit = manualEdits.find((candidate) => equalPaths(candidate.path, path));
    // A Secret's live values are masked.
    if (manualEdit === undefined || object.kind === "Secret") return [];
    const similarAdditions = manualEdits.filter(
      ({ sent, isDeletedByNextApply }) => sent === undefined && isDeletedByNextApply === manualEdit.isDeletedByNextApply,
    );
    const editGroup =
      manualEdit.sent === undefined
        ? (groupByExistingAncestor(snapshot, similarAdditions).find((members) => members.includes(manualEdit)) ?? [manualEdit])
        : [manualEdit];
    const writes = editGroup.map((member) => ({ path: member.path, value: member.live }));
    const textEdits = buildValueWriteEdits(object, writes, kind.type);
    if (textEdits === undefined) return [];
    if (manualEdit.sent === undefined) return { title: composeAddFieldsTitle(editGroup, path), link: useLiveValueName, edits: textEdits };
    return {
      title: composeLiveValueTitle(path, manualEdit.live, manualEdit.sent),
      link: useLiveValueName,
      edits: textEdits,
    };
  },
};
