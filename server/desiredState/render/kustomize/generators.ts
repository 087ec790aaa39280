/**
 * Replaces generator plugins, which are never run. KSOPS and SopsSecretGenerator only decrypt the files that they list,
 * so those files are used instead. For any other plugin, the kustomization is built without its output.
 */
import { isList, isMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { type LocatedValue, locateValueOnly, parseInlineDocuments } from "../locatedValues.ts";
import { RenderError, type RenderedObject, type RenderProblem } from "../model.ts";
import { isInlinePatch, parseGeneratorFileEntry } from "./kustomizationFields.ts";
import type { ReferencedFile, ToolWithoutPlugins } from "./layerModel.ts";
import { listExternalReferences } from "./localPart.ts";

/** Reads a file that a kustomization or its generator names. Throws `RenderError`. */
type ReadInput = (name: string, role: "yaml" | "raw") => Promise<ReferencedFile>;

/**
 * Throws if an entry of `generators`, `transformers` or `validators` configures a plugin, since kustomize fails on such
 * an entry when plugins are disabled.
 */
export async function refusePlugin(entry: LocatedValue, tool: ToolWithoutPlugins, readInput: ReadInput): Promise<void> {
  const isPlugin = (config: Value): boolean => /^(?!builtin$)[\w./-]+$/.test(stringAt(config, "apiVersion") ?? "");
  const plugin = (await readConfigs(entry, readInput))?.find(({ value }) => isPlugin(value))?.value;
  const kind = stringAt(plugin, "kind");
  if (plugin === undefined || kind === undefined) return;
  const nextStep =
    (listEncryptedSources(plugin) && tool.decryptionAdvice) ??
    "Commit the plugin's output, and list that under resources";
  const message = `${tool.name} runs no kustomize plugins, and ${kind.slice(0, 100)} is one`;
  throw new RenderError("broken", message, locateValueOnly(entry), { nextStep, failure: {} });
}

async function readConfigs(entry: LocatedValue, readInput: ReadInput): Promise<readonly LocatedValue[] | undefined> {
  if (isInlinePatch(entry.value)) return parseInlineDocuments(entry);
  return (await readInput(String(entry.value), "yaml").catch(ignoreRenderError))?.documents;
}

function ignoreRenderError(error: unknown): undefined {
  if (!(error instanceof RenderError)) throw error;
}

/**
 * Returns what replaces an entry of `generators`: the files that can be built as ordinary resources, and a problem
 * for each generator output that cannot be reproduced.
 */
export async function replaceGenerator(
  entry: LocatedValue,
  readInput: ReadInput,
): Promise<readonly (ReferencedFile | RenderProblem)[]> {
  const describeUnknown = (name: string): RenderProblem => ({
    code: "plugin",
    message: `the generator ${name.slice(0, 100)} is a plugin, which is never run, so objects and deletions may be missing`,
    ...locateValueOnly(entry),
  });
  const configs = await readConfigs(entry, readInput);
  if (configs === undefined) return [describeUnknown(String(entry.value))];
  const results: (ReferencedFile | RenderProblem)[] = [];
  for (const { value: config } of configs) {
    const sources = listEncryptedSources(config);
    if (sources === undefined) {
      results.push(describeUnknown(stringAt(config, "kind") ?? "without a kind"));
      continue;
    }
    for (const source of sources) {
      const { name } = source;
      const isManifest = source.kind === "manifest";
      const input = await readInput(name, isManifest ? "yaml" : "raw").catch(ignoreRenderError);
      if (input === undefined) results.push(describeUnknown(`that reads ${name}`));
      else if (!isEncrypted(input)) {
        results.push(describePlainFile(name, stringAt(config, "kind") ?? "", entry));
        if (isManifest) results.push(input);
      } else if (isManifest && input.documents.every(({ value }) => canBuildEncrypted(value))) results.push(input);
      else {
        const message = `${isManifest ? name : `Secret ${source.secretName}`} is encrypted with SOPS`;
        const isSecret =
          !isManifest || input.documents.every(({ value }) => /^(?:Secret$|ENC\[)/.test(stringAt(value, "kind") ?? ""));
        results.push({
          code: "encrypted",
          message,
          file: input.file,
          range: { start: 0, end: 0 },
          ...(isSecret && { kinds: ["Secret"] }),
        });
      }
    }
  }
  return results;
}

/** SOPS always writes an encrypted checksum, in any format. In a manifest it lies below the key `sops`. */
function isEncrypted({ text, documents }: ReferencedFile): boolean {
  return (
    text.includes("ENC[") && (documents.length === 0 || documents.some(({ value }) => isMap(valueAt(value, "sops"))))
  );
}

/**
 * Reports a file that the generator should decrypt but that is not encrypted. The problem is located at the generator,
 * since a code frame of the file would show its secrets.
 */
function describePlainFile(name: string, generatorKind: string, entry: LocatedValue): RenderProblem {
  return {
    code: "broken",
    message: `${name} is not encrypted with SOPS, so ${generatorKind} cannot decrypt it`,
    nextStep:
      "Encrypt it with sops --encrypt --in-place. If it was pushed, Git has its secrets as plain text: replace them",
    failure: {},
    ...locateValueOnly(entry),
  };
}

/** A file that a generator decrypts: a whole manifest, or data for the Secret `secretName`. */
type EncryptedSource =
  | { readonly kind: "manifest"; readonly name: string }
  | { readonly kind: "secretData"; readonly name: string; readonly secretName: string };

/** Lists the files that KSOPS or SopsSecretGenerator decrypts. Undefined for any other generator. */
function listEncryptedSources(config: Value): readonly EncryptedSource[] | undefined {
  const listData = (generator: Value): readonly EncryptedSource[] =>
    ["files", "binaryFiles", "envs"]
      .flatMap((key) => stringsAt(generator, key))
      .map((source) => ({
        kind: "secretData",
        name: parseGeneratorFileEntry(source).path,
        secretName: stringAt(generator, "metadata", "name") ?? "",
      }));
  if (stringAt(config, "kind") === "SopsSecretGenerator") return listData(config);
  if (stringAt(config, "kind") !== "ksops" || !isList(valueAt(config, "files") ?? [])) return undefined;
  const manifests = stringsAt(config, "files").map((name): EncryptedSource => ({ kind: "manifest", name }));
  return [...manifests, ...listAt(config, "secretFrom").flatMap(listData)];
}

/**
 * Whether an encrypted manifest can be built as a plain resource. Its identity must not be encrypted, and it may have
 * no annotation that asks kustomize to hash or merge it, since those work only on a generator's output.
 */
function canBuildEncrypted(object: Value): boolean {
  const annotations = valueAt(object, "metadata", "annotations");
  const identity = [["apiVersion"], ["kind"], ["metadata", "name"]].map((keys) => stringAt(object, ...keys) ?? "ENC[");
  return (
    isMap(valueAt(object, "sops")) &&
    ![...identity, stringAt(object, "metadata", "namespace")].some((text) => text?.startsWith("ENC[")) &&
    !(isMap(annotations) && [...annotations.keys()].some((key) => key.startsWith("kustomize.config.k8s.io/")))
  );
}

/**
 * Marks a field as unknown if it refers to an object that is missing from the build. A generator plugin may create that
 * object, and kustomize would then add a prefix or a hash to the name in the reference.
 */
export function markGeneratedReferences(objects: readonly RenderedObject[]): readonly RenderedObject[] {
  const builtNames = new Set(
    objects.map(({ value }) => `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`),
  );
  return objects.map((object) => {
    const fields = listExternalReferences(object.value, builtNames).map(({ pointer }) => pointer);
    const input = { name: "a generator plugin", fields, incomplete: [] };
    return fields.length === 0 ? object : { ...object, unknownInputs: [...(object.unknownInputs ?? []), input] };
  });
}
