/** Separates hooks from Helm's output. Helm deletes and creates them on each run, so they are no objects of the release. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { formatList } from "../../../shared/ownership/words.ts";
import type { Release } from "./release.ts";
import { parseHelmOutput } from "./yaml.ts";

const hookAnnotation = "helm.sh/hook";

/** Returns the output without hooks, and a note if an install or upgrade may run any. With `includeHooks` they are applied as objects. */
export function separateHooks(
  output: string,
  { operation, includeHooks }: Release,
): { readonly output: string; readonly notes: readonly string[] } {
  if (includeHooks || !output.includes(hookAnnotation)) return { output, notes: [] };
  const eventPattern = new RegExp(`\\b(?:pre|post)-${operation === "install" ? operation : "(?:install|upgrade)"}\\b`, "i");
  const kinds = new Set<string>();
  const keptDocuments = splitDocuments(output).filter(({ text }) => {
    const [object, ...otherObjects] = text.includes(hookAnnotation) ? parseHelmOutput(text).objects : [];
    const events = object && otherObjects.length === 0 ? readEvents(object.locatedValue.value) : undefined;
    if (events !== undefined && eventPattern.test(events)) kinds.add(stringAt(object?.locatedValue.value, "kind") ?? "");
    return events === undefined;
  });
  return {
    output: keptDocuments.map(({ text }) => text).join(""),
    notes: kinds.size === 0 ? [] : [`the chart's hooks (${formatList([...kinds].sort())}) are not checked`],
  };
}

function readEvents(object: Value): string | undefined {
  return stringAt(object, "metadata", "annotations", hookAnnotation);
}
