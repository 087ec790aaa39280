/**
 * Decides when the user's changes are planned again. One plan runs at a time, after a pause.
 *
 *     current ── a cause ──▶ due ── the pause ends, or an urgent request ──▶ planning
 *        ▲                    ▲                                                 │
 *        │                    └──────────── it ends with a cause left ──────────┤
 *        └───────────────────────────────── it ends with none left ─────────────┘
 */

/**
 * `edit`: an open text has changed. `disk`: files may have changed, which the plan checks. `cluster`: live objects or
 * downloads have changed. `settings`: everything cached is invalid.
 */
export type PlanCause = "edit" | "disk" | "cluster" | "settings";

type State =
  { readonly name: "current" | "due" | "disposed" } | { readonly name: "planning"; readonly run: AbortController };

export interface PlanSchedule {
  getState(): State["name"];
  /** The causes that no plan has taken up yet. */
  readonly causes: ReadonlySet<PlanCause>;
  /** Schedules a plan. Any cause but `disk` cancels the running one. */
  add(cause: PlanCause): void;
  /** The running plan calls this once it has acted on the causes. If it is cancelled before, they stay for the next. */
  clearCauses(): void;
  /** Lets another plan follow the running one, without cancelling that. */
  repeat(): void;
  /** `isUrgent`: ends the pause. */
  whenCurrent(isUrgent: boolean): Promise<void>;
  dispose(): void;
}

interface ScheduleOptions {
  plan(signal: AbortSignal): Promise<void>;
  onCurrent(): void;
  /** Called when the schedule is disposed and no plan runs any more. */
  onEnd(): void;
  /** Whether the text that was edited last is not valid YAML. */
  isHalfTyped(): boolean;
  readonly pauseMs: number;
}

/** A user who stops in the middle of a line is probably not done, and should not be shown a syntax error at once. */
const halfTypedPauses = 8;

/** The first plan starts at once. */
export function createPlanSchedule({ plan, onCurrent, onEnd, isHalfTyped, pauseMs }: ScheduleOptions): PlanSchedule {
  let state: State = { name: "due" };
  /** A pause may begin while a cancelled plan is still ending. */
  let pause: ReturnType<typeof setTimeout> | undefined = setTimeout(start, 0);
  const causes = new Set<PlanCause>(["edit"]);
  const waiting: (() => void)[] = [];

  function start(): void {
    clearTimeout(pause);
    pause = undefined;
    if (state.name !== "due") return;
    state = { name: "planning", run: new AbortController() };
    void plan(state.run.signal).then(finish);
  }

  function finish(): void {
    if (state.name === "disposed") onEnd();
    else if (causes.size > 0) {
      state = { name: "due" };
      if (pause === undefined) start();
    } else {
      state = { name: "current" };
      onCurrent();
      releaseWaiting();
    }
  }

  function startUnlessHalfTyped(): void {
    if (isHalfTyped()) pause = setTimeout(start, halfTypedPauses * pauseMs);
    else start();
  }

  function releaseWaiting(): void {
    for (const resolve of waiting.splice(0)) resolve();
  }

  return {
    getState: () => state.name,
    causes,
    add(cause) {
      if (state.name === "disposed") return;
      causes.add(cause);
      if (state.name !== "planning") state = { name: "due" };
      else if (cause !== "disk") state.run.abort();
      // Only an edit restarts the pause, so that a stream of file events cannot postpone the plan forever.
      if (cause === "edit") {
        clearTimeout(pause);
        pause = setTimeout(startUnlessHalfTyped, pauseMs);
      } else pause ??= setTimeout(start, pauseMs);
    },
    clearCauses: () => causes.clear(),
    repeat: () => void causes.add("edit"),
    async whenCurrent(isUrgent) {
      if (state.name === "current" || state.name === "disposed") return;
      const done = new Promise<void>((resolve) => waiting.push(resolve));
      if (isUrgent) start();
      await done;
    },
    dispose() {
      const former = state;
      state = { name: "disposed" };
      clearTimeout(pause);
      if (former.name === "planning") former.run.abort();
      else onEnd();
      releaseWaiting();
    },
  };
}
