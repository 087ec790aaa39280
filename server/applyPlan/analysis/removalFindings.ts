/** Chooses source locations for findings about removed objects, which no longer appear in any file. */

import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { hookAnnotation, readHookEvents } from "../../../shared/manifest/helmMetadata.ts";
import { containsOffset, type Range } from "../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { type DeletionRow, mayBeDeleted } from "../../../shared/ownership/model/deletion.ts";
import { composeFindingHeadline } from "../../../shared/ownership/model/finding.ts";
import type { LiveSource } from "../../../shared/ownership/model/snapshot.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { escapeMarkdown } from "../../checks/printers/public.ts";
import { describeDeletions, explainPrunedObject } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  findDeployer,
  getToolProfile,
  indexObjectKeys,
  type NoLongerRenderedObject,
  type NotCheckedReason,
  type RenderedObjectKey,
  type RunningHook,
  readRunningHook,
} from "../../desiredState/deployers/public.ts";
import {
  createDisablingValueFinder,
  type DisablingChartValue,
  gapCauseByRefusalCode,
  plansHooks,
} from "../../desiredState/render/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { DocumentCache } from "../openFiles/documentCache.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding } from "../types/findings.ts";
import type { LocatedHover } from "../types/session.ts";
import {
  findChartOfLiveObject,
  type IncludedChart,
  listIncludedCharts,
  locateChartLine,
  toSourceLocation,
} from "./chartLines.ts";
import { createDeletionFinding } from "./deletionFinding.ts";

interface RemovalLocation {
  readonly file: string;
  /** Without a range, the finding is shown at the top of the file. */
  readonly range?: Range;
  /** Set if no Helm value is known to cause the removal. An edit in another file may then be the cause. */
  readonly isCauseUnknown?: true;
  readonly isAtChartValue?: DisablingChartValue["isAtChartValue"];
}

/** A row of an inventory, about which its deployer was asked. */
export interface RemovedObject extends DeletionRow, RemovalLocation, Pick<NoLongerRenderedObject, "isRehashed"> {
  readonly successor: NoLongerRenderedObject["successor"];
  /** Absent if the object could not be read. */
  readonly source?: LiveSource;
}

/** A hook of a Helm release, located at its hook annotation. */
interface ReleaseHook extends RemovalLocation {
  readonly key: ObjectKey;
  /** Undefined if the upgrade does not run it. */
  readonly running: RunningHook | undefined;
}

export interface RenderedUnitSummary {
  readonly objects: readonly RenderedObjectKey[];
  readonly hooks: readonly ReleaseHook[];
  /** The parts that were not rendered. The real apply may send more objects of their `kinds`, or else of any. */
  readonly omissions: readonly NotCheckedReason[];
  /** Whether the upgrade reuses stored values that the chart did not get. They may enable any object. */
  readonly hasUnknownValues: boolean;
  /** See `Rendering.hasKnownSource`. */
  readonly isSourceAssumed: boolean;
  /**
   * Whether an input of a Flux build is encrypted with SOPS. Flux computes the hash in a generated object's name from
   * the decrypted text, so that name is unknown here.
   */
  readonly hasEncryptedInput: boolean;
  /** Where a finding about the whole unit is shown. */
  readonly defaultLocation: RemovalLocation;
  readonly includedCharts: readonly IncludedChart[];
  /** Finds the Helm value that stops the chart from rendering an object. */
  readonly findDisablingHelmValue: ((key: ObjectKey) => DisablingChartValue | undefined) | undefined;
}

/**
 * Findings and hovers for removed objects. In each method, `appliedFile` is the file itself, or the rendered unit that
 * the file is an input of.
 */
