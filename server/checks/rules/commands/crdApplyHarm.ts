/**
 * Judges a forced apply of a chart's CRDs. `spec.versions` is atomic, so the chart's versions and schemas replace the
 * cluster's.
 */

import {
  asMap,
  isMap,
  maxNestingDepth,
  stringAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import type { AppliedCrd } from "../../../../shared/ownership/model/commandEffect.ts";
import { listCrdVersions } from "../../../../shared/ownership/refusals/crdMerging.ts";
import { memoize } from "../../../../shared/util/collections.ts";

/** Describes the harm of force-applying the CRDs, phrased to follow "it would"; undefined if there is none. */
export function findCrdApplyHarm(crds: readonly AppliedCrd[]): string | undefined {
  for (const { manifest, live, isUnused } of crds) {
    const name = stringAt(manifest, "metadata", "name");
    if (live === "unread") return `overwrite ${name}, which was not read`;
    const losses = isMap(manifest) && isMap(live) ? getLosses(manifest)(live) : [];
    const loss = losses.find(({ needsObjects }) => !(needsObjects && isUnused));
    if (loss !== undefined) return `${loss.text} of ${name}`;
  }
  return undefined;
}

interface Loss {
  readonly text: string;
  /** Set if it costs nothing while the kind has no objects. */
  readonly needsObjects?: true;
}

/** Memoized, because schemas are large and the check runs on each keystroke. */
const getLosses = memoize((manifest: ValueMap) => memoize((live: ValueMap) => listLosses(manifest, live)));

function listLosses(manifest: Value, live: Value): readonly Loss[] {
  const versions = listCrdVersions(manifest);
  const versionLosses = listCrdVersions(live).flatMap(({ name, served, schema }): Loss | readonly never[] => {
    const version = versions.find((candidate) => candidate.name === name);
    if (version === undefined) return { text: `remove version ${name}` };
    if (served === true && version.served === false) return { text: `stop serving version ${name}` };
    const droppedField = findDroppedField(schema, version.schema, 0);
    return droppedField === undefined
      ? []
      : { text: `drop ${droppedField.slice(1) || "the undeclared fields"} from all objects`, needsObjects: true };
  });
  const bundle = stringAt(manifest, "spec", "conversion", "webhook", "clientConfig", "caBundle");
  const liveBundle = stringAt(live, "spec", "conversion", "webhook", "clientConfig", "caBundle");
  return bundle !== undefined && liveBundle && bundle !== liveBundle
    ? [...versionLosses, { text: "overwrite the caBundle" }]
    : versionLosses;
}

const keepsUnknownKeyword = "x-kubernetes-preserve-unknown-fields";

/** Finds a field that the live schema stores and the new one prunes, as a path such as `.spec.zone`. */
function findDroppedField(liveSchema: Value | undefined, schema: Value | undefined, depth: number): string | undefined {
  if (!isMap(liveSchema) || !isMap(schema) || depth > maxNestingDepth) return undefined;
  const keepsUnknown = schema.get(keepsUnknownKeyword) === true;
  const valueSchema = schema.get("additionalProperties");
  const wasOpen = liveSchema.get(keepsUnknownKeyword) === true || isMap(liveSchema.get("additionalProperties"));
  if (wasOpen && !keepsUnknown && !valueSchema) return depth === 0 ? "" : ".*";
  const children = [
    ...[...asMap(liveSchema.get("properties"))]
      .filter(([name]) => depth > 0 || !["apiVersion", "kind", "metadata"].includes(name))
      .map(([name, liveChild]) => [`.${name}`, liveChild, valueAt(schema, "properties", name) ?? valueSchema] as const),
    ["[]", liveSchema.get("items"), schema.get("items")] as const,
    [".*", liveSchema.get("additionalProperties"), valueSchema] as const,
  ];
  for (const [step, liveChild, child] of children) {
    if (!isMap(liveChild)) continue;
    if (child === undefined && !keepsUnknown) return step;
    const droppedField = findDroppedField(liveChild, child, depth + 1);
    if (droppedField !== undefined) return step + droppedField;
  }
  return undefined;
}
