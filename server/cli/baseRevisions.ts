/** Opens the revision of `--base` or `--changed-since`. It is needed before the inputs are read and after, and is opened once. */

import { getOrCompute } from "../../shared/fieldpath/collections.ts";
import { openRevision, type Revision } from "../io/files/public.ts";
import { findMergeTarget } from "./mergeCommit.ts";

/** `name` is the revision as messages name it. */
type OpenedRevision = { readonly revision: Revision; readonly name: string } | { readonly problem: string };

export interface BaseRevisions {
  open(root: string, ref: string): Promise<OpenedRevision>;
  close(): void;
}

export function createBaseRevisions(env: NodeJS.ProcessEnv): BaseRevisions {
  const openingsByKey = new Map<string, Promise<OpenedRevision>>();
  const openRevisions: Revision[] = [];

  async function open(root: string, ref: string): Promise<OpenedRevision> {
    const mergeTarget = await findMergeTarget(root, ref, env);
    const revision = await openRevision(root, mergeTarget ?? ref, { roots: [root], env, isMergeBase: true });
    if ("problem" in revision) return revision;
    openRevisions.push(revision);
    return { revision, name: mergeTarget === undefined ? ref : `${mergeTarget.slice(0, 12)} (the target of this merge)` };
  }

  return {
    open: (root, ref) => getOrCompute(openingsByKey, `${root}\n${ref}`, () => open(root, ref)),
    close() {
      for (const revision of openRevisions) revision.close();
    },
  };
}