export interface RemovalFindings {
  /**
   * Lists the removal findings to show in `file`. A replaced object is left out: the rule reports it on the object that
   * replaces it.
   */
  listFindingsIn(file: OpenFile, appliedFile: OpenFile): readonly ObjectFinding<FileFinding>[];
  /**
   * Lists the removal findings that are located in the file at `originPath`, moved to the top of `file`. Findings that
   * `listFindingsIn` already returns for `file` are left out.
   */
  listRelocatedFindings(
    originPath: string,
    file: OpenFile,
    appliedFile: OpenFile,
  ): readonly ObjectFinding<FileFinding>[];
  hoverAt(file: OpenFile, appliedFile: OpenFile, offset: number): LocatedHover | undefined;
  /** A sentence on the objects that the apply deletes, if there are any. */
  describeDeletions(appliedFile: OpenFile): string | undefined;
}

const hookAnnotationPointer = toJsonPointer(["metadata", "annotations", hookAnnotation]);

export function summarizeUnit(renderedUnit: RenderedUnit): RenderedUnitSummary {
  const { path, rendering, release, unit } = renderedUnit;
  const { files } = rendering;
  // A hook is not part of its release, so Helm deletes an object that turns into one.
  const isHelmHook = (value: Value): boolean =>
    release !== undefined && plansHooks(release) && readHookEvents(value) !== undefined;
  const deployer = findDeployer({ controller: renderedUnit.deployer });
  const members = rendering.objects.filter(({ value }) => !isHelmHook(value) && deployer?.hooks?.drops(value) !== true);
  const objects = members.map(({ value, sources }) => ({ ...readObjectKey(value), file: sources.get("")?.file }));
  const file = files.has(path) ? path : release === undefined ? objects[0]?.file : undefined;
  // If the file declares the deployer object, point at that object rather than at the top of the file, since other YAML
  // documents may come before it.
  const isDeclaration = file === undefined || (unit.declaration !== undefined && file === unit.declaredAt.file);
  // Create the finder lazily, so that the templates are read only if an object is missing.
  const getFinder = memoize((chart: NonNullable<typeof release>) => createDisablingValueFinder(chart, files));
  const defaultLocation = (release && locateChartLine(release, files)) ?? (isDeclaration ? unit.declaredAt : { file });
  const runningHooks = rendering.objects
    .filter(({ value }) => isHelmHook(value))
    .map(({ value, sources }): ReleaseHook => {
      const source = sources.get(hookAnnotationPointer) ?? sources.get("");
      return {
        key: readObjectKey(value),
        running: readRunningHook(value),
        ...(source?.file ? toSourceLocation(source) : defaultLocation),
      };
    });
  // A SOPS-encrypted manifest is rendered as an object of its own, so it does not affect a generator's name hash.
  const encryptedManifests = new Set(
    members.flatMap(({ value, sources }) => (valueAt(value, "sops") ? (sources.get("")?.file ?? []) : [])),
  );
  return {
    objects,
    hooks: [...runningHooks, ...(rendering.idleHooks ?? []).map((hook) => ({ ...hook, running: undefined }))],
    omissions: (rendering.refusal ? [rendering.refusal] : (rendering.leftOut ?? [])).map(
      ({ code, kinds, message, nextStep }) => ({
        cause: gapCauseByRefusalCode[code],
        reason: message,
        ...(kinds && { kinds }),
        ...(nextStep && { nextStep }),
      }),
    ),
    hasUnknownValues: rendering.storedValues === "unknown",
    isSourceAssumed: rendering.hasKnownSource !== true,
    hasEncryptedInput:
      release === undefined &&
      renderedUnit.deployer !== undefined &&
      getToolProfile(renderedUnit.deployer).folders.decryptsSops === true &&
      [...files].some(([input, text]) => text.includes("ENC[AES256_GCM,") && !encryptedManifests.has(input)),
    defaultLocation,
    includedCharts: listIncludedCharts(renderedUnit),
    findDisablingHelmValue: release && ((key) => getFinder(release)(key)),
  };
}

/** Finds the hook that the chart renders under the name of a removed object. */
export function findHookOfSameName({ hooks }: RenderedUnitSummary, key: ObjectKey): ReleaseHook | undefined {
  return hooks.find((hook) => hook.key.name === key.name && indexObjectKeys([hook.key]).has(key));
}

