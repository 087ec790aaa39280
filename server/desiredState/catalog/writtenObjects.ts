/**
 * Locates deployer objects in the files that hold them. One file may declare hundreds of units, so parses are shared.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { type ApplyDeclaration, findIndexedObjects, type IndexedObject } from "../../io/files/public.ts";
import { parseLocatedObjects } from "../deployers/locatedFields.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import { type LocatedValue, locateWholeFile, parseLocatedDocuments } from "../render/locatedValues.ts";
import { RenderError } from "../render/model.ts";

/** Parses files and finds a declaration's object in them, with a cache. Both methods throw `RenderError` on failure. */
export interface DeployerObjectReader {
  parse(file: string, text: string): readonly LocatedValue[];
  findDeclaringObject(declaration: ApplyDeclaration, text: string): LocatedValue;
}

interface ParsedManifestFile {
  readonly text: string;
  readonly objects: readonly LocatedValue[];
  readonly deployerObjects: readonly IndexedObject[];
}

const maxCachedFiles = 32;

export function createDeployerObjectReader(): DeployerObjectReader {
  const cache = new LRUCache<string, ParsedManifestFile>({ max: maxCachedFiles });
  function parseCached(file: string, text: string): ParsedManifestFile {
    const cached = cache.get(file);
    const parsedText =
      cached?.text === text
        ? cached
        : {
            text,
            objects: parseLocatedObjects(file, text),
            deployerObjects: findIndexedObjects(text, file, unitDiscoveries),
          };
    cache.set(file, parsedText);
    return parsedText;
  }
  return {
    parse: (file, text) => parseCached(file, text).objects,
    findDeclaringObject(declaration, text) {
      const { objects, deployerObjects } = parseCached(declaration.file, text);
      const declaredObject = deployerObjects.find(({ key }) => key === declaration.objectKey);
      return (
        objects.find(({ value }) => declaredObject !== undefined && equalValues(value, declaredObject.value)) ??
        throwDeclarationMissing(declaration)
      );
    },
  };
}

/**
 * Builds a located value for an object that exists only in the cluster. All its fields map to the range of its
 * declaration.
 */
export function locateClusterOnlyObject(declaration: ApplyDeclaration, text: string): LocatedValue {
  const textLocation = {
    ...locateWholeFile(declaration.file, text),
    isSingleRange: true,
    toFileRange: () => declaration.range,
  };
  return parseLocatedDocuments(printJson(declaration.value), textLocation)[0] ?? throwDeclarationMissing(declaration);
}

function throwDeclarationMissing({ name, file }: ApplyDeclaration): never {
  throw new RenderError("broken", `${name} was renamed or removed`, file, { nextStep: "Save the file" });
}
