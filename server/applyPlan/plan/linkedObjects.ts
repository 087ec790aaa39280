/**
 * Pairs the planned objects of a file with their manifests and live objects, for the checks that relate one object to
 * another.
 */

import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { DocumentText } from "../../../shared/manifest/documents.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { type Range, shiftRange } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { FindingStatement, Severity } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type LiveSource } from "../../../shared/ownership/model/snapshot.ts";
import { type ManifestLinks, readManifestLinks } from "../../../shared/ownership/refusals/references.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { jsonPointerToFieldPath } from "../../../shared/typed/atPath.ts";
import { createFindingUnlessSuppressed, type UnitRule } from "../../checks/rules/public.ts";
import type { SequenceStep } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { maskDocumentSecrets } from "../openFiles/documentCache.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import type { ObjectFinding, PlanFinding } from "../types/findings.ts";
import type { FieldSite } from "../types/links.ts";
import type { RuleSettings } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { getPlanFileName, type PlanContext } from "./fragment.ts";
import { predictBeforeAfterStates } from "./states.ts";

export interface LinkedObject {
  readonly planned: PlannedObject;
  readonly file: OpenFile;
  readonly build: UnitBuild | undefined;
  /** The object's key, with the namespace that it has in the cluster. */
  readonly key: ObjectKey;
  readonly source: LiveSource | undefined;
  readonly isAbsent: boolean;
  getLive(): Value | undefined;
  /** Null for an object that the unit no longer has. */
  getManifest(): Value;
  getLinks(isChanged: boolean): ManifestLinks;
  getStep(): SequenceStep;
  /** The object after the apply, with what other managers keep. */
  predictResult(): Value | undefined;
  /**
   * Whether the field at this JSON pointer is known. False if the field depends on a rendering input that is not
   * available, or if the field is a list or map to which such an input may add items.
   */
  isKnown(pointer: string): boolean;
  locate(pointer: string): FieldSite;
}

export function linkObjects(
  { analysis, sources: { live, kinds, documentCache, pruning } }: PlanContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  objects: readonly PlannedObject[],
): LinkedObject[] {
  const manifestsByKey = new Map(
    file.parts.flatMap((document, index) =>
      analysis.listObjects(file, document).map((one) => [one.summary.key, { one, index }] as const),
    ),
  );
  // A removed object was read under the key in its inventory, which may lack the namespace.
  const removedObjects = objects.some(({ removal }) => removal) ? (pruning.getRemovals(file)?.objects ?? []) : [];
  const removedByKey = new Map(removedObjects.map((removed) => [removed.key, removed.live]));
  const parse = ({ yamlDocument, objectIndex }: LocatedObject) =>
    documentCache.document(yamlDocument).objects[objectIndex];
  return objects.map((planned) => {
    const { one: located, index = -1 } = manifestsByKey.get(planned.object) ?? {};
    const rendered = build?.rendering.objects[index];
    const getManifest = (): Value => rendered?.value ?? (located && parse(located)?.value) ?? null;
    const getAnswer = () => live.answer(file.target, planned.object);
    const status = planned.live !== undefined && "source" in planned.live ? planned.live : getAnswer();
    const source = "source" in status ? status.source : undefined;
    const getLive = (): Value | undefined => removedByKey.get(planned.object) ?? getUpToDateLiveObject(getAnswer());
    const namespace =
      planned.object.namespace ??
      (source?.from === "cluster" ? source.namespace : stringAt(getLive(), "metadata", "namespace")) ??
      file.target.namespace;

    const isHook =
      planned.hook !== undefined || (planned.unnamed !== undefined && planned.comparison?.hasHookAnnotation === true);
    let step: SequenceStep | undefined;

    function locate(pointer: string): FieldSite {
      const { type } = kinds.getKindInfo(file.target, planned.object.apiVersion, planned.object.kind);
      const settings = { levels: file.levels, ignores: file.ignores };
      const plainFile = { ...settings, file: getPlanFileName(file), text: file.text };
      if (build === undefined && located !== undefined) {
        const { text, start } = located.yamlDocument;
        return locateLazily(
          plainFile,
          { text, start },
          { objectIndex: located.objectIndex, pointer, type, objectRange: planned.range },
        );
      }
      const path = jsonPointerToFieldPath(getManifest() ?? getLive() ?? null, pointer, type);
      if (build === undefined) return { ...plainFile, path, range: planned.range, value: undefined };
      const origin = rendered?.sources.get(pointer);
      const field = origin && !build.rendering.outside?.has(origin.file) ? origin : undefined;
      const { file: sourceFile, range } = field ? { file: field.file, range: field.key ?? field.value } : planned;
      const text = build.rendering.files.get(sourceFile) ?? "";
      return {
        ...settings,
        path,
        file: sourceFile,
        text,
        range,
        value: field?.isDeclaration ? undefined : field?.value,
      };
    }

    return {
      planned,
      file,
      build,
      source,
      getLive,
      getManifest,
      locate,
      key: { ...planned.object, namespace },
      isAbsent: status.state === "absent",
      getLinks: (isChanged) =>
        (rendered ? undefined : located?.yamlDocument.links?.[located.objectIndex]) ??
        readManifestLinks(getManifest(), isChanged),
      getStep: () =>
        (step ??= {
          object: planned.object,
          role: planned.removal ? "removal" : isHook ? "hook" : "member",
          facts: { annotations: valueAt(getManifest(), "metadata", "annotations") },
          getLiveObject: getLive,
        }),
      predictResult() {
        const snapshot = located && analysis.getSnapshot(located);
        return snapshot && predictBeforeAfterStates(snapshot, () => undefined).after?.object;
      },
      isKnown: (pointer) =>
        !rendered?.unknownInputs?.some(
          ({ fields, incomplete, decidesExistence }) =>
            decidesExistence ||
            incomplete.includes(pointer) ||
            fields.some((field) => `${pointer}/`.startsWith(`${field}/`)),
        ),
    };
  });
}

