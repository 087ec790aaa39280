import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import { byAncestor } from "../../shared/ownership/groupByAncestor.ts";
import { handEditsOf } from "../../shared/ownership/handEdits.ts";
import type { Fix } from "./fix.ts";
import { additionTitle } from "./keepField.ts";
import { liveLink, liveTitle } from "./useLiveValue.ts";

/** Copies a manual edit from the live object into the manifest, so that the next apply keeps it. Never offered for Secrets. */
export const keepHandEdit: Fix = {
  id: "keep-hand-edit",
  codes: ["edited-by-hand"],
  offer({ snapshot, path, preferredOnly }) {
    const { object, kind } = snapshot;
    const edits = preferredOnly ? [] : handEditsOf(snapshot);
    const edit = edits.find((candidate) => equalPaths(candidate.path, path));
    // A Secret's live values are masked.
    if (edit === undefined || object.kind === "Secret") return [];
    const alike = edits.filter(({ sent, goes }) => sent === undefined && goes === edit.goes);
    const group = edit.sent === undefined ? (byAncestor(snapshot, alike).find((one) => one.includes(edit)) ?? [edit]) : [edit];
    const writings = group.map((one) => ({ path: one.path, value: one.live }));
    const written = writeValues(object, writings, kind.type);
    if (written === undefined) return [];
    if (edit.sent === undefined) return { title: additionTitle(group, path), link: "Add to file", edits: written };
    return { title: liveTitle(path, edit.live, edit.sent), link: liveLink(edit.live, edit.sent), edits: written };
  },
};
