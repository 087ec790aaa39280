import { printPath } from "../../../fieldpath/printPath.ts";
import { memoize } from "../../../util/collections.ts";
import type { Applier, Snapshot } from "../../model/snapshot.ts";
import { findInvalidFields } from "./invalidFields.ts";

/**
 * Validates the manifest as a new object, by simulating a replace, which takes nothing from the live object. Returns a
 * key per problem.
 */
export const listCreationProblems: (snapshot: Snapshot) => readonly string[] = memoize((snapshot) => {
  const applier: Applier = {
    decided: true,
    manager: "",
    with: "replace",
    force: null,
    inferred: false,
    partial: false,
    evidence: "",
  };
  return findInvalidFields({ ...snapshot, applier }).map(({ path, problem }) => `${problem.kind} ${printPath(path)}`);
});
