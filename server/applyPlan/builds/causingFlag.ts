/** Finds the `--set` flag from which a finding's value comes. */

import { isCollection, listScalarTexts } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { findFieldBase } from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { findFieldSource } from "../../desiredState/render/public.ts";
import type { TracedFinding } from "./chartFindings.ts";

/**
 * Such as "--set image.tag". A flag counts only if it fills a part of the field that the live value lacks. A deployer
 * also passes flags to Helm, but its user wrote those in a file.
 */
export function findCausingFlag({ build, object, snapshot, finding }: TracedFinding): string | undefined {
  if (object === undefined || snapshot === undefined || build.deployer !== undefined) return undefined;
  const { type } = snapshot.kind;
  const path = finding.causePath ?? finding.path;
  const flags = findFieldSource(object, path, type)?.flags;
  if (flags === undefined) return undefined;
  const isContested = finding.contested !== undefined;
  if (!isContested && isCollection(valueAtPath(snapshot.object.value, path, type))) return undefined;
  const hasLive = createPartTest(listScalarTexts(valueAtPath(getUpToDateLiveObject(snapshot.live), path, type)));
  const differing = flags.filter(({ text }) => !hasLive(text));
  // Of several, the one that was applied before is the one that somebody has changed since.
  const base = differing.length > 1 ? findFieldBase(snapshot, path) : undefined;
  const wasApplied = createPartTest(base?.kind === "proven" ? listScalarTexts(base.value) : []);
  return (differing.find(({ text }) => wasApplied(text)) ?? differing.at(-1))?.name;
}

/** Tests whether a text is one of the scalars, one of their lines, or made of their words. */
function createPartTest(scalars: readonly string[]): (text: string) => boolean {
  const splitWords = (text: string): readonly string[] => text.split(/[\s/:@=,"']+/).filter(Boolean);
  const lines = new Set(scalars.flatMap((scalar) => scalar.split("\n")));
  const words = new Set(scalars.flatMap((scalar) => (scalar.trim().includes("\n") ? [] : splitWords(scalar))));
  return (text) => lines.has(text) || (text !== "" && splitWords(text).every((word) => words.has(word)));
}
