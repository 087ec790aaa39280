/** What no rendering can show of a change: the version and values of a chart that was not fetched or is not known, and encrypted keys. */

import { basename } from "node:path";
import { isList, isMap, listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { isWithin } from "../../io/files/findFiles.ts";
import { readTextWithin } from "../../io/files/git/repository.ts";
import { kustomizationNames } from "../../io/files/index/kustomization.ts";
import { toMountPath } from "../../io/files/mounts.ts";
import { getRepositoryRelativeName } from "../../repository/deployers/applyUnit.ts";
import { locateWholeFile, parseLocatedDocuments } from "../../repository/render/locatedValues.ts";
import type { InputChange, Plan } from "../../unit/types/plan.ts";
import { listUnitPaths, type Sides } from "./changedInputs.ts";
import { listEncryptedChanges } from "./encryptedChanges.ts";

const [maxFiles, maxValues] = [10, 10_000];
/** Any value may end up in a Secret, so only booleans and the values of these keys are shown. */
const publicKeyPattern =
  /(?:^|[.[])(?:version|(?:app|chart|default)Version|tag|image|repository|chart|replicas|replicaCount|cpu|memory|size|port|storageClass(?:Name)?)(?:\]\.value)?$/;
/** The lists whose items have names that are no secret, and say more than an index. */
const namedListPattern = /^(?:dependencies|helmCharts|helm\.parameters)$|(?:^|\.)env$/;

export async function listInputChanges(sides: Sides, plan: Plan): Promise<readonly InputChange[]> {
  return [...(await listChartInputChanges(sides, plan)), ...(await listEncryptedChanges(sides.revision, plan))];
}

/** Leaves out Kubernetes objects, such as a HelmRelease: the unit that applies them shows their diff. */
async function listChartInputChanges({ head, revision }: Sides, { unit, gaps, objects }: Plan): Promise<readonly InputChange[]> {
  const isUnrendered = unit.source.kind === "unavailable" || (unit.source.kind === "chart" && objects.length === 0 && gaps.length > 0);
  if (!isUnrendered && !gaps.some(({ cause }) => cause === "not-fetched")) return [];
  const generatorPaths = unit.declaration?.isManifest && unit.declaration.renderBlocker ? listUnitPaths(unit, revision.root) : [];
  const isInput = (file: string): boolean =>
    gaps.some((gap) => gap.file === file) ||
    head.catalog.findUnitsUsing(file).some(({ id }) => id === unit.id) ||
    generatorPaths.some((target) => isWithin(file, target));
  const changes: InputChange[] = [];
  for (const file of revision.changedFiles.filter((file) => /\.ya?ml$/.test(file) && isInput(file)).slice(0, maxFiles)) {
    const [before, after] = await Promise.all([
      readScalars(toMountPath(revision, file), revision.folder),
      readScalars(file, revision.root),
    ]);
    if (before === undefined || after === undefined) continue;
    // A key that only moved is no change, so both sides list the keys that they share in the new order.
    const sharedKeys = [...after.keys()].filter((key) => before.has(key));
    const print = (scalars: ReadonlyMap<string, Value>, order = sharedKeys.values()): string =>
      Array.from(scalars.keys(), (writtenKey) => {
        const key = before.has(writtenKey) && after.has(writtenKey) ? (order.next().value ?? writtenKey) : writtenKey;
        const value = scalars.get(key);
        const isPublic =
          typeof value === "boolean" || (publicKeyPattern.test(key) && /^[\w.:/+^~*<>= -]{0,200}(?:@sha256:\w+)?$/.test(String(value)));
        return `${key}: ${isPublic ? value : scalars === after && before.has(key) && before.get(key) !== value ? "(hidden, changed)" : "(hidden)"}\n`;
      }).join("");
    changes.push({ name: getRepositoryRelativeName(file, [revision.root]), before: print(before), after: print(after) });
  }
  return changes;
}

/** Reads a file's scalars by their dotted paths. A missing file has none. */
async function readScalars(file: string, root: string): Promise<ReadonlyMap<string, Value> | undefined> {
  const text = (await readTextWithin(file, root).catch(() => undefined)) ?? "";
  let documents: readonly Value[];
  try {
    documents = parseLocatedDocuments(text, locateWholeFile(file, text)).map(({ value }) => value);
  } catch {
    return undefined;
  }
  if (kustomizationNames.includes(basename(file))) documents = [new Map([["helmCharts", listAt(documents[0], "helmCharts")]])];
  else if (documents.some((document) => stringAt(document, "metadata", "name") !== undefined)) return undefined;
  const scalars = new Map<string, Value>();
  let visitCount = 0;
  function visit(value: Value, path: string): void {
    if (++visitCount > maxValues) return;
    if (isMap(value)) for (const [key, child] of value) visit(child, path === "" ? key : `${path}.${key}`);
    else if (isList(value)) {
      const names = namedListPattern.test(path) ? value.map((item) => stringAt(item, "name")) : [];
      const areUnique = new Set(names).size === value.length;
      for (const [index, item] of value.entries()) visit(item, `${path}[${(areUnique && names[index]) || index}]`);
    } else scalars.set(path, value);
  }
  for (const document of documents.filter(isMap)) visit(document, "");
  return scalars;
}
