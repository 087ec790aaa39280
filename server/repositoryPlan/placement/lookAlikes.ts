/** Tells apart the units of one name whose folders and destinations do not show which cluster each is for. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { listUnitAndAncestors, type Workspace } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { formatKindAndName } from "../../io/files/public.ts";
import { createEnvironmentNamer } from "./environments.ts";

/**
 * Returns a function that names a unit's environment for a report. If another unit has the same name and environment,
 * it adds the file or generator that declares the unit.
 */
export function createEnvironmentLabeler(workspace: Workspace): (unit: ApplyUnit) => string | undefined {
  const nameEnvironment = createEnvironmentNamer(workspace);
  const nameFile = ({ declaredAt }: ApplyUnit): string =>
    getRepositoryRelativeName(declaredAt.file, workspace.files.getWorkspaceScope().repositoryRoots);
  const getOutermost = (unit: ApplyUnit): ApplyUnit => listUnitAndAncestors(unit).at(-1) ?? unit;
  /** Ways to label a unit by its origin. The first that distinguishes it from all look-alikes is used. */
  const originNamers: readonly ((unit: ApplyUnit) => string)[] = [
    (unit) => nameFile(getOutermost(unit)),
    nameFile,
    (unit) => getOutermost(unit).name,
    ({ deployer }) => formatKindAndName(deployer?.generatedBy ?? deployer?.value),
  ];
  return (unit) => {
    const environment = nameEnvironment(unit);
    if (unit.deployer === undefined) return environment;
    const lookAlikes = workspace.catalog
      .findDeployedUnitsNamed(unit.name)
      .filter(
        (other) => other.id !== unit.id && isOtherInstance(unit, other) && nameEnvironment(other) === environment,
      );
    if (lookAlikes.length === 0) return environment;
    const origin = originNamers.find((nameOrigin) =>
      lookAlikes.every((other) => nameOrigin(other) !== nameOrigin(unit)),
    )?.(unit);
    if (origin === undefined) return environment;
    return environment === undefined ? origin : `${environment}, ${origin}`;
  };
}

/**
 * Whether two units with the same name are separate instances, and not copies of one declaration. Separate instances
 * have the same kind and namespace, but a different parent or spec.
 */
function isOtherInstance(unit: ApplyUnit, other: ApplyUnit): boolean {
  const own = unit.deployer?.value;
  const others = other.deployer?.value;
  if (stringAt(own, "kind") !== stringAt(others, "kind") || unit.deployer?.namespace !== other.deployer?.namespace)
    return false;
  const hasOtherParent = unit.parent !== undefined && other.parent !== undefined && unit.parent.id !== other.parent.id;
  return hasOtherParent || !equalValues(valueAt(own, "spec") ?? null, valueAt(others, "spec") ?? null);
}
