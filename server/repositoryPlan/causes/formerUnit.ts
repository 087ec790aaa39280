/** Renders a unit of the base, to learn its files and where each object came from. */

import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import type { Sides } from "../changes/changedInputs.ts";

/** A unit as the base revision renders it. File paths are translated to those of the working tree. */
interface FormerUnit {
  readonly files: readonly string[];
  findOrigin(object: ObjectKey): string | undefined;
}

/** Undefined if the rendering is not fully known. */
export async function renderFormerUnit(
  { base, revision }: Sides,
  formerUnit: ApplyUnit | undefined,
): Promise<FormerUnit | undefined> {
  if (formerUnit === undefined || formerUnit.source.kind === "files" || formerUnit.source.kind === "unavailable")
    return undefined;
  const rendered = await base
    .index([formerUnit])
    .then(() => base.render(formerUnit, { trace: "objects" }))
    .catch(() => undefined);
  if (rendered === undefined || rendered.rendering.refusal !== undefined) return undefined;
  const { files, objects } = rendered.rendering;
  const origins = objects.map(({ value, sources }) => ({ ...readObjectKey(value), file: sources.get("")?.file ?? "" }));
  return {
    files: [...files.keys()].map((file) => toWorkingTreePath(revision, file)),
    findOrigin({ kind, name, namespace }) {
      const namesakes = origins.filter((origin) => origin.name === name && origin.kind === kind);
      const origin = namesakes.find((one) => one.namespace === namespace) ?? namesakes[0];
      return origin && toWorkingTreePath(revision, origin.file);
    },
  };
}
