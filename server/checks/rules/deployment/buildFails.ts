import type { UnitRule } from "../rule.ts";

/**
 * kustomize, Helm, kubectl, Flux or Argo CD stops before it applies anything. For example, a listed file is missing, an
 * object is listed twice, a key is written twice, a patch has no target, a `path` was moved, a source in `valuesFrom`
 * or `substituteFrom` does not exist, or a chart calls `fail` or `required`.
 *
 * The finding appears at the line that causes the failure. For a chart's `fail`, that is the value that its condition
 * reads, if you set it.
 *
 * It is an error if you name the overlay, chart or file, or something deploys it. It is a warning for an overlay that
 * was only found in a folder, and for a suspended Flux object.
 *
 * Whatever kustomize or Helm refuses here is reported. It is "not checked" instead, with that cause, if the failure may
 * come from a `lookup`, from values that were not read, from a controller's version of the tool, or from a file that
 * only this checkout lacks: one that Git ignores, or one in a submodule or a sparse checkout.
 *
 * What to do: correct the line. If your pipeline passes more values to Helm, give them to the check too.
 */
export const buildFails: UnitRule = {
  code: "build-fails",
  severity: "error",
};
