/**
 * Finds out what a reference from values.schema.json to another document means for the release. Some versions of Helm
 * follow it, some refuse the chart, and some refuse only a file. We follow none, so the release fails or is not fully
 * checked.
 */

import type { RenderProblem } from "../model.ts";
import { hasOtherHelm } from "./certainFailures.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import type { HelmInputs, HelmRunChanges, HelmRunner } from "./model.ts";
import { isExternalReference, isIdKeyword, makeOfflineSchema } from "./valuesSchema.ts";

/** Neither address can be opened, so a Helm that follows references reads nothing and connects to no host. */
const unreadableFile = "file:///dev/null/schema.json";
const hostlessAddress = "https:///schema.json";
const webAddressPattern = /^https?:/i;
const helmRefusal = "external schema $ref resolution is not supported";

/**
 * Returns the schema with such an address for each reference that Helm surely has to load, and without the other
 * external ones. Helm then decides itself whether it reaches such a reference, and whether it refuses that.
 */
export function makeReferenceProbe(file: ChartFile): string {
  const ownNames = new Set(["values.schema.json"]);
  let hasWebBase = false;
  try {
    const schema: unknown = JSON.parse(getChartFileText(file), (key, value: unknown) => {
      if (!isIdKeyword(key) || typeof value !== "string") return value;
      ownNames.add(toDocumentName(value));
      hasWebBase ||= webAddressPattern.test(value);
      return value;
    });
    return JSON.stringify(schema, (key, value: unknown) => {
      if (typeof value !== "string") return value;
      if (isIdKeyword(key)) return undefined;
      if (!isExternalReference(key, value)) return value;
      // A bundled schema holds the documents that it refers to, and Helm has those of the standard.
      const name = toDocumentName(value);
      const mayBeAtHand = name === "" || ownNames.has(name) || /^urn:|^https?:\/\/json-schema\.org\//i.test(value);
      if (mayBeAtHand) return undefined;
      return webAddressPattern.test(value) || (hasWebBase && !URL.canParse(value)) ? hostlessAddress : unreadableFile;
    });
  } catch {
    return "{}";
  }
}

/** The last segment of an address, which stays the same whichever base URL it is resolved against. */
function toDocumentName(address: string): string {
  const [document = ""] = address.split("#", 1);
  return document.slice(document.lastIndexOf("/") + 1);
}

/** Reports the schemas that Helm was given only in part. `firstRun` describes the run that printed the objects. */
export async function reportSchemaReferences(
  { chart, release }: HelmInputs,
  schemas: readonly ChartFile[],
  firstRun: HelmRunChanges,
  runHelm: HelmRunner,
): Promise<readonly RenderProblem[]> {
  if (schemas.every((file) => makeOfflineSchema(file).isComplete)) return [];
  const gap = {
    code: "helm",
    ...chart.declaredAt,
    message: "Helm may fail: values.schema.json refers to other schemas, which are not fetched",
    nextStep: "Put those schemas into the file, or skip Helm's schema validation",
  } as const;
  // A controller has a Helm of its own, and an unknown value may switch the subchart with that schema off.
  if (hasOtherHelm(release) || !firstRun.validatesSchema) return [gap];
  const result = await runHelm({ ...firstRun, listsExtras: false, probesReferences: true });
  if (!("stderr" in result && result.stderr.includes(helmRefusal))) return [gap];
  return [
    { ...gap, failure: { detail: "the chart's values.schema.json refers to another schema, which your Helm refuses" } },
  ];
}
