import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import { groupByAncestor } from "../../shared/ownership/groupByAncestor.ts";
import { findManualEdits } from "../../shared/ownership/manualEdits.ts";
import type { Fix } from "./fix.ts";
import { composeAdditionTitle } from "./keepField.ts";
import { composeLiveValueLink, composeLiveValueTitle } from "./useLiveValue.ts";

/** Copies a manual edit from the live object into the manifest, so that the next apply keeps it. Never offered for Secrets. */
export const keepHandEdit: Fix = {
  id: "keep-hand-edit",
  codes: ["edited-by-hand"],
  offer({ snapshot, path, preferredOnly }) {
    const { object, kind } = snapshot;
    const manualEdits = preferredOnly ? [] : findManualEdits(snapshot);
    const manualEdit = manualEdits.find((candidate) => equalPaths(candidate.path, path));
    // A Secret's live values are masked.
    if (manualEdit === undefined || object.kind === "Secret") return [];
    const similarAdditions = manualEdits.filter(({ sent, isDeleted }) => sent === undefined && isDeleted === manualEdit.isDeleted);
    const editGroup =
      manualEdit.sent === undefined
        ? (groupByAncestor(snapshot, similarAdditions).find((members) => members.includes(manualEdit)) ?? [manualEdit])
        : [manualEdit];
    const writes = editGroup.map((member) => ({ path: member.path, value: member.live }));
    const textEdits = writeValues(object, writes, kind.type);
    if (textEdits === undefined) return [];
    if (manualEdit.sent === undefined) return { title: composeAdditionTitle(editGroup, path), link: "Add to file", edits: textEdits };
    return {
      title: composeLiveValueTitle(path, manualEdit.live, manualEdit.sent),
      link: composeLiveValueLink(manualEdit.live, manualEdit.sent),
      edits: textEdits,
    };
  },
};
