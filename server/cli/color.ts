import type { CheckOptions } from "./arguments.ts";
import type { Environment } from "./model.ts";

export function shouldUseColor({ color }: Pick<CheckOptions, "color">, { terminal, variables }: Environment): boolean {
  if (color !== "auto") return color === "always";
  return terminal && !variables.NO_COLOR && variables.TERM !== "dumb";
}
