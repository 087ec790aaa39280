import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { ApplyDeclaration } from "../../io/files/public.ts";
import type { ReleaseLocation } from "./applyUnit.ts";

/** Empty unless a helmfile or a HelmRelease declares the unit. */
export function locateDeclaredRelease({ tool, name, value }: ApplyDeclaration): readonly ReleaseLocation[] {
  if (tool === "helmfile") return [{ name, namespace: stringAt(value, "namespace") }];
  return stringAt(value, "kind") === "HelmRelease"
    ? [{ name, namespace: stringAt(value, "metadata", "namespace") }]
    : [];
}
