/**
 * The schedules of sync windows. Counterpart in Go: robfig/cron's parser, with five fields and without descriptors such
 * as `@daily`.
 */

interface CronField {
  readonly values: ReadonlySet<number>;
  readonly isWildcard: boolean;
}

export type CronSchedule = Readonly<Record<"minute" | "hour" | "day" | "month" | "weekday", CronField>>;

const maxScheduleLength = 1_000;
const minuteMs = 60_000;
const dayMs = 86_400_000;

/**
 * Parses a cron schedule. Undefined if Argo CD's Go parser rejects it, for example for 7 as Sunday, a range that wraps
 * around, or `L`.
 */
export function parseCronSchedule(text: string): CronSchedule | undefined {
  if (text.length > maxScheduleLength) return undefined;
  const fields = text.trim().toLowerCase().split(/\s+/);
  if (fields.length !== 5) return undefined;
  const minute = parseField(fields[0], 0, 59);
  const hour = parseField(fields[1], 0, 23);
  const day = parseField(fields[2], 1, 31);
  const month = parseField(fields[3], 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec".split(" "));
  const weekday = parseField(fields[4], 0, 6, "sun mon tue wed thu fri sat".split(" "));
  return minute && hour && day && month && weekday && { minute, hour, day, month, weekday };
}

function parseField(
  text: string | undefined,
  min: number,
  max: number,
  names: readonly string[] = [],
): CronField | undefined {
  const toNumber = (word: string): number =>
    names.includes(word) ? min + names.indexOf(word) : /^\d+$/.test(word) ? Number(word) : -1;
  const values = new Set<number>();
  let isWildcard = false;
  for (const range of text?.split(",").filter(Boolean) ?? []) {
    const [match, first, last, stepText] = /^(?:[*?]|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(range) ?? [];
    const start = first === undefined ? min : toNumber(first);
    const step = Number(stepText ?? 1);
    const end = last !== undefined ? toNumber(last) : first === undefined || stepText !== undefined ? max : start;
    if (match === undefined || start < min || end > max || start > end || step === 0) return undefined;
    for (let value = start; value <= end; value += step) values.add(value);
    isWildcard ||= first === undefined && step === 1;
  }
  return { values, isWildcard };
}

/**
 * Returns the first time after `from` that matches the schedule in UTC. Like the Go library, returns zero if there is
 * none within five years.
 */
export function findNextRun({ minute, hour, day, month, weekday }: CronSchedule, from: number): number {
  const minutesOfDay = [...hour.values]
    .flatMap((hours) => [...minute.values].map((minutes) => hours * 60 + minutes))
    .sort((a, b) => a - b);
  const lastYear = new Date(from).getUTCFullYear() + 5;
  for (
    const date = new Date(from - (((from % dayMs) + dayMs) % dayMs));
    date.getUTCFullYear() <= lastYear;
    date.setTime(+date + dayMs)
  ) {
    const isDay = day.values.has(date.getUTCDate());
    const isWeekday = weekday.values.has(date.getUTCDay());
    const matchesDay = day.isWildcard || weekday.isWildcard ? isDay && isWeekday : isDay || isWeekday;
    if (!matchesDay || !month.values.has(date.getUTCMonth() + 1)) continue;
    const minutes = minutesOfDay.find((candidate) => +date + candidate * minuteMs > from);
    if (minutes !== undefined) return +date + minutes * minuteMs;
  }
  return 0;
}
