/** Collects the texts that are known to be settings, so that a file's lines may show them among a chart's values. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  type KnownSettings,
  listSettingTexts,
  noSettingTexts,
  type SettingTexts,
} from "../../../shared/masking/chartValues.ts";
import { collectSecrets } from "../../../shared/masking/hiddenValues.ts";
import { maskLikelySecrets } from "../../../shared/masking/likelySecrets.ts";
import { hasSecretKind } from "../../../shared/masking/maskSecret.ts";
import { listReferences } from "../../../shared/ownership/refusals/references.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { listValueSources } from "../../desiredState/deployers/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { Plan } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

/** Lists what a rendering has outside its Secrets, and all values of a chart that has no Secret. */
export function listRenderedSettings({ rendering, unit }: RenderedUnit): SettingTexts {
  const objects = rendering.objects.filter(({ value }) => !hasSecretKind(value));
  // A kept field has the cluster's value, which must not confirm a guess in a values file.
  // A CRD's schema has thousands of texts, and no setting.
  const ownObjects = objects.flatMap(({ value, keptFields = [] }) =>
    keptFields.length > 0 || stringAt(value, "kind") === "CustomResourceDefinition" ? [] : [value],
  );
  const hasSecret =
    objects.length < rendering.objects.length || listValueSources(unit.deployer).some(({ kind }) => kind === "Secret");
  const values = hasSecret ? [] : (rendering.listValuesWithoutSecret?.() ?? []);
  const hiddenTexts = new Set(collectSecrets(ownObjects).map(({ text }) => text));
  const texts = listSettingTexts([...ownObjects, ...values].map(mask));
  return {
    texts: new Set([...texts].filter((text) => !hiddenTexts.has(text))),
    references: new Set(ownObjects.flatMap(listReferences).flatMap(({ name, part }) => [name, part?.name ?? name])),
  };
}

export function collectSettings(plan: Plan): KnownSettings {
  return {
    list: () => listPlanSettings(plan),
    readsConfigMaps: listValueSources(plan.unit.deployer).some(({ kind }) => kind === "ConfigMap"),
  };
}

const listPlanSettings = memoize((plan: Plan): SettingTexts => {
  const { texts, references } = plan.listRenderedSettings?.() ?? noSettingTexts;
  return { texts: new Set([...texts, ...listSettingTexts(plan.objects.flatMap(listQuotedValues))]), references };
});

/** A finding quotes its field, also one among the values that a HelmRelease passes on. */
function listQuotedValues({ findings, secrets }: PlannedObject): readonly Value[] {
  const { written, type } = secrets?.versions ?? {};
  if (written === undefined || type === undefined || hasSecretKind(written)) return [];
  const paths = findings.flatMap(({ path, fields = [path] }) => fields).filter((path) => path.length > 0);
  const masked = paths.length === 0 ? null : mask(written);
  return paths.map((path) => valueAtPath(masked, path, type) ?? null);
}

function mask(value: Value): Value {
  return maskLikelySecrets(value, [], hashWithProcessKey);
}
