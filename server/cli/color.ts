import type { CheckOptions } from "./arguments.ts";
import type { CliEnvironment } from "./model.ts";

export function shouldUseColor({ color }: Pick<CheckOptions, "color">, { isStdoutTerminal, variables }: CliEnvironment): boolean {
  if (color !== "auto") return color === "always";
  return isStdoutTerminal && !variables.NO_COLOR && variables.TERM !== "dumb";
}
