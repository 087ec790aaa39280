import { printPath } from "../../../fieldpath/printPath.ts";
import { memoize } from "../../../util/collections.ts";
import { declaredByUser } from "../../model/confidence.ts";
import type { Applier, Snapshot } from "../../model/snapshot.ts";
import { findInvalidFields } from "./invalidFields.ts";

/**
 * Validates the manifest as if it created a new object, and returns one identifying string per problem. It does so by
 * simulating a replace, because a replace keeps nothing of the live object.
 */
export const listCreationProblems: (snapshot: Snapshot) => readonly string[] = memoize((snapshot) => {
  const applier: Applier = {
    decided: true,
    manager: "",
    with: "replace",
    force: null,
    confidence: declaredByUser,
    partial: false,
    evidence: "",
  };
  return findInvalidFields({ ...snapshot, applier }).map(({ path, problem }) => `${problem.kind} ${printPath(path)}`);
});
