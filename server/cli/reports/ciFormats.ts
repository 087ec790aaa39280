/** Annotations in the formats of GitHub Actions, GitLab code quality and SARIF 2.1.0. */
import { printSafeJson, sanitizeLine } from "../terminal/printable.ts";
import type { CiAnnotation } from "./annotations.ts";
import { describeSarifRule } from "./sarifRules.ts";

export function printGithubAnnotations(annotations: readonly CiAnnotation[]): string {
  const commandBySeverity = { error: "error", warning: "warning", information: "notice" } as const;
  const lines = annotations.map(({ severity, code, message, file, start, end }) => {
    const columns = start.line === end.line ? `,col=${start.column},endColumn=${end.column}` : "";
    return `::${commandBySeverity[severity]} file=${escapeGithubProperty(file)},line=${start.line},endLine=${end.line}${columns},title=${code}::${escapeGithubMessage(message)}\n`;
  });
  return lines.join("");
}

function escapeGithubMessage(text: string): string {
  return sanitizeLine(text).replaceAll("%", "%25");
}

function escapeGithubProperty(text: string): string {
  return escapeGithubMessage(text).replace(/[:,]/g, encodeURIComponent);
}

export function printGitlabCodeQuality(annotations: readonly CiAnnotation[]): string {
  const gitlabSeverities = { error: "critical", warning: "major", information: "info" } as const;
  const issues = annotations.map(({ code, severity, message, file, start, fingerprint }) => ({
    description: message,
    check_name: code,
    fingerprint,
    severity: gitlabSeverities[severity],
    location: { path: file, lines: { begin: start.line } },
  }));
  return `${printSafeJson(issues)}\n`;
}

export function printSarif(annotations: readonly CiAnnotation[], version: string, caveat?: string): string {
  const sarifLevels = { error: "error", warning: "warning", information: "note" } as const;
  const rules = [...new Set(annotations.map(({ code }) => code))].sort().map(describeSarifRule);
  const results = annotations.map(({ code, severity, message, fingerprint, related = [], ...location }) => ({
    ruleId: code,
    level: sarifLevels[severity],
    message: toSarifMessage(message),
    locations: [toSarifLocation(location)],
    ...(related.length > 0 && {
      relatedLocations: related.map((note, id) => ({
        id,
        ...toSarifLocation(note),
        message: toSarifMessage(note.message),
      })),
    }),
    // GitHub code scanning reads only `primaryLocationLineHash`, in the form HASH:OCCURRENCE.
    partialFingerprints: { "fieldOwnership/v1": fingerprint, primaryLocationLineHash: `${fingerprint.slice(0, 16)}:1` },
  }));
  const sarifRun = {
    tool: { driver: { name: "kubectl-ownership", version, rules } },
    columnKind: "utf16CodeUnits",
    results,
    ...(caveat !== undefined && {
      invocations: [
        { executionSuccessful: true, toolExecutionNotifications: [{ level: "note", message: toSarifMessage(caveat) }] },
      ],
    }),
  };
  return `${printSafeJson({ $schema: "https://json.schemastore.org/sarif-2.1.0.json", version: "2.1.0", runs: [sarifRun] })}\n`;
}

function toSarifLocation({ file, start, end }: Pick<CiAnnotation, "file" | "start" | "end">): object {
  return {
    physicalLocation: {
      artifactLocation: { uri: file.toWellFormed().split("/").map(encodeURIComponent).join("/") },
      region: { startLine: start.line, startColumn: start.column, endLine: end.line, endColumn: end.column },
    },
  };
}

/** Escapes brackets and braces: in SARIF message text they denote links and placeholders. */
function toSarifMessage(text: string): { readonly text: string } {
  return { text: text.replace(/[\\[\]]/g, "\\$&").replace(/[{}]/g, "$&$&") };
}
