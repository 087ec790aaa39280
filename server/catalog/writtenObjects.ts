/** Locates deployer objects in the files that hold them. One file may declare hundreds of units, so parses are shared. */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { createLruCache } from "../common/lruCache.ts";
import { parseObjects } from "../deployers/locatedFields.ts";
import { discoveries } from "../deployers/registry.ts";
import type { Declaration } from "../files/declarations.ts";
import { findIndexedObjects, type IndexedObject } from "../files/indexedFile.ts";
import { type LocatedValue, locateWholeFile, parseLocatedDocuments } from "../render/locatedValues.ts";
import { Refused } from "../render/model.ts";

/** Parses files and finds a declaration's object in them, with a cache. Both methods throw `Refused` on failure. */
export interface ObjectReader {
  parse(file: string, text: string): readonly LocatedValue[];
  find(declaration: Declaration, text: string): LocatedValue;
}

interface ParsedText {
  readonly text: string;
  readonly objects: readonly LocatedValue[];
  readonly deployerObjects: readonly IndexedObject[];
}

const maxCachedFiles = 32;

export function createObjectReader(): ObjectReader {
  const cache = createLruCache<string, ParsedText>(maxCachedFiles);
  function parseCached(file: string, text: string): ParsedText {
    const cached = cache.get(file);
    const parsedText =
      cached?.text === text
        ? cached
        : { text, objects: parseObjects(file, text), deployerObjects: findIndexedObjects(text, file, discoveries) };
    cache.set(file, parsedText);
    return parsedText;
  }
  return {
    parse: (file, text) => parseCached(file, text).objects,
    find(declaration, text) {
      const { objects, deployerObjects } = parseCached(declaration.file, text);
      const declaredObject = deployerObjects.find(({ key }) => key === declaration.objectKey);
      return (
        objects.find(({ value }) => declaredObject !== undefined && equalValues(value, declaredObject.value)) ??
        throwDeclarationMissing(declaration)
      );
    },
  };
}

/** Builds a located value for an object that exists only in the cluster. All its fields map to the range of its declaration. */
export function locateClusterOnlyObject(declaration: Declaration, text: string): LocatedValue {
  const textLocation = { ...locateWholeFile(declaration.file, text), isSingleRange: true, toFileRange: () => declaration.range };
  return parseLocatedDocuments(printJson(declaration.value), textLocation)[0] ?? throwDeclarationMissing(declaration);
}

function throwDeclarationMissing({ name, file }: Declaration): never {
  throw new Refused("broken", `${name} was renamed or removed`, file, undefined, "Save the file");
}
