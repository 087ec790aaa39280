/**
 * Says what is unknown about a unit's apply in the base. Invariant: a unit without such a gap has all its objects in
 * the simulation.
 */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { maxDocumentLength } from "../../../shared/manifest/parseDocument.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { listRenderProblems } from "../../applyPlan/builds/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { decodeText, getErrorCode, type Mount, readRegularFile, toMountPath } from "../../io/files/public.ts";
import type { Sides } from "../changes/changedInputs.ts";
import type { BaseGap } from "../changes/unreadableInputs.ts";

export function describeUnrendered({ name }: ApplyUnit, code: BaseGap["code"] = "failed"): BaseGap {
  return { code, message: `${name} could not be rendered on the base branch` };
}

/** Lists what a rendering may lack: the objects of its problems, and those whose names are known only at apply time. */
export function listMissingObjects(rendered: RenderedUnit): readonly BaseGap[] {
  const { unit, rendering } = rendered;
  const problemGaps = listRenderProblems(rendered).flatMap(({ code, kinds }) =>
    kinds?.length === 0 ? [] : { ...describeUnrendered(unit, code), ...(kinds && { kinds }) },
  );
  const kinds = rendering.objects.flatMap(({ value }) =>
    ["name", "namespace"].some((field) => nameContainsPlaceholder(stringAt(value, "metadata", field) ?? ""))
      ? (stringAt(value, "kind") ?? [])
      : [],
  );
  const message = `some names that ${unit.name} had on the base branch are only known at apply time`;
  return kinds.length === 0 ? problemGaps : [...problemGaps, { code: "helm", kinds, message }];
}

/** Selects the base's gaps that the head's rendering does not report already, without duplicates. */
export function selectNewGaps(baseGaps: readonly BaseGap[], head: RenderedUnit): readonly BaseGap[] {
  const gaps = [...listMissingObjects(head)];
  const headCount = gaps.length;
  for (const gap of baseGaps) {
    const covers = ({ code, kinds }: BaseGap): boolean =>
      code === gap.code && (kinds === undefined || gap.kinds?.every((kind) => kinds.includes(kind)) === true);
    if (!gaps.some(covers)) gaps.push(gap);
  }
  return gaps.slice(headCount);
}

/**
 * Whether the unit is declared by a template that exists in the base but could not be rendered there. This applies only
 * to a chart that deploys itself. The base's version of that chart may have named another repository, for example.
 */
export function wasUnrendered({ base, revision }: Sides, { parent, declaredAt }: ApplyUnit): boolean {
  const formerFile = toMountPath(revision, declaredAt.file);
  if (!parent?.isBootstrap || !base.inputTexts.has(formerFile)) return false;
  return base.catalog.findUnitsUsing(formerFile).some(({ source }) => source.kind === "unavailable");
}

/**
 * Whether the base's version of the unit's declaring file does not parse. The base may then have declared the unit,
 * although the unit was not found there.
 */
export async function mayHideDeclaration(
  base: Omit<Mount, "entries">,
  { declaration, parent }: ApplyUnit,
): Promise<boolean> {
  // Skip templates: they never parse as YAML, and their chart's gaps already say what is unknown.
  if (declaration?.isManifest !== true || parent !== undefined) return false;
  return readRegularFile(toMountPath(base, declaration.file), maxDocumentLength).then(
    (content) => readDocumentsAsKubectl(decodeText(content)).error !== undefined,
    (error: unknown) => getErrorCode(error) === "EFBIG",
  );
}
