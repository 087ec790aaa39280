/**
 * Outlines the hooks that the release's operation does not run, so that a comparison of revisions notices their edits.
 */
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { asMap, fromPlainJson, stringAt, type Value, withEntry } from "../../../../shared/fieldpath/value.ts";
import { hookAnnotation, readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import { hashWithProcessKey } from "../../../io/files/processDigest.ts";
import { type Chart, findTemplate } from "./chart.ts";
import type { HelmObject } from "./yaml.ts";

/** Leaves out tests, which deploy nothing. `secondRun` shows which hooks have random values. */
export function outlineIdleHooks(
  hooks: readonly HelmObject[],
  chart: Chart,
  secondRun: { readonly hasRandomValues: boolean; readonly output: string | undefined },
): readonly Value[] {
  return hooks.flatMap((hook) => {
    if (readHookEvents(hook.locatedValue.value)?.startsWith("test")) return [];
    const isRandom = secondRun.hasRandomValues && secondRun.output?.includes(hook.text) !== true;
    return [
      outlineIdleHook(hook, isRandom ? (findTemplate(chart, hook.template)?.file.content.toString() ?? "") : undefined),
    ];
  });
}

/**
 * Returns the hook's identity with a digest in place of its content, which may hold secret values. Labels are left out,
 * since they change with every version of a chart. A hook with random values is known by its template, whose text is
 * `templateText`.
 */
function outlineIdleHook({ locatedValue: { value }, template }: HelmObject, templateText: string | undefined): Value {
  const [apiVersion = "", kind = ""] = ["apiVersion", "kind"].map((key) => stringAt(value, key));
  const name = (templateText === undefined ? stringAt(value, "metadata", "name") : undefined) ?? `of ${template}`;
  const namespace = stringAt(value, "metadata", "namespace") ?? null;
  const digest = hashWithProcessKey(Buffer.from(templateText ?? printJson(withoutLabels(value))));
  return fromPlainJson({
    apiVersion,
    kind,
    metadata: { name, namespace, annotations: { [hookAnnotation]: readHookEvents(value) ?? "", digest } },
  });
}

function withoutLabels(object: Value): Value {
  const fields = asMap(object);
  return withEntry(fields, "metadata", withEntry(asMap(fields.get("metadata")), "labels", undefined));
}
