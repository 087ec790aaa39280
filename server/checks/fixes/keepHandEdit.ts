import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { findManualEdits, type ManualEdit } from "../../../shared/ownership/fields/manualEdits.ts";
import type { FixProvider } from "./fix.ts";
import { composeAddFieldsTitle } from "./keepField.ts";
import { listLeftoversOfFinding } from "./removeLive.ts";
import { composeLiveValueTitle, useLiveValueName } from "./useLiveValue.ts";

/** Copies a manual edit from the live object into the manifest, so that the next apply keeps it. Never offered for Secrets. */
export const keepHandEdit: FixProvider = {
  id: "keep-hand-edit",
  findingCodes: ["edited-by-hand"],
  propose(target) {
    const { snapshot, path, wantsPreferredOnly } = target;
    const manualEdits = wantsPreferredOnly ? [] : findManualEdits(snapshot);
    const manualEdit = manualEdits.find((candidate) => equalPaths(candidate.path, path));
    // A Secret's live values are masked.
    if (manualEdit === undefined || snapshot.object.kind === "Secret") return [];
    const editGroup: readonly Pick<ManualEdit, "path" | "live">[] =
      manualEdit.sent === undefined ? listLeftoversOfFinding(target) : [manualEdit];
    const writes = editGroup.map((member) => ({ path: member.path, value: member.live }));
    const { live, sent } = manualEdit;
    const title = sent === undefined ? composeAddFieldsTitle(editGroup, path) : composeLiveValueTitle(path, live, sent);
    return { title, link: useLiveValueName, writes };
  },
};
