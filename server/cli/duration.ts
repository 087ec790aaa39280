import { UsageError } from "./flags.ts";

const msPerUnit: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
/** The timeout used for "no timeout", and the upper limit: 24 hours. Node's timers overflow after 24 days. */
const maxTimeoutMs = 24 * 3_600_000;

/** Reads a timeout as kubectl does: seconds, or a duration such as `1m30s`. Zero means none. */
export function parseTimeout(text: string, flag: string): number {
  const duration = /^\d+$/.test(text) ? `${text}s` : text;
  const segments = [...duration.matchAll(/(\d{1,12}(?:\.\d{1,9})?)(ms|s|m|h)/g)];
  if (segments.map(([segment]) => segment).join("") !== duration)
    throw new UsageError(`invalid value "${text}" for ${flag}: use a duration such as 30s or 2m`);
  const totalMs = segments.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (msPerUnit[unit] ?? 0), 0);
  return totalMs === 0 ? maxTimeoutMs : Math.min(Math.ceil(totalMs), maxTimeoutMs);
}
