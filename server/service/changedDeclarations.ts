/**
 * Finds how changed files affect deployer objects (such as a Kustomization or an Application) in ways that rendering does not show. A
 * rendering lists the files that it read, but not deleted files, nor those from which its deployer object was generated.
 */
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import type { DeclaredApply, Repository } from "../files/declarations.ts";
import type { WorkspaceFiles } from "../files/files.ts";
import { viewRepositoryBeforeChanges } from "../files/formerRepository.ts";
import { type ChangedFile, isYamlOrJsonFile } from "../files/gitChanges.ts";
import { formatKindNamespaceName } from "../files/indexedFile.ts";

export interface EditedFile extends ChangedFile {
  /** Undefined if the file was deleted. */
  readonly text: string | undefined;
}

export interface DeployerObjectChanges {
  /** Whether the changes may affect units that use none of the changed files. */
  mayAffectOtherUnits(): Promise<boolean>;
  /** Whether the changes remove an object that the unit refers to, alter its deployer's settings, or alter its declaration. */
  affectsUnit(unit: ApplyUnit): Promise<boolean>;
  /** Whether a deployer object no longer declares a unit that it declared before the changes. */
  dropsDeclaredUnit(object: Value, file: string): Promise<boolean>;
}

/** The kinds from which deployers take variables, values and sources. */
const referencedKindPattern = /ConfigMap|Secret|Generator|Repository|HelmChart|Bucket/;

export function findDeployerObjectChanges({ index }: WorkspaceFiles, changes: readonly EditedFile[]): DeployerObjectChanges {
  const formerTextsByFile = new Map(changes.filter(({ file }) => isYamlOrJsonFile(file)).map(({ file, formerText }) => [file, formerText]));
  const removedObjectNames = new Set(index.listUnrenderedDeclarations().length === 0 ? [] : changes.flatMap(listRemovedObjectNames));
  const reconfiguredDiscoveries = unitDiscoveries.filter(({ readSettings }) =>
    changes.some(({ text = "", formerText = "" }) => JSON.stringify(readSettings?.(text)) !== JSON.stringify(readSettings?.(formerText))),
  );
  const comparisonsByObject = new Map<Value, Promise<DeclaredUnitsDiff>>();
  const compareDeclarations = (object: Value, file: string): Promise<DeclaredUnitsDiff> =>
    getOrCompute(comparisonsByObject, object, async () => {
      const repository = await index.getRepository(file);
      const oldDeclarations = await serializeDeclaredUnits(object, file, viewRepositoryBeforeChanges(repository, formerTextsByFile));
      const newDeclarations = await serializeDeclaredUnits(object, file, repository);
      return {
        changedUnitNames: new Set([...newDeclarations].flatMap(([name, text]) => (oldDeclarations.get(name) === text ? [] : name))),
        hasRemovedUnit: [...oldDeclarations.keys()].some((name) => !newDeclarations.has(name)),
      };
    });

  return {
    async mayAffectOtherUnits() {
      if (removedObjectNames.size > 0 || reconfiguredDiscoveries.length > 0) return true;
      for (const { value, file } of index.listUnrenderedObjects()) {
        if (!unitDiscoveries.some(({ generator }) => generator?.isGenerator(value))) continue;
        const { changedUnitNames, hasRemovedUnit } = await compareDeclarations(value, file);
        if (hasRemovedUnit || changedUnitNames.size > 0) return true;
      }
      return false;
    },
    async affectsUnit({ declaration }) {
      if (declaration === undefined) return false;
      const { name, value, deployer, file } = declaration;
      if (reconfiguredDiscoveries.some(({ canRender }) => canRender(declaration))) return true;
      if (collectNameValues(valueAt(value, "spec")).some((referencedName) => removedObjectNames.has(referencedName))) return true;
      return (await compareDeclarations(deployer?.generatedBy ?? value, file)).changedUnitNames.has(name);
    },
    dropsDeclaredUnit: async (object, file) => (await compareDeclarations(object, file)).hasRemovedUnit,
  };
}

interface DeclaredUnitsDiff {
  readonly changedUnitNames: ReadonlySet<string>;
  readonly hasRemovedUnit: boolean;
}

/** Serializes the units that a deployer object declares, keyed by name, so that two versions can be compared as text. */
async function serializeDeclaredUnits(object: Value, file: string, repository: Repository): Promise<ReadonlyMap<string, string>> {
  const declarations: readonly DeclaredApply[] = (
    await Promise.all(unitDiscoveries.map((discovery) => discovery.readDeclaredApplies(object, file, repository)))
  ).flat();
  const textsByName = new Map<string, string>();
  for (const { name, value, sources } of declarations)
    textsByName.set(name, `${textsByName.get(name) ?? ""}${printJson(value)}${JSON.stringify(sources)}`);
  return textsByName;
}

/** Lists the names of the objects that were removed from a file and that a deployer may refer to. */
function listRemovedObjectNames({ text = "", formerText = "" }: EditedFile): readonly string[] {
  if (!referencedKindPattern.test(formerText)) return [];
  const listReferenceableObjects = (content: string): readonly { readonly id: string; readonly names: readonly string[] }[] =>
    readDocumentsAsKubectl(content).documents.flatMap((object) => {
      const kind = stringAt(object, "kind") ?? "";
      // A generator's spec names the objects that it produces, and any edit may remove one, so its whole content serves as its id.
      if (kind.endsWith("Generator")) return { id: printJson(object), names: collectNameValues(valueAt(object, "spec", "artifacts")) };
      return referencedKindPattern.test(kind)
        ? { id: formatKindNamespaceName(object), names: [stringAt(object, "metadata", "name") ?? []].flat() }
        : [];
    });
  const remainingIds = new Set(listReferenceableObjects(text).map(({ id }) => id));
  return listReferenceableObjects(formerText).flatMap(({ id, names }) => (remainingIds.has(id) ? [] : names));
}

/** The value of each `name` key, at any depth. */
function collectNameValues(value: Value | undefined): readonly string[] {
  if (!isMap(value) && !isList(value)) return [];
  return [stringAt(value, "name") ?? [], ...[...value.values()].map(collectNameValues)].flat();
}
