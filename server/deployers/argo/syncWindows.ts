/** Whether the sync windows of an AppProject hold an Application back now. Counterparts in Go: `SyncWindows.Matches` and `CanSync`. */
import { Cron } from "croner";
import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { parseDuration } from "../../../shared/ownership/compareValues.ts";
import type { DeployerConfig } from "../deployer.ts";
import { hasAutomatedSync } from "./pruneOptions.ts";
import { matchesGlob } from "./settings.ts";

const [maxWindows, maxScheduleLength] = [100, 200];

/** False also if a window cannot be evaluated, so that the plan is that of a sync. */
export function isHeldBySyncWindow(config: DeployerConfig, now: number): boolean {
  const { controller, project } = config;
  const windows: { readonly window: Value; readonly kind: string | undefined; readonly isActive: boolean }[] = [];
  for (const window of listAt(controller?.stored?.project ?? valueAt(project, "spec"), "syncWindows").slice(0, maxWindows)) {
    if (!appliesTo(window, controller?.value ?? null)) continue;
    const isActive = isActiveAt(window, now);
    // Searching a schedule that never matches is slow, so the first one ends the search.
    if (isActive === undefined) return false;
    windows.push({ window, kind: stringAt(window, "kind"), isActive });
  }
  const denying = windows.filter(({ kind, isActive }) => kind === "deny" && isActive);
  const allowing = windows.filter(({ kind }) => kind === "allow");
  const holding = denying.length > 0 || allowing.some(({ isActive }) => isActive) ? denying : allowing;
  return holding.some(({ window }) => hasAutomatedSync(config) || valueAt(window, "manualSync") !== true);
}

function appliesTo(window: Value, application: Value): boolean {
  const destination = valueAt(application, "spec", "destination");
  const namesByList = {
    applications: [stringAt(application, "metadata", "name") ?? ""],
    clusters: ["name", "server"].flatMap((key) => stringAt(destination, key) || []),
    namespaces: [stringAt(destination, "namespace") ?? ""],
  };
  const matches = Object.entries(namesByList).flatMap(([list, names]) => {
    const globs = stringsAt(window, list).slice(0, maxWindows);
    return globs.length === 0 ? [] : globs.some((glob) => names.some((name) => matchesGlob(glob, name)));
  });
  return matches.includes(true) && (valueAt(window, "andOperator") !== true || !matches.includes(false));
}

/** Whether the window opened less than its duration ago. Undefined if its schedule, duration or time zone is not understood. */
function isActiveAt(window: Value, now: number): boolean | undefined {
  const [schedule = "", duration = "", timezone] = ["schedule", "duration", "timeZone"].map((key) => stringAt(window, key));
  const nanoseconds = parseDuration(duration);
  if (nanoseconds === undefined || schedule.length > maxScheduleLength || schedule.trim().split(/\s+/).length !== 5) return undefined;
  try {
    const cron = new Cron(schedule, { timezone: timezone || "UTC", sloppyRanges: true });
    const opening = cron.nextRun(new Date(now - Number(nanoseconds / 1_000_000n)));
    return opening === null ? undefined : opening.getTime() <= now;
  } catch {
    return undefined;
  }
}
