/** Locates deployer objects in the files that hold them. One file may declare hundreds of units, so parses are shared. */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { createLruCache } from "../common/lruCache.ts";
import { parseObjects } from "../deployers/locatedFields.ts";
import { discoveries } from "../deployers/registry.ts";
import type { Declaration } from "../files/declarations.ts";
import { findWrittenObjects, type WrittenObject } from "../files/indexedFile.ts";
import { type LocatedValue, locateWholeFile, parseLocatedDocuments } from "../render/locatedValues.ts";
import { Refused } from "../render/model.ts";

/** Both methods throw `Refused`. */
export interface ObjectReader {
  parse(file: string, text: string): readonly LocatedValue[];
  find(declaration: Declaration, text: string): LocatedValue;
}

interface ParsedText {
  readonly text: string;
  readonly objects: readonly LocatedValue[];
  readonly written: readonly WrittenObject[];
}

const maxFiles = 32;

export function createObjectReader(): ObjectReader {
  const cache = createLruCache<string, ParsedText>(maxFiles);
  function read(file: string, text: string): ParsedText {
    const cached = cache.get(file);
    const parsed =
      cached?.text === text ? cached : { text, objects: parseObjects(file, text), written: findWrittenObjects(text, file, discoveries) };
    cache.set(file, parsed);
    return parsed;
  }
  return {
    parse: (file, text) => read(file, text).objects,
    find(declaration, text) {
      const { objects, written } = read(declaration.file, text);
      const own = written.find(({ key }) => key === declaration.objectKey);
      return objects.find(({ value }) => own !== undefined && equalValues(value, own.value)) ?? refuseMissing(declaration);
    },
  };
}

/** An object that exists in the cluster only: all its fields are located at its declaration. */
export function locateUnwritten(declaration: Declaration, text: string): LocatedValue {
  const textLocation = { ...locateWholeFile(declaration.file, text), isSingleRange: true, toFileRange: () => declaration.range };
  return parseLocatedDocuments(printJson(declaration.value), textLocation)[0] ?? refuseMissing(declaration);
}

function refuseMissing({ name, file }: Declaration): never {
  throw new Refused("broken", `${name} was renamed or removed`, file, undefined, "Save the file");
}
