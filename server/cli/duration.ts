import { UsageError } from "./flags.ts";

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
/** Stands for "no timeout": Node's timers overflow after 24 days. */
const maxMs = 24 * 3_600_000;

/** Reads a timeout as kubectl does: seconds, or a duration such as `1m30s`. Zero means none. */
export function parseTimeout(text: string, flag: string): number {
  const duration = /^\d+$/.test(text) ? `${text}s` : text;
  const parts = [...duration.matchAll(/(\d{1,12}(?:\.\d{1,9})?)(ms|s|m|h)/g)];
  if (parts.map(([part]) => part).join("") !== duration)
    throw new UsageError(`invalid value "${text}" for ${flag}: use a duration such as 30s or 2m`);
  const total = parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (unitMs[unit] ?? 0), 0);
  return total === 0 ? maxMs : Math.min(Math.ceil(total), maxMs);
}
