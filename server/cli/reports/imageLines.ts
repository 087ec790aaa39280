/**
 * Finds the new images in the diff of an input that was not rendered. It reads lines instead of values, because such an
 * input is a template, a manifest, or an outline such as "web.image.tag: 1.0".
 */
import { groupBy } from "../../../shared/util/collections.ts";
import { findParentLines } from "./diffBlocks.ts";
import { describeImageChange, shortenReference } from "./imageChanges.ts";

/** A line "key: value" whose value could be an image reference, or a part of one. */
interface Entry {
  readonly index: number;
  /** "+", "-" or a space. */
  readonly sign: string;
  /** Equal for the changed lines that follow the same unchanged line. */
  readonly blockIndex: number;
  readonly parentIndex: number | undefined;
  /** The line's key, after that of its parent line. */
  readonly key: string;
  readonly value: string;
}

const referenceKeyPattern = /\bimage(?:Name)?(?:\]\.value)?$/;
const tagKeyPattern = /\bimage\.tag(?:\]\.value)?$/;
const kustomizeKeyPattern = /^images\[([^\]]+)\]\.(newTag|digest)$/;

/**
 * Lists each change as "web:1.0 → 1.1", or by its key if the input does not name the image. The returned lines show
 * these images as unchanged. `lines` is a diff that leaves no line out.
 */
export function extractImageChanges(lines: readonly string[]): Readonly<Record<"images" | "lines", readonly string[]>> {
  const entries = listEntries(lines);
  const getId = (parentIndex: number | undefined, key: string): string => `${parentIndex} ${key}`;
  const newEntries = entries.filter(({ sign }) => sign !== "-");
  const newEntriesById = new Map(newEntries.map((entry) => [getId(entry.parentIndex, entry.key), entry]));
  const changedEntries = entries.filter(({ sign }) => sign !== " ");
  const edits = groupBy(changedEntries, ({ blockIndex, key }) => `${blockIndex} ${key}`);
  const images: string[] = [];
  const remainingLines: (string | undefined)[] = [...lines];
  for (const [removed, added, other] of edits.values()) {
    if (removed.sign !== "-" || added?.sign !== "+" || other !== undefined || removed.value === added.value) continue;
    const image = describeEdit(removed, added, (key) => newEntriesById.get(getId(added.parentIndex, key)));
    if (image === undefined) continue;
    images.push(image);
    remainingLines[removed.index] = undefined;
    remainingLines[added.index] = ` ${lines[added.index]?.slice(1)}`;
  }
  return { images, lines: remainingLines.filter((line) => line !== undefined) };
}

function describeEdit(
  { key, value: oldValue }: Entry,
  { value: newValue }: Entry,
  findSibling: (key: string) => Entry | undefined,
): string | undefined {
  if (referenceKeyPattern.test(key)) return describeImageChange(oldValue, newValue);
  const [, listedName, field] = kustomizeKeyPattern.exec(key) ?? [];
  if (listedName === undefined && !tagKeyPattern.test(key)) return undefined;
  const nameEntry = findSibling(
    listedName === undefined ? key.replace(/tag(?=(?:\]\.value)?$)/, "repository") : `images[${listedName}].newName`,
  );
  // An image that gets another name is more than a new version, so all its lines stay in the diff.
  if (nameEntry?.sign === "+") return undefined;
  const name = nameEntry?.value ?? listedName;
  const prefix = name === undefined ? `${key}: ` : `${name}${field === "digest" ? "@" : ":"}`;
  return `${prefix}${oldValue} → ${newValue}`;
}

function listEntries(lines: readonly string[]): readonly Entry[] {
  const parents = findParentLines(lines);
  const fields = lines.map((line) => line.slice(1).trim().replace(/^- /, "").split(": "));
  let blockIndex = 0;
  return lines.flatMap((line, index) => {
    const sign = line.charAt(0);
    if (sign === " ") blockIndex++;
    const [ownKey = "", text = "", rest] = fields[index] ?? [];
    const value = shortenReference(text.replace(/^(["'])(.*)\1$/, "$2"));
    if (value === undefined || rest !== undefined || ownKey.startsWith("#")) return [];
    const parentIndex = parents[index];
    const parentKey = parentIndex === undefined ? undefined : fields[parentIndex]?.[0]?.slice(0, 200).replace(/:$/, "");
    const key = parentKey === undefined ? ownKey : `${parentKey}.${ownKey}`;
    return { index, sign, blockIndex, parentIndex, key, value };
  });
}
