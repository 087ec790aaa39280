/**
 * Keeps the sessions of a plan for the next one, so that an edit costs only the objects that it changed.
 *
 * Invariant: a session is used again only if it gives the answers of a new one. Its graph follows the texts. All else
 * that it was opened with is in its key, or is a reason to call `clear`: other files, the cluster and the settings.
 */

import type { InputFileText, PlanningSession, PlanOptions, SessionSubject } from "../../applyPlan/types/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { printKey } from "./printKey.ts";

/** These limit the memory. Further units are planned anew each time. */
const maxSessions = 64;
const maxBaseResults = 2 * maxSessions;

export interface KeptSessions {
  /** Takes out the session of this key, if there is one. A session serves one plan at a time. */
  borrow(key: string): { readonly session: PlanningSession | undefined; giveBack(session: PlanningSession): void };
  /** Keeps the result of work on the base revision, which no edit changes. */
  getOrComputeForBase<Result>(request: unknown, compute: () => Promise<Result>): Promise<Result>;
  /** Call when the disk may have changed without a change of any input, as after a save or a commit. */
  onDiskChange(): void;
  /** Also drops the sessions that are borrowed, once they are given back. */
  clear(): void;
}

export function createKeptSessions(): KeptSessions {
  let current = new Map<string, PlanningSession>();
  let baseResults = new Map<string, unknown>();
  return {
    async getOrComputeForBase<Result>(request: unknown, compute: () => Promise<Result>) {
      const results = baseResults;
      const key = printKey(request);
      const result = (results.get(key) as Result | undefined) ?? (await compute());
      if (results.size < maxBaseResults) results.set(key, result);
      return result;
    },
    borrow(key) {
      const sessionsByKey = current;
      const session = sessionsByKey.get(key);
      sessionsByKey.delete(key);
      function giveBack(usedSession: PlanningSession): void {
        if (sessionsByKey !== current || current.has(key) || current.size >= maxSessions) usedSession.dispose();
        else current.set(key, usedSession);
      }
      return { session, giveBack };
    },
    onDiskChange() {
      for (const session of current.values()) session.filesChanged([]);
    },
    clear() {
      for (const session of current.values()) session.dispose();
      current = new Map();
      baseResults = new Map();
    },
  };
}

interface SessionRequest extends SessionSubject {
  readonly unit: ApplyUnit;
  readonly options: PlanOptions;
  open(): PlanningSession;
}

/** Runs `use` with a session in which the inputs are open. `hasNewObjects` is false if it has planned the same ones. */
export async function withSession<Result>(
  keptSessions: KeptSessions | undefined,
  request: SessionRequest,
  use: (session: PlanningSession, hasNewObjects: boolean) => Promise<Result>,
): Promise<Result> {
  const { signal, keepsSessions, borrowsSession } = request.options;
  const loan = keepsSessions || borrowsSession ? keptSessions?.borrow(printSessionKey(request)) : undefined;
  const update = loan?.session?.update(request) ?? "unusable";
  const keptSession = update === "unusable" ? undefined : loan?.session;
  if (keptSession === undefined) loan?.session?.dispose();
  const session = keptSession ?? request.open();
  signal?.addEventListener("abort", session.dispose);
  let isComplete = false;
  try {
    if (keptSession === undefined) openInputs(session, request.inputs);
    const result = await use(session, update !== "sameObjects");
    isComplete = !signal?.aborted;
    return result;
  } finally {
    signal?.removeEventListener("abort", session.dispose);
    if (loan !== undefined && isComplete && (keepsSessions || keptSession !== undefined)) loan.giveBack(session);
    else session.dispose();
  }
}

function openInputs(session: PlanningSession, inputs: readonly InputFileText[]): void {
  for (const { name, path, text, isNamed = false } of inputs)
    session.open({ uri: name, path, text, isNamed, version: 1 });
}

function printSessionKey({ unit, inputs, build, options: { commit, formerKeys, runsHere } }: SessionRequest): string {
  const { release, rendering } = build?.rendered ?? {};
  return printKey([
    [unit.id, commit, formerKeys, runsHere],
    inputs.map(({ name }) => name),
    [release?.name, release?.namespace, release?.operation],
    rendering && [rendering.crds, rendering.leftOut?.map(({ code }) => code)],
  ]);
}
