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
    const edits = preferredOnly ? [] : findManualEdits(snapshot);
    const edit = edits.find((candidate) => equalPaths(candidate.path, path));
    // A Secret's live values are masked.
    if (edit === undefined || object.kind === "Secret") return [];
    const sameOutcome = edits.filter(({ sent, isDeleted }) => sent === undefined && isDeleted === edit.isDeleted);
    const group =
      edit.sent === undefined ? (groupByAncestor(snapshot, sameOutcome).find((members) => members.includes(edit)) ?? [edit]) : [edit];
    const writes = group.map((member) => ({ path: member.path, value: member.live }));
    const textEdits = writeValues(object, writes, kind.type);
    if (textEdits === undefined) return [];
    if (edit.sent === undefined) return { title: composeAdditionTitle(group, path), link: "Add to file", edits: textEdits };
    return { title: composeLiveValueTitle(path, edit.live, edit.sent), link: composeLiveValueLink(edit.live, edit.sent), edits: textEdits };
  },
};
