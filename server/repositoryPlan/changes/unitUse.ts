/**
 * Answers whether anything applies a unit of the head. Only the indexes are read, and only for the units that are asked
 * about.
 */
import { getOrCompute } from "../../../shared/util/collections.ts";
import { getUnitEntryFile } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getToolProfile } from "../../desiredState/deployers/public.ts";
import { toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { FileClosure, Sides } from "./changedInputs.ts";
import {
  createDuplicateLister,
  type Declaration,
  isAppliedByDeployer,
  listDeclarationAppliers,
  rankDeclaration,
} from "./competingDeclarations.ts";
import { deploySame, getClusterIdentity } from "./namesakes.ts";

export type UnitUse =
  /** A deployer applies it, the user has named it, or its repository has no deployer. */
  | "applied"
  /**
   * No deployer applies the unit's deployer object, or the deployer object that its files declare. Such an object is
   * applied by hand, which is how a cluster is bootstrapped.
   */
  | "byHand"
  /** Another declaration of the same deployer object is more likely to be the one in the cluster. */
  | "superseded"
  /**
   * The repository has deployers, but none of them reads the unit. Either a recursive search found the unit outside the
   * deployers' folders, or the change puts the unit's deployer object where no deployer applies it.
   */
  | "undeployed"
  /** The unit only looks new, because the change removes the deployer or kustomization that applied or disabled it. */
  | "abandoned";

export interface UnitUses {
  get(unit: ApplyUnit): UnitUse;
  /**
   * If the unit duplicates another declaration of the same deployer object, returns the unit of that declaration. The
   * objects of both are counted under the returned unit.
   */
  findOriginal(unit: ApplyUnit): ApplyUnit | undefined;
}

/** Whether the unit is taken to run in a cluster, with a deployer that prunes by an inventory. */
export function isInventoryInUse(uses: UnitUses, unit: ApplyUnit): boolean {
  return getToolProfile(unit).keepsInventory && ["applied", "byHand"].includes(uses.get(unit));
}

/** Whether a file lies below the folder of a deployer, which does not read it. */
export function isLeftOutOfSource({ files }: UnitTree, file: string): boolean {
  const role = files.getRole(file);
  return (
    role.kind === "manifest" && role.undeployed?.isInSource === true && files.getRules(file)?.manager === undefined
  );
}

export function createUnitUses(
  sides: Sides,
  changed: FileClosure,
  findFormerUnit: (unit: ApplyUnit) => ApplyUnit | undefined,
): UnitUses {
  const { head, base, revision } = sides;
  const usesById = new Map<string, UnitUse>();
  const listHeadDuplicates = createDuplicateLister(head, revision.root);
  const listBaseDuplicates = createDuplicateLister(base, revision.folder);

  function getUse(unit: ApplyUnit): UnitUse {
    return getOrCompute(usesById, unit.id, () => {
      // Cache an answer first, to end the recursion where deployer objects apply each other.
      usesById.set(unit.id, "applied");
      return unit.deployer === undefined ? judgeWithoutDeployer(unit) : judgeDeployer(unit);
    });
  }

  function judgeWithoutDeployer(unit: ApplyUnit): UnitUse {
    if (!getToolProfile(unit).isAssumed) return "applied";
    if (isAbandonedKustomization(unit)) return "abandoned";
    if (head.catalog.listDeployedUnits().length === 0) return "applied";
    const { inputs = [], isRequested } = head.selections.get(unit.id) ?? {};
    if (
      isRequested ||
      inputs.length === 0 ||
      inputs.some(({ path, isNamed, isInNamedFolder }) => !path || isNamed || isInNamedFolder)
    )
      return "applied";
    return inputs.some(({ path = "" }) => declaresUnitInUse(path)) ? "byHand" : "undeployed";
  }

  function declaresUnitInUse(file: string): boolean {
    return head.files.index.findDeclaredIn(file).some(({ name }) => {
      const units = head.catalog.findDeployedUnitsNamed(name).filter(({ declaredAt }) => declaredAt.file === file);
      return units.length === 0 || units.some((unit) => ["applied", "byHand"].includes(getUse(unit)));
    });
  }

  /**
   * Whether a kustomization is left over because the change removed its deployer or the last overlay that included it.
   * Such a kustomization would otherwise look like a new unit that kubectl applies.
   */
  function isAbandonedKustomization(unit: ApplyUnit): boolean {
    if (!getToolProfile(unit).isAssumed || unit.source.kind !== "kustomization" || findFormerUnit(unit) !== undefined)
      return false;
    const entryFile = getUnitEntryFile(unit);
    const formerUsers = base.catalog.findUnitsUsing(toMountPath(revision, entryFile));
    return formerUsers.some(
      ({ id, deployer }) => deployer !== undefined || (id !== unit.id && !changed.files.has(entryFile)),
    );
  }

  function judgeDeployer(unit: ApplyUnit): UnitUse {
    if (unit.declaration?.isLive) return "applied";
    const former = findFormerUnit(unit);
    if (former === undefined && isAbandonedDeployer(unit)) return "abandoned";
    if (isAppliedByDeployer(head, unit)) {
      const parentUse = unit.parent?.deployer && getUse(unit.parent);
      return parentUse === "superseded" || (parentUse === "undeployed" && former === undefined) ? parentUse : "applied";
    }
    if (former === undefined && (hasLeftDeployer(unit) || isLeftOutOfSource(head, unit.declaredAt.file)))
      return "undeployed";
    // Check the competing declarations in the base too. The change may have moved the declaration that is in use, so
    // that it is no longer a duplicate of this copy in the head.
    return isOutranked(listHeadDuplicates(unit)) || (former !== undefined && isOutranked(listBaseDuplicates(former)))
      ? "superseded"
      : "byHand";
  }

  /**
   * Whether a deployer object is left over because the change stops listing its file. Such an object would otherwise
   * look as if it were applied by hand.
   */
  function isAbandonedDeployer(unit: ApplyUnit): boolean {
    const appliers = listDeclarationAppliers(head, unit);
    const isAbandoned = (applier: ApplyUnit): boolean =>
      applier.deployer === undefined ? isAbandonedKustomization(applier) : getUse(applier) === "abandoned";
    if (appliers.length > 0)
      return appliers.every((applier) => head.selections.has(applier.id) && isAbandoned(applier));
    const formerFile = toMountPath(revision, unit.declaredAt.file);
    return (
      base.files.index.findDisablingKustomization(formerFile) !== undefined ||
      base.catalog.findUnitsUsing(formerFile).some(({ deployer }) => deployer !== undefined)
    );
  }

  /** Whether the change moves the deployer object, unedited, to a place that its former deployer does not read. */
  function hasLeftDeployer(unit: ApplyUnit): boolean {
    const remainingFiles = new Set(
      head.catalog.findDeployedUnitsNamed(unit.name).map(({ declaredAt }) => declaredAt.file),
    );
    const isSelfApplying = (former: ApplyUnit): boolean =>
      listDeclarationAppliers(base, former).some(({ id, isBootstrap }) => isBootstrap || id === former.id);
    return base.catalog
      .findDeployedUnitsNamed(unit.name)
      .filter(({ declaredAt }) => !remainingFiles.has(toWorkingTreePath(revision, declaredAt.file)))
      .some(
        (former) =>
          getClusterIdentity(former) === getClusterIdentity(unit) &&
          deploySame(unit, former) &&
          isAppliedByDeployer(base, former) &&
          !isSelfApplying(former),
      );
  }

  /**
   * Whether a duplicate is more likely to be the declaration in the cluster. At equal rank, the one that the change
   * edits wins. A duplicate whose file is deleted does not count.
   */
  function isOutranked([own, ...duplicates]: readonly [Declaration, ...Declaration[]]): boolean {
    const getFile = ({ unit }: Declaration): string => toWorkingTreePath(revision, unit.declaredAt.file);
    const isEdited = (declaration: Declaration): boolean => revision.changedFiles.includes(getFile(declaration));
    const remaining = duplicates.filter((duplicate) => head.files.index.findDeclaredIn(getFile(duplicate)).length > 0);
    return remaining.some(
      (duplicate) =>
        (rankDeclaration(duplicate) - rankDeclaration(own) || Number(isEdited(duplicate)) - Number(isEdited(own))) > 0,
    );
  }

  function findOriginal(unit: ApplyUnit): ApplyUnit | undefined {
    const { name, deployer, parent, declaredAt } = unit;
    if (deployer === undefined) return undefined;
    // If the parent is declared twice, each declaration has its own copy of this unit. The original is then the copy
    // under the original parent.
    const originalParent = parent && findOriginal(parent);
    if (originalParent !== undefined)
      return head.catalog
        .findDeployedUnitsNamed(name)
        .find(
          (other) =>
            other.parent?.id === originalParent.id &&
            other.declaredAt.file === declaredAt.file &&
            getClusterIdentity(other) === getClusterIdentity(unit),
        );
    const [first] = listHeadDuplicates(unit).toSorted(
      (a, b) => rankDeclaration(b) - rankDeclaration(a) || (a.unit.id < b.unit.id ? -1 : 1),
    );
    return first?.unit === unit ? undefined : first?.unit;
  }

  return { get: getUse, findOriginal };
}