/** Returns where to report the removal of a live object that cannot be traced to a Helm value. */
export function locateUntracedRemoval(
  { includedCharts, defaultLocation }: RenderedUnitSummary,
  liveObject: Value,
): RemovalLocation {
  const { file, range } = findChartOfLiveObject(includedCharts, liveObject) ?? defaultLocation;
  return { file, ...(range && { range }), isCauseUnknown: true };
}

export function createRemovalFindings(
  documentCache: DocumentCache,
  getRemovals: (appliedFile: OpenFile) => readonly RemovedObject[],
): RemovalFindings {
  /** Whether the user may just have removed the object by editing this file. */
  function mayBeRemovedByEditIn(file: OpenFile, { key, isCauseUnknown }: RemovedObject): boolean {
    const [documentsAtOpen = []] = file.earlierParts;
    if (documentsAtOpen === file.parts || !isCauseUnknown) return false;
    // An overlay may put a prefix or suffix around the name.
    const isMatch = ({ key: declaredKey }: { readonly key: ObjectKey }): boolean =>
      declaredKey.kind === key.kind && key.name.includes(declaredKey.name);
    const countMatches = (documents: OpenFile["parts"]): number =>
      documentCache.listSummaries(documents).filter(isMatch).length;
    return (
      ["kustomization", "values", "template"].includes(file.role.kind) ||
      countMatches(documentsAtOpen) > countMatches(file.parts)
    );
  }

  function listFindingsIn(file: OpenFile, appliedFile: OpenFile): readonly ObjectFinding<FileFinding>[] {
    const belongsInFile = (removal: RemovedObject): boolean =>
      removal.successor === undefined
        ? removal.file === file.path || mayBeRemovedByEditIn(file, removal)
        : removal.successor.file !== file.path && mayBeRemovedByEditIn(file, removal);
    return getRemovals(appliedFile).flatMap((removal) => {
      const finding = belongsInFile(removal) ? createRemovalFinding(file, removal) : undefined;
      if (finding === undefined) return [];
      const homeFile = removal.successor?.file ?? removal.file;
      return homeFile === file.path ? finding : { ...finding, homeFile };
    });
  }

  return {
    listFindingsIn,
    listRelocatedFindings: (originPath, file, appliedFile) =>
      getRemovals(appliedFile)
        .filter(
          (removal) =>
            removal.file === originPath && removal.successor === undefined && !mayBeRemovedByEditIn(file, removal),
        )
        .flatMap((removal) => createRemovalFinding(file, removal) ?? []),
    hoverAt(file, appliedFile, offset) {
      const finding = listFindingsIn(file, appliedFile).find(({ range }) => containsOffset(range, offset));
      const removal = getRemovals(appliedFile).find(({ key }) => key === finding?.object);
      if (finding === undefined || removal === undefined) return undefined;
      const markdown = escapeMarkdown(explainPrunedObject(removal));
      return { markdown, range: finding.range, actions: [], fixes: [], fixLinksOffset: offset };
    },
    describeDeletions(appliedFile) {
      const deletions = getRemovals(appliedFile).filter(mayBeDeleted);
      return deletions.length === 0 ? undefined : composeFindingHeadline(describeDeletions(deletions));
    },
  };
}

/** Creates the finding for a removal, located in `file`. Returns undefined if the user has suppressed it. */
export function createRemovalFinding(file: OpenFile, removal: RemovedObject): ObjectFinding<FileFinding> | undefined {
  const range = (removal.file === file.path ? removal.range : undefined) ?? locateFileAnchorKey(file);
  const finding = createDeletionFinding(removal, { range }, file);
  return finding && { ...finding, object: removal.key, document: 0, item: 0 };
}

/** Returns the range of a kustomization's `resources` key, or else of the file's first top-level key. */
export function locateFileAnchorKey({ text, role }: OpenFile): Range {
  const keyMatch = (role.kind === "kustomization" ? /^resources/m.exec(text) : null) ?? /^\w+/m.exec(text);
  return keyMatch === null ? { start: 0, end: 0 } : { start: keyMatch.index, end: keyMatch.index + keyMatch[0].length };
}
