/**
 * Which keys a change touches in the files that SOPS has encrypted. SOPS leaves the keys readable, and keeps a value's
 * ciphertext while the value stays.
 */

import { basename } from "node:path";
import { isList, isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { outlineEncryptedValues } from "../../../shared/masking/outlines.ts";
import type { InputChange, Plan } from "../../applyPlan/types/public.ts";
import { getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { type Revision, readTextWithin, toComparableText, toMountPath } from "../../io/files/public.ts";
import { envNamePattern, readVariables } from "./textEntries.ts";

const maxFiles = 50;
const maxValues = 2_000;

export async function listEncryptedChanges(revision: Revision, { gaps, texts }: Plan): Promise<readonly InputChange[]> {
  const encryptedFiles = new Set(gaps.flatMap(({ cause, file }) => (cause === "encrypted" ? file : [])));
  // Check env files too. An encrypted env file of a kustomize generator causes no gap: the generated object is rendered
  // with the ciphertext, and gets a new name after each edit.
  const mayBeEncrypted = (file: string): boolean =>
    encryptedFiles.has(file) || (isEnvFile(file) && texts.files.includes(file));
  const changes: InputChange[] = [];
  for (const file of revision.changedFiles.filter(mayBeEncrypted).slice(0, maxFiles)) {
    const textBefore = toComparableText(await readTextWithin(toMountPath(revision, file), revision.folder));
    const textAfter = toComparableText(await readTextWithin(file, revision.root));
    // Without one side, all keys of the other would seem to be added or removed. The file is still listed as changed.
    if (textBefore === undefined || textAfter === undefined) continue;
    const before = readEncryptedValues(file, textBefore);
    const after = readEncryptedValues(file, textAfter);
    // A file that git-crypt has locked shows no keys, and an env file may not be encrypted.
    if (after.size === 0) continue;
    const name = getRepositoryRelativeName(file, [revision.root]);
    changes.push({ name, ...outlineEncryptedValues(before, after) });
  }
  return changes;
}

function isEnvFile(file: string): boolean {
  return envNamePattern.test(basename(file));
}

/** Reads the scalars of a file's encrypted documents by their dotted paths, without SOPS's own metadata. */
function readEncryptedValues(file: string, text: string): ReadonlyMap<string, Value> {
  if (isEnvFile(file) && /^sops_mac=/m.test(text)) return new Map([...readVariables(text)].slice(0, maxValues));
  const documents = readDocumentsAsKubectl(text).documents.filter((document) => isMap(valueAt(document, "sops")));
  const values = new Map<string, Value>();
  let visitCount = 0;
  function visit(value: Value, path: string): void {
    if (++visitCount > maxValues) return;
    if (isMap(value)) for (const [key, child] of value) visit(child, `${path}.${key}`);
    else if (isList(value)) for (const [index, item] of value.entries()) visit(item, `${path}[${index}]`);
    else values.set(path, value);
  }
  for (const [index, document] of documents.entries())
    for (const [key, value] of isMap(document) ? document : [])
      if (key !== "sops") visit(value, index === 0 ? key : `[${index}].${key}`);
  return values;
}
