import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { findManualEdits } from "../../shared/ownership/fields/manualEdits.ts";
import { findAncestorGroup } from "../../shared/ownership/text/groupByAncestor.ts";
import type { Fix } from "./fix.ts";
import { composeAddFieldsTitle } from "./keepField.ts";
import { composeLiveValueTitle, useLiveValueName } from "./useLiveValue.ts";

/** Copies a manual edit from the live object into the manifest, so that the next apply keeps it. Never offered for Secrets. */
export const keepHandEdit: Fix = {
  id: "keep-hand-edit",
  findingCodes: ["edited-by-hand"],
  propose({ snapshot, path, wantsPreferredOnly }) {
    const manualEdits = wantsPreferredOnly ? [] : findManualEdits(snapshot);
    const manualEdit = manualEdits.find((candidate) => equalPaths(candidate.path, path));
    // A Secret's live values are masked.
    if (manualEdit === undefined || snapshot.object.kind === "Secret") return [];
    const similarAdditions = manualEdits.filter(
      ({ sent, isDeletedByNextApply }) => sent === undefined && isDeletedByNextApply === manualEdit.isDeletedByNextApply,
    );
    const editGroup = manualEdit.sent === undefined ? findAncestorGroup(snapshot, similarAdditions, path) : [manualEdit];
    const writes = editGroup.map((member) => ({ path: member.path, value: member.live }));
    const { live, sent } = manualEdit;
    const title = sent === undefined ? composeAddFieldsTitle(editGroup, path) : composeLiveValueTitle(path, live, sent);
    return { title, link: useLiveValueName, writes };
  },
};
