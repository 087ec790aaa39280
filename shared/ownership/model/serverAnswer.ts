/**
 * The API server's answer to a dry run, which takes the place of the prediction.
 *
 * Invariant: an answer belongs to one snapshot and is none of its properties. A simulation that copies the snapshot, to
 * try another manifest, applier or live object, therefore never inherits it.
 */
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import type { Value } from "../../fieldpath/value.ts";
import { withOwnMemoizedResults } from "../../util/collections.ts";
import type { Snapshot } from "./snapshot.ts";

export type ServerAnswer =
  | {
      readonly kind: "accepted";
      readonly verdict: "unchanged" | "changes" | "creates";
      /** What the server would store, with Secret values masked. */
      readonly result: { readonly object: Value; readonly managedFields: readonly ManagedFieldsEntry[] };
    }
  | {
      readonly kind: "refused";
      readonly verdict: "conflict" | "refused";
      readonly message: string;
      /** Whether a webhook or an admission policy denied it, which no rule predicts. */
      readonly isByPolicy: boolean;
    };

const answersBySnapshot = new WeakMap<Snapshot, ServerAnswer>();

/** Undefined unless a dry run was sent for this very snapshot, and its answer holds for the real apply too. */
export function getServerAnswer(snapshot: Snapshot): ServerAnswer | undefined {
  return answersBySnapshot.get(snapshot);
}

export function isAcceptedByServer(snapshot: Snapshot): boolean {
  return getServerAnswer(snapshot)?.kind === "accepted";
}

/**
 * Whether a dry run has shown what admission does to the object. A conflict ends the request before admission, and a
 * policy's denial says nothing of the changes that came before it.
 */
export function isAdmissionKnown(snapshot: Snapshot): boolean {
  const answer = getServerAnswer(snapshot);
  return answer?.kind === "accepted" || (answer?.verdict === "refused" && !answer.isByPolicy);
}

/** The snapshot as it is predicted. */
export function withoutServerAnswer(snapshot: Snapshot): Snapshot {
  return answersBySnapshot.has(snapshot) ? { ...snapshot } : snapshot;
}

/** Returns a copy, since results that were computed without the answer are memoized for the original. */
export function withServerAnswer(snapshot: Snapshot, answer: ServerAnswer): Snapshot {
  const answered = withOwnMemoizedResults({ ...snapshot });
  answersBySnapshot.set(answered, answer);
  return answered;
}
