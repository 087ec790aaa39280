/** Which plans keep a unit's session for the next one, and which only borrow it. */
import { expect, test, vi } from "vitest";
import type { PlanningSession, PlanOptions } from "../../../../server/applyPlan/types/public.ts";
import type { TextUpdate } from "../../../../server/applyPlan/types/session.ts";
import type { ApplyUnit } from "../../../../server/desiredState/deployers/public.ts";
import { createKeptSessions, withSession } from "../../../../server/repositoryPlan/planner/keptSessions.ts";

const keep = { keepsSessions: true };
const borrow = { borrowsSession: true };

/** Returns a function that plans one unit, and gives the session that it ran in. Every edit has the result `update`. */
function createPlanner(update: TextUpdate = "sameObjects") {
  const keptSessions = createKeptSessions();
  const unit = { id: "overlay" } as ApplyUnit;
  const open = () => ({ update: () => update, dispose: vi.fn() }) as unknown as PlanningSession;
  return (options: PlanOptions) =>
    withSession(keptSessions, { unit, inputs: [], options, open }, async (session) => session);
}

test("a plan that borrows runs in the kept session, and gives it back", async () => {
  const plan = createPlanner();
  const kept = await plan(keep);
  expect(await plan(borrow)).toBe(kept);
  expect(await plan(keep)).toBe(kept);
  expect(kept.dispose).not.toHaveBeenCalled();
});

test("a plan that borrows keeps no session of its own", async () => {
  const plan = createPlanner();
  const own = await plan(borrow);
  expect(own.dispose).toHaveBeenCalledOnce();
  expect(await plan(keep)).not.toBe(own);
});

test("any other plan leaves the kept session alone", async () => {
  const plan = createPlanner();
  const kept = await plan(keep);
  expect(await plan({})).not.toBe(kept);
  expect(await plan(keep)).toBe(kept);
});

test("a session that cannot follow an edit is disposed of and replaced", async () => {
  const plan = createPlanner("unusable");
  const kept = await plan(keep);
  expect(await plan(borrow)).not.toBe(kept);
  expect(kept.dispose).toHaveBeenCalledOnce();
});
