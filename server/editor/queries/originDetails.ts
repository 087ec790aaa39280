/**
 * Looks up what the live object does not say about a value's origin: its deployer's records, its rollouts, and
 * its source line.
 */

import { pathToFileURL } from "node:url";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { chartLabelKey, parseChartLabel } from "../../../shared/manifest/helmMetadata.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { OriginSource } from "../../../shared/ownership/model/origin.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { findPlaceOfChange } from "../../../shared/ownership/wording/originText.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { LocatedObject, OpenFile } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import { type ReadObject, readDeployingUnits } from "../../applyPlan/queries/public.ts";
import type { Hover, OriginDetails, TracedField } from "../../checks/hovers/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  getRepositoryRelativeName,
  listDeployingUnits,
  deployers as tools,
} from "../../desiredState/deployers/public.ts";
import { findFieldSource } from "../../desiredState/render/public.ts";
import { raceAbort } from "../../io/async/public.ts";
import { isWithin } from "../../io/files/public.ts";
import { renderWorkspaceRelease } from "./releaseSources.ts";

/** Limits the builds for one hover, where each cluster has a Kustomization or Application of the same name. */
const maxNamesakes = 4;

/** Builds a hover again with each detail that arrives in time. One that no detail can change waits for nothing. */
export async function buildDetailedHover<Result extends Pick<Hover, "traced" | "mayNameRun" | "mayNameChange">>(
  context: QueryContext,
  object: LocatedObject,
  read: ReadObject | undefined,
  getDeadline: () => AbortSignal,
  buildHover: (details: OriginDetails) => Result | undefined,
): Promise<Result | undefined> {
  const now = context.sources.clock();
  const knownUnits = read && listDeployingUnits(read.live.live, { names: read.names, now });
  const plainHover = buildHover({ units: knownUnits });
  if (read === undefined || plainHover === undefined) return plainHover;
  const { traced, mayNameRun, mayNameChange } = plainHover;
  const needsRecords = traced !== undefined || mayNameRun;
  if (!needsRecords && !mayNameChange) return plainHover;
  const { target } = object.file;
  // Slow revisions must not use up the time of the other lookups.
  const pendingRollouts = mayNameChange
    ? raceAbort(context.sources.rollouts.read(target, read.live), getDeadline())
    : [];
  const units = needsRecords ? await readDeployingUnits(context, target, read, getDeadline) : knownUnits;
  const tracedField = needsRecords ? buildHover({ units })?.traced : undefined;
  const sourceLine = tracedField && (await findOriginLine(context, object, tracedField, getDeadline));
  return buildHover({ units, sourceLine, rollouts: await pendingRollouts });
}

/** Returns what is known when the deadline aborts. The work goes on, so a later hover finds it done. */
export async function findOriginLine(
  context: QueryContext,
  object: LocatedObject,
  { origin, path }: TracedField,
  getDeadline: () => AbortSignal,
): Promise<OriginDetails["sourceLine"]> {
  const { source } = origin;
  if (source === undefined || source.isGuess || findPlaceOfChange(origin) === undefined) return undefined;
  const deadline = getDeadline();
  const { file } = object;
  const snapshot = context.analysis.getSnapshot(object);
  const live = snapshot && getUpToDateLiveObject(snapshot.live);
  const rendering =
    source.kind === "release"
      ? renderWorkspaceRelease(
          context,
          source,
          parseChartLabel(stringAt(live, "metadata", "labels", chartLabelKey)).name,
        )
      : renderUnitsOfSource(context, file, source);
  const units = (await raceAbort(rendering, deadline)) ?? [];
  const lines = units.flatMap((unit) => findSourceLine(context, unit, object, path, live) ?? []);
  const isUnambiguous = new Set(lines.map(({ uri }) => uri)).size === 1;
  return isUnambiguous ? lines[0] : undefined;
}

async function renderUnitsOfSource(
  { sources: { files, live }, builds }: QueryContext,
  file: OpenFile,
  { kind, name, namespace }: OriginSource,
): Promise<readonly RenderedUnit[]> {
  const key = tools.find((tool) => tool.kind === kind)?.getControllerKey?.({ name, namespace });
  const liveSource = key && getUpToDateLiveObject(live.answer(file.target, key));
  const deployers = files.index
    .listDeclarations()
    .flatMap(({ deployer }) => deployer ?? [])
    .filter((deployer) => deployer.name === name && stringAt(deployer.value, "kind") === kind)
    .filter((deployer) => namespace === undefined || (deployer.namespace ?? namespace) === namespace)
    .filter(({ value }) => liveSource === undefined || readSourcePath(value) === readSourcePath(liveSource));
  if (deployers.length > maxNamesakes) return [];
  const units = await Promise.all(deployers.map((deployer) => builds.appliedBy(file, deployer)));
  // A unit that did not render may be the right one, and the others would then link to another cluster's file.
  return units.every((unit) => typeof unit === "object") ? units : [];
}

function readSourcePath(deployer: Value): string | undefined {
  return stringAt(deployer, "spec", "path") ?? stringAt(deployer, "spec", "source", "path");
}

function findSourceLine(
  { sources: { files, kinds } }: QueryContext,
  { rendering, release }: RenderedUnit,
  { file, summary: { key } }: LocatedObject,
  path: FieldPath,
  live: Value | undefined,
): OriginDetails["sourceLine"] {
  const object = rendering.objects.find(({ value }) => {
    const { kind, name, namespace = key.namespace } = readObjectKey(value);
    return kind === key.kind && name === key.name && namespace === (key.namespace ?? namespace);
  });
  const { type } = kinds.getKindInfo(file.target, key.apiVersion, key.kind);
  // A chart's default is only a guess for the source, and a wrong one if it is not the live value.
  const [rendered = null, stored = null] = [object?.value, live].map((value) => valueAtPath(value, path, type));
  if (release?.isOnlyInCluster && !equalValues(rendered, stored)) return undefined;
  const source = object && findFieldSource(object, path, type);
  const text = source && rendering.files.get(source.file);
  const { repositoryRoots } = files.getWorkspaceScope();
  if (source === undefined || text === undefined || !repositoryRoots.some((root) => isWithin(source.file, root)))
    return undefined;
  const line = createLineIndex(text).positionAt((source.key ?? source.value).start).line + 1;
  return {
    label: `${getRepositoryRelativeName(source.file, repositoryRoots)}:${line}`,
    uri: `${pathToFileURL(source.file).href}#L${line}`,
  };
}
