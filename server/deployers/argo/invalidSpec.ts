/** The specs and documents for which Argo CD syncs nothing of an Application. Counterparts in Go: `ValidatePermissions` and `ExplicitType`. */
import { isMap, stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { toLocatedValue } from "../../render/kustomize/sources.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import type { Rendering } from "../../render/model.ts";
import { throwFailureAt } from "../../render/refusals.ts";
import { fieldAt, hasNonZeroValue } from "../locatedFields.ts";

export function refuseInvalidDestination(application: LocatedValue): void {
  const destination = fieldAt(application, "spec", "destination");
  const name = fieldAt(destination, "name");
  if (name?.value && stringAt(destination?.value, "server"))
    throwFailureAt(name, "its destination has both a name and a server", "Remove one of them");
}

export function refuseIncompleteSource(source: LocatedValue): void {
  const [url, chart] = [fieldAt(source, "repoURL"), fieldAt(source, "chart")];
  if (url?.value === "") throwFailureAt(url, "its source has an empty repoURL", "Write the repository's address");
  if (chart?.value && (valueAt(source.value, "targetRevision") ?? "") === "")
    throwFailureAt(chart, "its chart has no targetRevision", "Add the chart's version");
}

/** Options that hold only zero values do not count, because the controller removes them. */
export function refuseSeveralTypes(source: LocatedValue): void {
  const [first, second] = ["helm", "kustomize", "directory", "plugin"].filter((type) =>
    (type === "plugin" ? isMap : hasNonZeroValue)(valueAt(source.value, type)),
  );
  if (second !== undefined)
    throwFailureAt(fieldAt(source, second) ?? source, `its source has options for both ${first} and ${second}`, "Remove one of them");
}

export function refuseUntypedObject({ objects, files }: Rendering): void {
  for (const key of ["kind", "apiVersion"]) {
    const object = objects.find(({ value }) => !stringAt(value, key));
    if (object !== undefined)
      throwFailureAt(toLocatedValue(object, files), `Argo CD rejects a document without ${key}`, `Add ${key}, or remove it`);
  }
}
