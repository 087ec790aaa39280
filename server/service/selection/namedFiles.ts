import type { SourceLocation } from "../../deployers/applyUnit.ts";
import type { InputFileText, Plan, RuleSettings, UnitFinding } from "../../model/plan.ts";
import { buildFails } from "../../rules/deployment/buildFails.ts";
import { createUnitFinding } from "../../units/unitFindings.ts";

export function withRefusedDocuments(
  plan: Plan,
  namedManifests: readonly InputFileText[],
  getConfig: (file: string) => RuleSettings,
): Plan {
  const textsByFile = new Map(namedManifests.map(({ name, path = name, text }) => [path, text]));
  const findings: UnitFinding[] = [];
  /** Returns whether an error now stands for the document. */
  function report({ file, range }: SourceLocation, detail: string, advice: string | undefined): boolean {
    const text = textsByFile.get(file);
    if (text === undefined) return false;
    const { index = 0, 0: firstLine = "" } = /^(?!---)[^\s#].*/m.exec(text.slice(range.start, range.end)) ?? {};
    const start = range.start + index;
    const draft = { rule: buildFails, verdict: "fails", detail, advice, file, range: { start, end: start + firstLine.length } } as const;
    const finding = createUnitFinding(draft, getConfig(file), text);
    if (finding !== undefined) findings.push(finding);
    return finding?.severity === "error";
  }
  const gaps = plan.gaps.filter((gap) => gap.cause !== "invalid-input" || !report(gap, gap.reason, gap.nextStep));
  const leftOut = plan.leftOut.filter(
    (document) =>
      !document.isNoObject ||
      !report(
        document,
        "this is not a Kubernetes object",
        "Leave the file out. If it holds a chart's values, give it to --helm with --values",
      ),
  );
  return findings.length === 0 ? plan : { ...plan, findings: [...plan.findings, ...findings], gaps, leftOut };
}
