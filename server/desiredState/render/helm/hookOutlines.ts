/**
 * Summarizes the hooks that the release's operation does not run, each as its identity and a digest, so that a
 * comparison of revisions notices their edits.
 */
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { asMap, fromPlainJson, stringAt, type Value, withEntry } from "../../../../shared/fieldpath/value.ts";
import { hookAnnotation, readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import { hashWithProcessKey } from "../../../io/files/processDigest.ts";
import { type Chart, findTemplate } from "./chart.ts";
import type { HelmObject } from "./yaml.ts";

/**
 * Summarizes each hook as its identity and a digest. Test hooks are left out, since they deploy nothing. A hook is
 * taken to contain random values if Helm printed it differently in `secondRun`.
 */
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
 * since they change with every version of a chart. For a hook with random values, pass `templateText`: the template is
 * then hashed instead, since the output differs on each run.
 */
function outlineIdleHook({ locatedValue: { value }, template }: HelmObject, templateText: string | undefined): Value {
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const kind = stringAt(value, "kind") ?? "";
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
