/** Finds the fields that the user names by a path, in any of the forms that our output prints. */
import type { FieldPath, PathElement } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { listValueChildren } from "../../../../shared/typed/atPath.ts";

/**
 * Finds the fields that `text` names. Tries it as a whole path, then as the short form such as `containers[app].image`,
 * then as the end of a path, and stops at the first form that matches. Text with a leading dot must be a whole path.
 */
export function findNamedPaths(text: string, objects: readonly Value[], type: SchemaType): readonly FieldPath[] {
  const wanted = normalize(text);
  const fields = objects.flatMap((object) => [...listSpelledFields(object, type, [], "")]);
  const select = (fits: (field: SpelledField) => boolean): readonly FieldPath[] =>
    fields.filter(fits).map(({ path }) => path);
  const wholePaths = select(({ spellings }) => spellings.includes(wanted));
  if (wholePaths.length > 0 || text.startsWith(".")) return wholePaths;
  const shortPaths = select(({ path }) => normalize(formatShortFieldPath(path)) === wanted);
  return shortPaths.length > 0
    ? shortPaths
    : select(({ spellings }) => spellings.some((spelling) => spelling.endsWith(wanted)));
}

/**
 * Whether `text` is the whole path or its end, with list items as `[name=app]` or `[app]`. Text with a leading dot must
 * be the whole path.
 */
export function isPathNamed(text: string, path: FieldPath): boolean {
  const wanted = normalize(text);
  const spellings = [printPath(path), path.map(spellElement).join("")].map(normalize);
  return spellings.some((spelling) => spelling === wanted || (!text.startsWith(".") && spelling.endsWith(wanted)));
}

function spellElement(element: PathElement): string {
  return `${element.kind === "field" ? "." : ""}${formatShortFieldPath([element])}`;
}

interface SpelledField {
  readonly path: FieldPath;
  /** The whole path with items as `[name=app]`, and as `[app]`. */
  readonly spellings: readonly string[];
}

/** Adds the leading dot and drops quotes, because a shell removes those of `[name="app"]`. */
function normalize(text: string): string {
  return `.${text.replace(/^\./, "").replaceAll('"', "")}`;
}

function* listSpelledFields(
  value: Value,
  type: SchemaType | undefined,
  parent: FieldPath,
  parentSpelling: string,
): Generator<SpelledField> {
  for (const child of listValueChildren(value, type)) {
    const path = [...parent, child.element];
    const spelling = parentSpelling + spellElement(child.element);
    if (spelling === ".status" || spelling === ".metadata.managedFields") continue;
    yield { path, spellings: [normalize(printPath(path)), normalize(spelling)] };
    yield* listSpelledFields(child.value, child.type, path, spelling);
  }
}
