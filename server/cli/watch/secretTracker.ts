/** Keeps the values of the Secrets beside a watched object up to date, since a rotation changes both. */

import { asMap, listScalarTexts, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Secrets } from "../../../shared/masking/hiddenValues.ts";
import { isPlainText } from "../../../shared/masking/settingValues.ts";
import type { SecretsResult } from "../../applyPlan/liveState/public.ts";

export interface SecretTracker {
  /** Resolves to the secrets to hide in the next version. Former ones stay, since the previous version has them. */
  update(version: Value | undefined): Promise<SecretsResult>;
}

const timePattern = /^\d{4}-\d\d-\d\dT[\d:.]{8,18}Z$/;

/** Reads the Secrets again only for a version with a new text, so that a changed count or time costs no request. */
export function createSecretTracker(
  firstVersion: Value,
  firstSecrets: Secrets,
  read: (version: Value) => Promise<SecretsResult>,
): SecretTracker {
  let texts = listDistinctTexts(firstVersion);
  const secretsByText = new Map(firstSecrets.map((secret) => [secret.text, secret]));
  return {
    async update(version) {
      const formerTexts = texts;
      texts = listDistinctTexts(version ?? null);
      if (version !== undefined && [...texts].some((text) => !formerTexts.has(text))) {
        const result = await read(version);
        if ("problem" in result) return result;
        for (const secret of result.secrets) secretsByText.set(secret.text, secret);
      }
      return { secrets: [...secretsByText.values()] };
    },
  };
}

function listDistinctTexts(object: Value): ReadonlySet<string> {
  const parts = [
    ...[...asMap(object)].flatMap(([key, value]) => (key === "metadata" ? [] : [value])),
    ...["labels", "annotations"].map((key) => valueAt(object, "metadata", key)),
  ];
  return new Set(parts.flatMap(listScalarTexts).filter((text) => !isPlainText(text) && !timePattern.test(text)));
}
