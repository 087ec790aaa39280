import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";
import type { MapNode } from "../yaml/node.ts";

/** Offsets in UTF-16 units from the start of the document's text, end exclusive. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export interface TextEdit {
  readonly range: Range;
  readonly newText: string;
}

/**
 * One `---` section of a file. All offsets are relative to its own text, so a document that did not change is not
 * parsed again when the text above it grows.
 */
export interface ManifestDocument {
  readonly text: string;
  /**
   * How the document is classified. Only `objects` is compared with the cluster. The rest are skipped: `template`
   * (Helm's `{{ }}`), `encrypted` (SOPS), `empty`, `other` (not a Kubernetes object), `broken` (does not parse; see
   * `problems`) and `tooLarge` (see `isDocumentTooLarge`).
   */
  readonly kind: "objects" | "template" | "encrypted" | "empty" | "other" | "broken" | "tooLarge";
  readonly problems: readonly ManifestProblem[];
  /** The document's Kubernetes object, or the items of a `kind: List`. Empty unless `kind` is `objects`. */
  readonly objects: readonly ManifestObject[];
  /**
   * The identifying field that an object, or an item of a list, lacks. Such an object is not in `objects`, and no tool
   * can apply it.
   */
  readonly lacks?: "apiVersion" | "kind" | "metadata.name";
  /**
   * Set if an item of a list is itself a list. Its items are in `objects`: kustomize flattens it, but kubectl and Helm
   * refuse it.
   */
  readonly hasNestedList?: true;
}

/** A syntax or structure problem in the manifest's text. */
export interface ManifestProblem {
  readonly code:
    | "syntax"
    | "duplicate-key"
    | "too-deep"
    | "too-large"
    | "excessive-aliasing"
    | "bad-value"
    | "bad-object"
    | "text-after-document-end";
  readonly severity: "error" | "warning";
  readonly message: string;
  readonly range: Range;
}

export interface ManifestObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string | undefined;
  readonly generateName: string | undefined;
  readonly namespace: string | undefined;
  /** The object as kubectl would send it. */
  readonly value: Value;
  readonly range: Range;
  /** The source text and its YAML tree. Secret values are not masked here. */
  readonly source: {
    readonly text: string;
    readonly root: MapNode;
    /**
     * The object's range in `text`, if this tool printed the text as JSON. Such a text has no aliases, duplicate keys
     * or unquoted strings. It has not been parsed yet, so reading `root` costs a parse.
     */
    readonly printedRange?: Range;
  };
  /** The settings from this document's `# field-manager: NAME` and `# apply-with: METHOD` comments. */
  readonly directives: ApplyDirectiveComments;
  /** Whether the object contains masked values, as a Secret does. */
  readonly hasMaskedValues?: boolean;
  /** Whether Flux substitutes `${VAR}` throughout the object. */
  readonly substituted?: boolean;
  /** The texts that are sent as written, even if they look like placeholders. */
  readonly literalTexts?: ReadonlySet<string> | "all";
  /**
   * The markers in the object's texts, such as `${TAG}`, that have not reached the cluster. Those that are evidently
   * `filled` in are placeholders. The others are compared as text, but no edit replaces them.
   */
  readonly markers?: { readonly all: ReadonlySet<string>; readonly filled: ReadonlySet<string> };
}

/** Applier settings declared in manifest comments. */
export interface ApplyDirectiveComments {
  readonly manager?: string;
  readonly applyWith?: string;
  /** Whether the field manager applies more than this document. */
  readonly partial?: boolean;
}

/** A field's location in the text. Duplicate keys, aliases and merge keys can give a path several locations. */
export interface FieldLocation {
  readonly path: FieldPath;
  /** 0 for the first occurrence of this path, in text order. */
  readonly ordinal: number;
  /** The range of the field's key. Undefined for list items, and for fields that come from an alias or merge key. */
  readonly key: Range | undefined;
  /** The value's range or, if it comes from an alias or merge key, the range of that reference. */
  readonly value: Range;
  /** The range of the whole entry: its key or list dash, and its value. */
  readonly entry: Range;
  /** Set if the value comes from an anchor, so that editing it would change other fields too. */
  readonly indirection: "alias" | "merge" | undefined;
  /** Where the value is defined, if it comes from an anchor elsewhere. */
  readonly anchor: Range | undefined;
  /** False for a duplicate key that is overridden. */
  readonly effective: boolean;
}

/**
 * Explains why no Argo CD Application or Flux Kustomization reads a file, although the file's location in the
 * repository suggests that it is meant to be deployed.
 */
export interface UndeployedFile {
  readonly reason: string;
  readonly advice: string;
  /** Whether the file lies below the folder of a source, and not only beside one. */
  readonly isInSource: boolean;
}

/** Both ends of a range count as inside, as they do for a cursor. */
export function containsOffset({ start, end }: Range, offset: number): boolean {
  return start <= offset && offset <= end;
}

export function shiftEdits(edits: readonly TextEdit[], delta: number): readonly TextEdit[] {
  return edits.map(({ range, newText }) => ({ range: shiftRange(range, delta), newText }));
}

export function clipToFirstLine(text: string, { start, end }: Range): Range {
  const lineEnd = text.slice(start, end).search(/[\r\n]/);
  return { start, end: lineEnd < 0 ? end : start + lineEnd };
}

export function shiftRange({ start, end }: Range, delta: number): Range {
  return { start: start + delta, end: end + delta };
}

export function rangesTouch(a: Range, b: Range): boolean {
  return a.start <= b.end && b.start <= a.end;
}

/** Identifies an object. An undefined namespace means the context's default. */
export interface ObjectKey {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}
