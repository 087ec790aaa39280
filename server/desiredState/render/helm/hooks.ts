/**
 * Selects the hooks that an install or upgrade runs. Helm prints all of a chart's hooks, including tests and those of
 * an uninstall.
 */

import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { hookAnnotation, readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { Release } from "./release.ts";
import { type HelmObject, parseHelmOutput } from "./yaml.ts";

/**
 * Whether the rendering includes the hooks that the install or upgrade runs. False for `helm template`, and if hooks
 * are turned off for the operation.
 */
export function plansHooks({ operation, skipsHooksOn }: Release): boolean {
  return operation !== "template" && skipsHooksOn?.includes(operation ?? "upgrade") !== true;
}

interface HookSelection {
  readonly output: string;
  readonly notes: readonly string[];
  /** The hooks that this operation does not run, such as those of an uninstall. */
  readonly idleHooks: readonly HelmObject[];
}

/**
 * Returns the output without the hooks that do not run. A tool that only templates the chart runs hooks by its own
 * rules, so they are left out with a note, unless `includeHooks` keeps them.
 */
export function selectHooks(output: string, release: Release): HookSelection {
  const { operation = "upgrade", includeHooks } = release;
  if (includeHooks === true || !output.includes(hookAnnotation)) return { output, notes: [], idleHooks: [] };
  const eventPattern = new RegExp(
    `\\b(?:pre|post)-${operation === "template" ? "(?:install|upgrade)" : operation}\\b`,
    "i",
  );
  const uncheckedKinds = new Set<string>();
  const idleHooks: HelmObject[] = [];
  const keptDocuments = splitDocuments(output).filter(({ text }) => {
    if (!text.includes(hookAnnotation)) return true;
    const [object, ...otherObjects] = parseHelmOutput(text).objects;
    const events = object && otherObjects.length === 0 ? readHookEvents(object.locatedValue.value) : undefined;
    if (object === undefined || events === undefined) return true;
    if (includeHooks) {
      const deploys = eventPattern.test(events);
      if (!deploys) idleHooks.push(object);
      return deploys;
    }
    if (operation === "template" && eventPattern.test(events))
      uncheckedKinds.add(stringAt(object.locatedValue.value, "kind") ?? "");
    const runs = plansHooks(release) && eventPattern.test(events);
    if (!runs && operation !== "template") idleHooks.push(object);
    return runs;
  });
  return {
    output: keptDocuments.map(({ text }) => text).join(""),
    idleHooks,
    notes:
      uncheckedKinds.size === 0
        ? []
        : [`the chart's hooks (${formatList([...uncheckedKinds].sort())}) are not checked`],
  };
}
