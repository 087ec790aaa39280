/** Finds the other objects that a Kustomization or HelmRelease reads, such as its source, ConfigMaps and Secrets. */

import { isSatisfiedByLive } from "../../../../shared/fieldpath/compare.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../io/cluster/ports.ts";
import type { ControllerObject } from "../deployer.ts";
import type { UnitWorkspace } from "../discovery.ts";
import type { InputHandling } from "../unitInputs.ts";
import { resolveReference } from "./controller.ts";

export const fluxInputs: InputHandling = {
  listValueSources,
  disablesSubstitution: disablesFluxSubstitution,
  findArtifactSource,
  readArtifactCommit,
  mayKeepPackagedChart,
};

/**
 * Returns the source whose artifact holds the unit's files. Undefined for a chart from a HelmRepository, whose version
 * the spec itself selects.
 */
function findArtifactSource(controller: ControllerObject): ObjectKey | undefined {
  const spec = valueAt(controller.value, "spec");
  const reference =
    valueAt(spec, "sourceRef") ?? valueAt(spec, "chartRef") ?? valueAt(spec, "chart", "spec", "sourceRef");
  if (reference === undefined || stringAt(reference, "kind") === "HelmRepository") return undefined;
  return { ...resolveReference(reference, controller), apiVersion: "source.toolkit.fluxcd.io/v1" };
}

function readArtifactCommit(liveSource: Value | undefined): string | undefined {
  const status = valueAt(liveSource, "status");
  const revision = stringAt(status, "observedSourceArtifactRevision") ?? stringAt(status, "artifact", "revision");
  return revision?.split("sha1:")[1];
}

/**
 * Whether Flux may upgrade with the previously packaged chart. helm-controller waits for a new package only if
 * `spec.chart`, and so the HelmChart, has changed.
 * Counterpart in Go: `isSourceReady`.
 */
function mayKeepPackagedChart({ value }: ControllerObject, liveSpec: Value): boolean {
  const template = valueAt(value, "spec", "chart", "spec");
  return template !== undefined && isSatisfiedByLive(template, valueAt(liveSpec, "chart", "spec"));
}

function listValueSources(spec: Value | undefined, namespace: string | undefined): readonly ObjectKey[] {
  return [...listAt(spec, "valuesFrom"), ...listAt(spec, "postBuild", "substituteFrom")].map((reference) => {
    const kind = stringAt(reference, "kind") ?? "";
    const name = stringAt(reference, "name") ?? "";
    return { apiVersion: "v1", kind, namespace, name };
  });
}

/**
 * Whether an object disables variable substitution with the `kustomize.toolkit.fluxcd.io/substitute` label or
 * annotation.
 */
export function disablesFluxSubstitution(object: Value): boolean {
  return ["labels", "annotations"].some(
    (metadataField) =>
      stringAt(object, "metadata", metadataField, "kustomize.toolkit.fluxcd.io/substitute") === "disabled",
  );
}

/**
 * Whether Flux skips an item of `valuesFrom` or `substituteFrom`, because it is optional and the commit deletes its
 * object.
 */
export function isDeletedOptionalSource(reference: Value, { deletedInputs = [] }: UnitWorkspace): boolean {
  return (
    valueAt(reference, "optional") === true &&
    deletedInputs.includes(`${stringAt(reference, "kind")} ${stringAt(reference, "name")}`)
  );
}
