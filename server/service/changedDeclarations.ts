/**
 * Finds the effects of changes on deployers' objects that no rendering shows: a rendering lists the files that it read, but not those that
 * it no longer finds, nor those from which its object was generated.
 */
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { discoveries } from "../deployers/registry.ts";
import type { Declared, Repository } from "../files/declarations.ts";
import type { Files } from "../files/files.ts";
import { createFormerRepository } from "../files/formerRepository.ts";
import { type ChangedFile, isDataFile } from "../files/gitChanges.ts";
import { getIndexKey } from "../files/indexedFile.ts";

export interface EditedFile extends ChangedFile {
  /** Undefined if the file was deleted. */
  readonly text: string | undefined;
}

export interface ChangedDeclarations {
  /** Whether units may be affected that use none of the changed files. */
  reachesOtherUnits(): Promise<boolean>;
  /** Whether a unit lost an object that it refers to, has other settings, or is declared differently than before. */
  affects(unit: ApplyUnit): Promise<boolean>;
  /** Whether an object declared a unit before that it no longer does. */
  losesUnit(object: Value, file: string): Promise<boolean>;
}

/** The kinds from which deployers take variables, values and sources. */
const referredKind = /ConfigMap|Secret|Generator|Repository|HelmChart|Bucket/;

export function findChangedDeclarations({ index }: Files, changes: readonly EditedFile[]): ChangedDeclarations {
  const formerTexts = new Map(changes.filter(({ file }) => isDataFile(file)).map(({ file, formerText }) => [file, formerText]));
  const lostNames = new Set(index.listWritten().length === 0 ? [] : changes.flatMap(listLostNames));
  const reconfigured = discoveries.filter(({ readSettings }) =>
    changes.some(({ text = "", formerText = "" }) => JSON.stringify(readSettings?.(text)) !== JSON.stringify(readSettings?.(formerText))),
  );
  const comparisons = new Map<Value, Promise<Comparison>>();
  const compare = (object: Value, file: string): Promise<Comparison> =>
    getOrCompute(comparisons, object, async () => {
      const repository = await index.getRepository(file);
      const before = await describeDeclared(object, file, createFormerRepository(repository, formerTexts));
      const after = await describeDeclared(object, file, repository);
      return {
        changedNames: new Set([...after].flatMap(([name, text]) => (before.get(name) === text ? [] : name))),
        losesUnit: [...before.keys()].some((name) => !after.has(name)),
      };
    });

  return {
    async reachesOtherUnits() {
      if (lostNames.size > 0 || reconfigured.length > 0) return true;
      for (const { value, file } of index.listWrittenObjects()) {
        if (!discoveries.some(({ generator }) => generator?.accepts(value))) continue;
        const { changedNames, losesUnit } = await compare(value, file);
        if (losesUnit || changedNames.size > 0) return true;
      }
      return false;
    },
    async affects({ declaration }) {
      if (declaration === undefined) return false;
      const { name, value, deployer, file } = declaration;
      if (reconfigured.some(({ accepts }) => accepts(declaration))) return true;
      if (listNames(valueAt(value, "spec")).some((one) => lostNames.has(one))) return true;
      return (await compare(deployer?.madeBy ?? value, file)).changedNames.has(name);
    },
    losesUnit: async (object, file) => (await compare(object, file)).losesUnit,
  };
}

interface Comparison {
  readonly changedNames: ReadonlySet<string>;
  readonly losesUnit: boolean;
}

/** What an object declares, as a comparable text for each name. */
async function describeDeclared(object: Value, file: string, repository: Repository): Promise<ReadonlyMap<string, string>> {
  const declared: readonly Declared[] = (await Promise.all(discoveries.map((one) => one.declare(object, file, repository)))).flat();
  const texts = new Map<string, string>();
  for (const { name, value, sources } of declared) texts.set(name, `${texts.get(name) ?? ""}${printJson(value)}${JSON.stringify(sources)}`);
  return texts;
}

/** The names of the objects that a file no longer has, and to which a deployer may refer. */
function listLostNames({ text = "", formerText = "" }: EditedFile): readonly string[] {
  if (!referredKind.test(formerText)) return [];
  const listReferable = (content: string): readonly { readonly id: string; readonly names: readonly string[] }[] =>
    readDocumentsAsKubectl(content).documents.flatMap((object) => {
      const kind = stringAt(object, "kind") ?? "";
      // The objects that a generator makes are named in its spec, so each edit may take one away.
      if (kind.endsWith("Generator")) return { id: printJson(object), names: listNames(valueAt(object, "spec", "artifacts")) };
      return referredKind.test(kind) ? { id: getIndexKey(object), names: [stringAt(object, "metadata", "name") ?? []].flat() } : [];
    });
  const remaining = new Set(listReferable(text).map(({ id }) => id));
  return listReferable(formerText).flatMap(({ id, names }) => (remaining.has(id) ? [] : names));
}

/** The value of each `name` key, at any depth. */
function listNames(value: Value | undefined): readonly string[] {
  if (!isMap(value) && !isList(value)) return [];
  return [stringAt(value, "name") ?? [], ...[...value.values()].map(listNames)].flat();
}
