import { withoutLastApplied } from "../../../shared/apply/lastApplied.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { dropFields } from "../../../shared/manifest/dropFields.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import {
  emptiesParent,
  findUnsettledField,
  type UnsettledField,
} from "../../../shared/ownership/consequences/comparison/settling.ts";
import { predictStoredObject } from "../../../shared/ownership/consequences/comparison/storedObject.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { pluralize } from "../../../shared/util/text.ts";
import { simulateEdits } from "../resolutions/simulateEdits.ts";
import { fitFieldIntoTitle, fitValueIntoTitle } from "../resolutions/titles.ts";
import type { FixProposal, FixProvider } from "./fix.ts";

/**
 * Makes the manifest say what the server stores, so that the deployer sees no difference. The stored object stays the
 * same.
 */
export const writeAsStored: FixProvider = {
  id: "write-as-stored",
  findingCodes: ["stays-out-of-sync"],
  propose({ snapshot, path }) {
    const field = findUnsettledField(snapshot, path);
    if (field === undefined || field.cause === "rewritten") return [];
    return field.cause === "dropped" || field.cause === "filled"
      ? proposeRemoval(snapshot, field)
      : proposeStoredValues(field);
  },
};

function proposeRemoval(snapshot: Snapshot, { path }: UnsettledField): FixProposal | readonly [] {
  const { object, kind } = snapshot;
  // Removing a field also removes the parents that become empty, but an empty map can be significant, as
  // `automated: {}` is in an Argo CD Application.
  if (storesSameObject(snapshot, dropFields(object, [path], kind.type).edits)) {
    const title = fitFieldIntoTitle(path, (name) => `Remove ${name} from the file`);
    return { title, link: "Remove from file", preferred: true, isSkippedOnSave: true, fieldRemovals: [{ path }] };
  }
  const parentPath = path.slice(0, -1);
  const [parent] = emptiesParent(snapshot, path) ? findFieldLocations(object, parentPath, kind.type) : [];
  const edits =
    parent?.key === undefined ? [] : [{ range: { start: parent.key.end, end: parent.value.end }, newText: ": {}" }];
  const title = fitFieldIntoTitle(parentPath.slice(-1), (name) => `Change the file to ${name}: {}`);
  return storesSameObject(snapshot, edits) ? { title, link: title, edits } : [];
}

function storesSameObject(snapshot: Snapshot, edits: readonly TextEdit[]): boolean {
  const edited = edits.length === 0 ? undefined : simulateEdits([snapshot], edits)?.[0];
  const before = predictStoredObject(snapshot)?.object;
  const after = edited && predictStoredObject(edited)?.object;
  return (
    before !== undefined && after !== undefined && equalValues(withoutLastApplied(before), withoutLastApplied(after))
  );
}

function proposeStoredValues({ path, cause, differences }: UnsettledField): FixProposal | readonly [] {
  const writes = differences.flatMap((difference) =>
    difference.live === undefined ? [] : { path: difference.path, value: difference.live },
  );
  const [firstWrite] = writes;
  if (writes.length < differences.length || firstWrite === undefined) return [];
  if (cause === "defaulted") {
    const defaults = pluralize(writes.length, "default", "defaults");
    const title = fitFieldIntoTitle(path, (name) => `Add the ${defaults} of ${name} to the file`);
    return { title, link: `Add the ${defaults}`, preferred: true, isSkippedOnSave: true, writes };
  }
  const title = fitValueIntoTitle(firstWrite.value, differences[0]?.expected, (value) => `Change the file to ${value}`);
  return { title, link: title, writes, ...(cause === "kept" && { discardsEdit: true }) };
}