interface FieldQuery {
  readonly objectIndex: number;
  readonly pointer: string;
  readonly type: SchemaType;
  /** The range to report if the manifest does not contain the field. */
  readonly objectRange: Range;
}

/**
 * Creates a site that parses its document only when its location is read, since few references get a finding. The site
 * keeps no reference to the session.
 */
function locateLazily(
  file: Omit<FieldSite, "path" | "range" | "value">,
  document: DocumentText,
  query: FieldQuery,
): FieldSite {
  let place: Pick<FieldSite, "path" | "range" | "value"> | undefined;
  function findPlace({ objectIndex, pointer, type, objectRange }: FieldQuery): NonNullable<typeof place> {
    const object = maskDocumentSecrets(parseDocument(document.text)).objects[objectIndex];
    const path = jsonPointerToFieldPath(object?.value ?? null, pointer, type);
    const field = object && findFieldLocations(object, path, type).at(-1);
    if (field === undefined) return { path, range: objectRange, value: undefined };
    return {
      path,
      range: shiftRange(field.key ?? field.value, document.start),
      value: shiftRange(field.value, document.start),
    };
  }
  const getPlace = (): NonNullable<typeof place> => (place ??= findPlace(query));
  return {
    ...file,
    get path() {
      return getPlace().path;
    },
    get range() {
      return getPlace().range;
    },
    get value() {
      return getPlace().value;
    },
  };
}

/** Creates a finding at a field; undefined if the user has suppressed it. */
export function createFindingAt(
  { file, range, path, ...config }: FieldSite,
  rule: UnitRule,
  object: ObjectKey,
  statement: FindingStatement & { readonly severity?: Severity },
): ObjectFinding<PlanFinding> | undefined {
  const finding = createFindingUnlessSuppressed({ ...config, object }, rule, { ...statement, path, range });
  return finding && { ...finding, file, object, related: [] };
}

/** Creates a finding at the start of an object, for a check that does not have its text. */
export function createObjectFinding(
  { object, file, range: { start } }: PlannedObject,
  rule: UnitRule,
  statement: FindingStatement & { readonly severity?: Severity },
  settings: RuleSettings,
): ObjectFinding<PlanFinding> | undefined {
  const site = { ...settings, file, range: { start, end: start }, path: fieldPath("kind"), text: "", value: undefined };
  return createFindingAt(site, rule, object, statement);
}

/** Adds a finding. One that predicts a failure makes the object fail, even if the user has downgraded it. */
export function withFinding(object: PlannedObject, finding: ObjectFinding<PlanFinding> | undefined): PlannedObject {
  if (finding === undefined) return object;
  const reported = { ...object, findings: [...object.findings, finding] };
  return finding.verdict === "fails" ? markRefused(reported) : reported;
}

export function markRefused({ notChecked: _, ...object }: PlannedObject): PlannedObject {
  return {
    ...object,
    action: "fail",
    verdict: "refused",
    notJudged: [],
    ...(object.hook && { hook: { isCounted: true } }),
    ...(object.findings.every(({ severity }) => severity !== "error") && { isFailureWaived: true }),
  };
}
