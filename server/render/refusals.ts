/** Creates refusals, which say why something is not rendered and point at the value that causes it. */
import { type LocatedValue, locateValue } from "./locatedValues.ts";
import { type Refusal, Refused, type Rendering } from "./model.ts";

export function createRefusalAt(offendingValue: LocatedValue, reason: string, nextStep: string, code: Refusal["code"] = "broken"): Refusal {
  const { file, key, value } = locateValue(offendingValue);
  return { code, message: reason, nextStep, file, range: key ?? value };
}

export function refuseAt(offendingValue: LocatedValue, reason: string, nextStep: string, code?: Refusal["code"]): never {
  return throwRefusal(createRefusalAt(offendingValue, reason, nextStep, code));
}

export function throwRefusal({ code, message, file, range, nextStep, shortMessage }: Refusal): never {
  throw new Refused(code, message, file, range, nextStep, shortMessage);
}

/** Returns the refusal of a caught `Refused` error, and rethrows any other error. */
export function toRefusal(error: unknown): Refusal {
  if (error instanceof Refused) return error.refusal;
  throw error;
}

/** Describes an unexpected exception. Its message is left out, since it may quote a Secret or name a temporary file. */
export function describeCrash(error: unknown, { file, range }: Pick<Refusal, "file" | "range">): Refusal & { readonly nextStep: string } {
  const name = error instanceof Error ? ("code" in error ? String(error.code) : error.name) : "unknown";
  return {
    code: "failed",
    message: `an unexpected error occurred (${name})`,
    nextStep: "If it happens again, report it as a bug",
    file,
    range,
  };
}

export function addGaps(rendering: Rendering, gaps: readonly Refusal[]): Rendering {
  return gaps.length === 0 ? rendering : { ...rendering, leftOut: [...(rendering.leftOut ?? []), ...gaps] };
}
