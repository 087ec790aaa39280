/** Prints the differences and the figures of a run. */
import type { Comparison } from "./compare.ts";
import type { Outcome } from "./model.ts";
import type { Played } from "./play.ts";

export function nameCase({ tool, recipe }: Outcome): string {
  return `${tool} ${recipe.seed}`;
}

/** One line for each difference and, if the commit was not checked, for each gap. */
export function listDeviations({ verdict, differences, gaps }: Comparison): readonly string[] {
  const lines = [
    ...differences.map(({ kind, text }) => `${kind}: ${text}`),
    ...(verdict === "notChecked" ? gaps.map((gap) => `not checked: ${gap}`) : []),
  ];
  return lines.map((line) => line.replace(/\s+/g, " ").slice(0, 400));
}

export function describeCase({ outcome, comparison }: Played): string {
  return [
    `${nameCase(outcome)}: ${outcome.recipe.steps.join(",")}`,
    ...listDeviations(comparison).map((line) => `  ${line}`),
  ].join("\n");
}

export function printShare(part: number, whole: number): string {
  return `${part} of ${whole} (${((100 * part) / Math.max(whole, 1)).toFixed(1)} %)`;
}

export function describeFigures(tool: string, played: readonly Played[]): string {
  const comparisons = played.map(({ comparison }) => comparison);
  const countVerdicts = (wanted: Comparison["verdict"]): number =>
    comparisons.filter(({ verdict }) => verdict === wanted).length;
  const countDifferences = (wanted: string): number =>
    comparisons.flatMap(({ differences }) => differences).filter(({ kind }) => kind === wanted).length;
  const sum = (key: keyof Comparison["counts"]): number =>
    comparisons.reduce((total, { counts }) => total + counts[key], 0);
  const judged = comparisons.flatMap(({ applications }) => applications.judged);
  const sumApplications = (count: (applications: Comparison["applications"]) => number): number =>
    comparisons.reduce((total, { applications }) => total + count(applications), 0);
  const realVerdicts = [...new Set(judged)]
    .sort()
    .map((verdict) => `${judged.filter((other) => other === verdict).length} ${verdict}`);
  const untouched = sumApplications((applications) => applications.untouched);
  const applicationLines = [
    `  Applications with a verdict: ${judged.length} (${realVerdicts.join(", ")}); wrong ${sumApplications(({ verdicts }) => verdicts.length)}, without one ${sumApplications(({ unjudged }) => unjudged.length)}`,
    `  untouched, Synced Applications that are unchanged: ${printShare(untouched - countDifferences("noise"), untouched)}`,
  ];
  const notChecked = countVerdicts("notChecked");
  return [
    `${tool}: ${played.length} commits, of which the tool failed ${played.filter(({ outcome }) => outcome.errors.length > 0).length}`,
    `  verdicts that agree: ${printShare(countVerdicts("agrees"), played.length - notChecked)}`,
    `  not checked: ${printShare(notChecked, played.length)}`,
    ...(judged.length > 0 ? applicationLines : []),
    `  deleted claims, Namespaces and CRDs: ${sum("losses")}, unreported ${countDifferences("loss")}`,
    `  objects created, replaced or deleted: ${sum("objects")}; wrong actions ${countDifferences("object")}`,
    `  changed values compared: ${sum("values")}; wrong values ${countDifferences("value")}, wrong owners ${countDifferences("owner")}`,
    `  commits without any difference: ${printShare(comparisons.filter(({ differences }) => differences.length === 0).length, played.length)}`,
  ].join("\n");
}
