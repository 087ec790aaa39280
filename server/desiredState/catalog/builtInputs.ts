/**
 * Finds the ConfigMaps and Secrets that a unit takes values from, where another unit of its cluster generates or
 * patches them.
 */
import { listAt, someString, type Value } from "../../../shared/fieldpath/value.ts";
import type { RepositoryIndex } from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import { listGeneratingFiles, listProvidingFiles } from "./providingFiles.ts";
import { listAppliers } from "./requiredObjects.ts";
import type { UnitFinder } from "./unitFinder.ts";
import { uniqueById } from "./units.ts";

export interface InputRequest {
  readonly kind: string;
  readonly name: string;
  /**
   * The object as it is written in the nearest file that defines it. Undefined if no file defines the object, or if a
   * patch file names it.
   */
  readonly written: LocatedValue | undefined;
  /** Asks for the units of deployers, also if they apply the object as it is written. */
  readonly mustBeApplied: boolean;
}

/**
 * If more units than this provide the same ConfigMap or Secret, none of them is built, because that would take too
 * long. An example is a kustomize component that every namespace includes.
 */
const maxProviders = 16;

/**
 * Lists the units that must be built to learn the object's content. Empty if the object is applied as it is written in
 * its file.
 */
export function listProviders(
  unit: ApplyUnit,
  { kind, name, written, mustBeApplied }: InputRequest,
  index: Pick<RepositoryIndex, "findFilesWithObject" | "mayBePatched">,
  finder: UnitFinder,
): readonly ApplyUnit[] {
  if (kind !== "ConfigMap" && kind !== "Secret") return [];
  const files = written === undefined ? listProvidingFiles(index, kind, name) : [written.text.file];
  const users = uniqueById(files.flatMap(finder.findAllUnitsUsing)).filter(
    ({ source, deployer }) => source.kind === "kustomization" && (!mustBeApplied || deployer !== undefined),
  );
  if (written !== undefined && !mustBeApplied) {
    const mayBeEdited =
      index.mayBePatched(written.text.file) ||
      users.some(({ declaration }) => hasPatches(declaration?.value)) ||
      listGeneratingFiles(index, name).length > 0 ||
      someString(written.value, (text) => text.includes("${"));
    if (!mayBeEdited) return [];
  }
  const appliers = listAppliers(unit, finder);
  const isInSameCluster = (user: ApplyUnit): boolean => {
    const others = listAppliers(user, finder);
    return (
      appliers.size === 0 ||
      appliers.has(user.id) ||
      others.size === 0 ||
      [...others.keys()].some((id) => appliers.has(id))
    );
  };
  const providers = users.filter(isInSameCluster);
  return providers.length > maxProviders ? [] : providers;
}

function hasPatches(deployerObject: Value | undefined): boolean {
  return ["patches", "components"].some((key) => listAt(deployerObject, "spec", key).length > 0);
}
