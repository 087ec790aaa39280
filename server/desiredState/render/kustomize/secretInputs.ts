/**
 * Builds a kustomization although files of its secretGenerator are missing or ignored by Git: a script often fetches
 * them just before the apply. Each such file is replaced by a placeholder file with a unique marker, which shows in the
 * output which fields depend on it.
 */
import { createHash } from "node:crypto";
import path from "node:path";
import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { asMap, isCollection, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { hasKustomizeHash } from "../../../../shared/manifest/generatedNames.ts";
import type { UnknownTemplateInput } from "../../../../shared/ownership/model/renderFacts.ts";
import { findReadRefusal, type GitSource, mayBeMissingOnlyHere } from "../../../io/files/public.ts";
import { getFields, type LocatedValue, listItems, locateValueOnly } from "../locatedValues.ts";
import { RenderError, type RenderedObject, type Rendering, type RenderProblem } from "../model.ts";
import { addRenderOmissions } from "../refusals.ts";
import { type KustomizationFields, listEntries, type ReferencedFile } from "./layerModel.ts";

export interface UnreadSecretInput {
  readonly standIn: ReferencedFile;
  /** The unique text in the placeholder file. Read as an env file, the placeholder defines it as a key. */
  readonly marker: string;
  readonly problem: RenderProblem;
}

/** Whether an entry of a kustomization names a file of one of its secretGenerators. */
export function isSecretInput(fields: KustomizationFields, entry: LocatedValue): boolean {
  return listEntries(fields, "secretGenerator").some((generator) => {
    const generatorFields = getFields(generator);
    const entries = [
      ...listItems(generatorFields.get("files")),
      ...listItems(generatorFields.get("envs")),
      generatorFields.get("env"),
    ];
    return entries.some((candidate) => candidate?.node === entry.node);
  });
}

/**
 * Returns a placeholder for a secretGenerator input file that could not be read. Rethrows the read's `error`, unless
 * the file may exist when the real apply runs.
 */
export async function standInForSecretInput(
  error: unknown,
  file: string,
  entry: LocatedValue,
  scope: { readonly root: string; readonly gitSource: GitSource | undefined },
): Promise<UnreadSecretInput> {
  const { root, gitSource } = scope;
  // Use no placeholder if the deployer gets only committed files, since its build fails without the file too.
  if (!(error instanceof RenderError) || gitSource?.isIgnored !== undefined) throw error;
  const isMissing = error.refusal.failure?.missingPath === file;
  const mayExistAtApply = isMissing
    ? gitSource === undefined || (await mayBeMissingOnlyHere(file, root))
    : (await findReadRefusal(file, scope).catch(() => undefined))?.cause === "ignored";
  if (!mayExistAtApply) throw error;
  // Derive the marker from the relative path, so that it is the same in the base revision, which is checked out in
  // another folder.
  const marker = `UNREAD_${createHash("sha256").update(path.relative(root, file)).digest("hex").slice(0, 16)}`;
  const text = `${marker}=${marker}\n`;
  const problem: RenderProblem = {
    code: "unread",
    // Use one message for both causes, because the gaps of the base and head revisions are compared by their messages.
    message: `a generated Secret reads ${path.basename(file)}, which is missing or ignored by Git`,
    kinds: ["Secret"],
    ...locateValueOnly(entry),
  };
  return { standIn: { file, content: Buffer.from(text), text, documents: [] }, marker, problem };
}

/**
 * Marks the fields that depend on the placeholder files as unknown. A Secret whose name ends in a hash of its values is
 * left out, since the real name would differ.
 */
export function withUnknownSecretValues(rendering: Rendering, inputs: readonly UnreadSecretInput[]): Rendering {
  const hashedSecrets = new Set<RenderedObject>();
  const gaps: RenderProblem[] = [];
  const unknownTextsByInput = new Map<UnreadSecretInput, readonly string[]>();
  for (const input of inputs) {
    const secrets = rendering.objects.filter(
      ({ value }) => holdsStandIn(value, input) && hasKustomizeHash(readName(value)),
    );
    for (const secret of secrets) hashedSecrets.add(secret);
    if (secrets.length > 0) gaps.push(input.problem);
    unknownTextsByInput.set(input, [
      input.marker,
      ...listEncodings(input),
      ...secrets.map(({ value }) => readName(value)),
    ]);
  }

  function markUnknownFields(object: RenderedObject): RenderedObject {
    const unknownInputs: UnknownTemplateInput[] = [];
    for (const [input, texts] of unknownTextsByInput) {
      const fields = holdsStandIn(object.value, input) ? ["/data"] : listPointersToTexts(object.value, texts, "");
      const name = `${path.basename(input.standIn.file)}, which is missing or ignored by Git`;
      if (fields.length > 0)
        unknownInputs.push({
          name,
          fields,
          incomplete: [],
          nextStep: "Compare with kubectl diff once the file is there",
        });
    }
    if (unknownInputs.length === 0) return object;
    const sources = new Map(
      [...object.sources].filter(([, source]) => !inputs.some(({ standIn }) => standIn.file === source.file)),
    );
    const value = inputs.reduce(renameStandInKey, object.value);
    return { ...object, value, sources, unknownInputs: [...(object.unknownInputs ?? []), ...unknownInputs] };
  }

  const objects = rendering.objects.filter((object) => !hashedSecrets.has(object)).map(markUnknownFields);
  return addRenderOmissions({ ...rendering, objects }, gaps);
}

/** A diff shows the key that stands for those of an env file, so it gets a name that says what it is. */
function renameStandInKey(object: Value, { marker, standIn }: UnreadSecretInput): Value {
  const data = asMap(valueAt(object, "data"));
  if (!data.has(marker)) return object;
  const name = `keys-of-${path.basename(standIn.file).replaceAll(/[^\w.-]/g, "-")}`;
  const entries = [...data].map(([key, value]) => [key === marker ? name : key, value] as const);
  return new Map([...asMap(object), ["data", new Map(entries)]]);
}

function readName(object: Value): string {
  return stringAt(object, "metadata", "name") ?? "";
}

/** The base64 values that a Secret gets from the placeholder file: when read as a whole file, and as an env file. */
function listEncodings({ standIn, marker }: UnreadSecretInput): readonly string[] {
  return [standIn.content, Buffer.from(marker)].map((content) => content.toString("base64"));
}

function holdsStandIn(object: Value, input: UnreadSecretInput): boolean {
  if (stringAt(object, "kind") !== "Secret") return false;
  const encodings = listEncodings(input);
  // kustomize breaks long base64 values into lines.
  return [...asMap(valueAt(object, "data")).values()].some((value) =>
    encodings.includes(String(value).replaceAll("\n", "")),
  );
}

function listPointersToTexts(value: Value, texts: readonly string[], pointer: string): readonly string[] {
  if (isCollection(value))
    return [...value.entries()].flatMap(([key, child]) =>
      listPointersToTexts(child, texts, appendToPointer(pointer, String(key))),
    );
  return typeof value === "string" && texts.some((text) => value.includes(text)) ? [pointer] : [];
}
