import type { Severity } from "../../../shared/ownership/model/finding.ts";
import { type Style, styleText } from "../terminal/styles.ts";

/** The text styles of a report. With colour off, each method returns its text unchanged. */
export interface TextStyles {
  strong(text: string): string;
  faint(text: string): string;
  severity(severity: Severity, text: string): string;
}

const colorsBySeverity = { error: "red", warning: "yellow", information: "blue", hint: "cyan" } as const;

export function createTextStyles(useColor: boolean): TextStyles {
  const style = (format: Style, text: string): string => (useColor ? styleText(format, text) : text);
  return {
    strong: (text) => style("bold", text),
    faint: (text) => style("dim", text),
    severity: (severity, text) => style("bold", style(colorsBySeverity[severity], text)),
  };
}
