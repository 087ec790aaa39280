/**
 * Whether the sync windows of an AppProject hold an Application back now. Counterparts in Go: `SyncWindows.Matches` and
 * `CanSync`.
 */

import {
  isMap,
  listAt,
  stringAt,
  stringsAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../../../shared/fieldpath/value.ts";
import { parseDuration } from "../../../../../shared/ownership/model/compareValues.ts";
import { memoize } from "../../../../../shared/util/collections.ts";
import type { DeployerConfig } from "../../deployer.ts";
import { matchesArgoGlob } from "../../globs.ts";
import { quoteBriefly } from "../sets/setRejection.ts";
import { findNextRun, parseCronSchedule } from "./cronSchedule.ts";
import { hasAutomatedSync } from "./pruneOptions.ts";

const maxWindows = 200;

export function listSyncWindowWarnings(config: DeployerConfig): readonly string[] {
  return listAt(getProjectSpec(config), "syncWindows").length > maxWindows
    ? [`its AppProject has over ${maxWindows} sync windows`]
    : [];
}

export function isHeldBySyncWindow(config: DeployerConfig, now: number): boolean {
  const windows = listMatchingWindows(getProjectSpec(config), config).map((window) => {
    const parsed = parseWindow(window);
    return { window, kind: stringAt(window, "kind"), isActive: parsed.kind === "valid" && parsed.isActiveAt(now) };
  });
  const denying = windows.filter(({ kind, isActive }) => kind === "deny" && isActive);
  const allowing = windows.filter(({ kind }) => kind === "allow");
  const holding = denying.length > 0 || allowing.some(({ isActive }) => isActive) ? denying : allowing;
  return holding.some(({ window }) => hasAutomatedSync(config) || valueAt(window, "manualSync") !== true);
}

/** One window that Argo CD cannot parse stops every sync of the Applications that it matches, at any time. */
export function findInvalidWindow(projectSpec: Value | undefined, config: DeployerConfig): InvalidWindow | undefined {
  return listMatchingWindows(projectSpec, config)
    .map(parseWindow)
    .find((parsed) => parsed.kind === "invalid");
}

function getProjectSpec({ commit, project }: DeployerConfig): Value | undefined {
  return commit?.projectSpec ?? valueAt(project, "spec");
}

function listMatchingWindows(projectSpec: Value | undefined, { controller }: DeployerConfig): readonly ValueMap[] {
  const destination = valueAt(controller?.value, "spec", "destination");
  const namesByList = {
    applications: [stringAt(controller?.value, "metadata", "name") ?? ""],
    clusters: ["name", "server"].flatMap((key) => stringAt(destination, key) || []),
    namespaces: [stringAt(destination, "namespace") ?? ""],
  };
  const windows = listAt(projectSpec, "syncWindows").slice(0, maxWindows);
  return windows.filter(isMap).filter((window) => {
    const matches: boolean[] = [];
    for (const [list, names] of Object.entries(namesByList)) {
      const globs = stringsAt(window, list);
      if (globs.length > 0)
        matches.push(globs.some((glob) => names.some((name) => matchesArgoGlob(glob, name) !== false)));
    }
    return matches.includes(true) && (valueAt(window, "andOperator") !== true || !matches.includes(false));
  });
}

interface ValidWindow {
  readonly kind: "valid";
  isActiveAt(now: number): boolean;
}

interface InvalidWindow {
  readonly kind: "invalid";
  /** Such as `the schedule "0 3 * * 7"`. */
  readonly setting: string;
  readonly advice: string;
}

const parseWindow = memoize((window: ValueMap): ValidWindow | InvalidWindow => {
  const text = stringAt(window, "schedule") ?? "";
  const duration = stringAt(window, "duration") ?? "";
  const zone = stringAt(window, "timeZone");
  const [prefix = "", ownZone] = /^(?:CRON_)?TZ=(\S*) /.exec(text) ?? [];
  const schedule = parseCronSchedule(text.slice(prefix.length));
  if (schedule === undefined || findUtcOffset(ownZone, 0) === undefined)
    return {
      kind: "invalid",
      setting: `the schedule "${quoteBriefly(text)}"`,
      advice: "Write five cron fields, with ascending ranges and 0 for Sunday",
    };
  const nanoseconds = duration === "0" ? 0n : parseDuration(duration);
  if (nanoseconds === undefined)
    return {
      kind: "invalid",
      setting: `the duration "${quoteBriefly(duration)}"`,
      advice: "Write it in hours or minutes, as in 24h",
    };
  return {
    kind: "valid",
    isActiveAt(now) {
      // Argo CD treats an unknown `timeZone` as UTC. It treats a window whose schedule never matches as always active.
      const localNow = now + (findUtcOffset(zone, now) ?? 0) + (findUtcOffset(ownZone, now) ?? 0);
      return findNextRun(schedule, localNow - Number(nanoseconds / 1_000_000n)) < localNow;
    },
  };
});

/**
 * Returns a time zone's offset from UTC in milliseconds. Undefined for a name that Go rejects, even if JavaScript
 * accepts it, as it does offsets, other letter cases, and abbreviations such as PST.
 */
function findUtcOffset(timeZone: string | undefined, now: number): number | undefined {
  if (!timeZone || timeZone === "Local") return 0;
  if (/^[^A-Z]|\/[a-z]|^(?!CET|EET|EST|GMT|HST|MET|MST|UCT|WET)[A-Z]{2}T$/.test(timeZone)) return undefined;
  try {
    const text = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" }).format(now);
    const [, sign = "", hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(text) ?? [];
    return Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  } catch {
    return undefined;
  }
}
