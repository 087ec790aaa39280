/**
 * An open file: its text split into documents, and its configuration. A document that an edit did not touch keeps its
 * identity even if it moved, so its cached results stay valid. Nothing here is parsed.
 */

import { copyDocumentText, findDocumentStarts } from "../../shared/manifest/documents.ts";
import type { Directives, ManifestDocument, ManifestObject, Range } from "../../shared/manifest/model.ts";
import { parseDirectives } from "../../shared/manifest/parseDocument.ts";
import type { ConfiguredApplier } from "../../shared/ownership/applier.ts";
import type { RenderFacts } from "../../shared/ownership/renderFacts.ts";
import type { Ignore, Levels, Names, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { Derived, Graph, Input } from "../common/graph.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { FileRole } from "../files/files.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { SourceFile } from "../model/session.ts";

/** One YAML document of an open file. It keeps its identity across edits unless the content to analyze changes. */
export interface YamlDocument {
  readonly text: string;
  /** The document's offset in the file. */
  start: number;
  /** True if the document results from an edit rather than from opening the file. */
  readonly edited: boolean;
  /** The version before the edit, kept until this one is parsed. */
  before?: YamlDocument | undefined;
  /** The most recently edited line. */
  editedLine?: Range;
  /** Analyzed instead of this document while it is unfinished; null if there is none, undefined until determined. */
  lastValidParse?: LastValidParse | null | undefined;
  /** The ranges that error recovery dropped, if this document replaces a text with syntax errors. */
  readonly gaps?: readonly Range[];
  /** A summary of the content, which outlives the cached parse. */
  summary?: DocumentSummary | undefined;
}

export interface LastValidParse {
  /** The document to analyze. */
  readonly part: YamlDocument;
  /** The unfinished range in the current text. */
  readonly unfinished: Range;
  /** The end of the unfinished range in `part`. It starts at the same offset in both texts. */
  readonly readEnd: number;
  /** Set if this parse is used only until typing pauses. */
  readonly isHeld?: true;
}

/** A summary of a document's content, kept while its file is open. */
export interface DocumentSummary {
  readonly kind: ManifestDocument["kind"];
  readonly lacks?: ManifestDocument["lacks"];
  /** The array keeps its identity until an edit changes an entry. */
  readonly objects: readonly ObjectSummary[];
  /** The range of each object, relative to the document. */
  readonly ranges: readonly Range[];
}

export interface ObjectSummary {
  readonly key: ObjectKey;
  readonly id: string;
  readonly directives: ManifestObject["directives"];
  /** Why no live object of this name can be looked up; undefined where one can. */
  readonly namelessReason: string | undefined;
  /** The namespace or kinds that it creates; see `namespaceId` and `kindId`. */
  readonly providedIds: readonly string[];
  /** Whether the object has a UID, which only the API server sets. */
  readonly hasUid: boolean;
  /** It has a status and managedFields, as `kubectl get --show-managed-fields` prints them. */
  readonly isDump: boolean;
}

/** An object with its document and file. */
export interface LocatedObject {
  readonly file: OpenFile;
  readonly part: YamlDocument;
  /** Index of the object in the document. */
  readonly item: number;
  readonly summary: ObjectSummary;
  /** Relative to the document. */
  readonly range: Range;
}

/** A file's configuration, derived from the disk and the settings. */
export interface FileConfig {
  readonly role: FileRole;
  /** The cluster that its objects are compared with. */
  readonly target: ClusterTarget;
  /** The configured field manager and apply options. */
  readonly applier: ConfiguredApplier;
  /** Warnings about entries in `.field-ownership.yaml` or the settings that have no effect. */
  readonly ruleWarnings: readonly string[];
  /** Severity overrides and suppressions from the settings and `.field-ownership.yaml`. */
  readonly levels: Levels;
  readonly ignores: readonly Ignore[];
  /** The configured descriptions of field manager names. */
  readonly names: Names;
  /** The Flux or Argo CD objects in the workspace that apply the file. */
  readonly deployers: readonly DeployerObject[];
  /** Set if the file is rendered output. */
  readonly rendered?: Snapshot["rendered"];
  /** By the id of the object. */
  readonly renderFacts?: Readonly<Record<string, RenderFacts>> | undefined;
  readonly unit?: ApplyUnit | undefined;
}

/** An open file. All mutable state except text, version and edit time is tracked in the dependency graph. */
export class OpenFile implements FileConfig {
  readonly uri: string;
  readonly path: string | undefined;
  text: string;
  version: number;
  /** `performance.now()` of the last edit. */
  editedAt: number = Number.NEGATIVE_INFINITY;
  private readonly config: Derived<FileConfig>;
  private readonly documents: Input<readonly YamlDocument[]>;
  private readonly saved: Input<Saved>;
  private readonly headDirectives: Input<Directives>;

  constructor(graph: Graph, { uri, path, text, version }: SourceFile, config: Derived<FileConfig>) {
    const parts = splitIntoParts(text, [], false);
    this.uri = uri;
    this.path = path;
    this.text = text;
    this.version = version;
    this.config = config;
    this.documents = graph.input(parts, Object.is, true);
    this.saved = graph.input({ parts, earlier: [parts] });
    this.headDirectives = graph.input(readFileDirectives(text), isSameHead);
  }

  get parts(): readonly YamlDocument[] {
    return this.documents.get();
  }
  set parts(parts: readonly YamlDocument[]) {
    this.documents.set(parts);
  }

  /** The documents as last saved or opened, from which the applier is inferred. */
  get savedParts(): readonly YamlDocument[] {
    return this.saved.get().parts;
  }
  get isSaved(): boolean {
    return this.text === this.savedParts.map(({ text }) => text).join("");
  }
  /** Earlier versions of the documents, from opening and from later saves, oldest first. */
  get earlierParts(): readonly (readonly YamlDocument[])[] {
    return this.saved.get().earlier;
  }
  /** Directive comments above the first separator. They apply to documents without directives of their own. */
  get head(): Directives {
    return this.headDirectives.get();
  }

  get role(): FileRole {
    return this.config.get().role;
  }
  get target(): ClusterTarget {
    return this.config.get().target;
  }
  get applier(): ConfiguredApplier {
    return this.config.get().applier;
  }
  get ruleWarnings(): readonly string[] {
    return this.config.get().ruleWarnings;
  }
  get levels(): Levels {
    return this.config.get().levels;
  }
  get ignores(): readonly Ignore[] {
    return this.config.get().ignores;
  }
  get names(): Names {
    return this.config.get().names;
  }
  get deployers(): readonly DeployerObject[] {
    return this.config.get().deployers;
  }
  get unit(): ApplyUnit | undefined {
    return this.config.get().unit;
  }

  get renderFacts(): FileConfig["renderFacts"] {
    return this.config.get().renderFacts;
  }

  get rendered(): Snapshot["rendered"] {
    return this.config.get().rendered;
  }

  change(text: string, version: number): void {
    this.parts = splitIntoParts(text, this.parts, true);
    this.text = text;
    this.version = version;
    this.editedAt = performance.now();
    this.headDirectives.set(readFileDirectives(text));
  }

  /** Records a save. The history keeps the version at opening and the last few saves. */
  save(): void {
    const [opened = this.parts, ...later] = this.earlierParts;
    this.saved.set({ parts: this.parts, earlier: [opened, ...later.slice(-(maxEarlier - 2)), this.parts] });
  }
}

interface Saved {
  readonly parts: readonly YamlDocument[];
  readonly earlier: readonly (readonly YamlDocument[])[];
}

const maxEarlier = 8;

function isSameHead(before: Directives, after: Directives): boolean {
  return before.manager === after.manager && before.applyWith === after.applyWith && before.partial === after.partial;
}

/** Reads file-level directives. If the text starts with a separator, comments after it belong to the first document. */
function readFileDirectives(text: string): Directives {
  return /^\ufeff?---/.test(text) ? {} : parseDirectives(text);
}

/** Returns the document containing an offset, or undefined for an empty file. */
export function findDocumentAt({ parts }: OpenFile, offset: number): YamlDocument | undefined {
  let low = 0;
  let high = parts.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((parts[middle]?.start ?? 0) <= offset) low = middle + 1;
    else high = middle;
  }
  return parts[Math.max(0, low - 1)];
}

/** Splits a text into documents, reusing the unchanged ones at its start and end. */
function splitIntoParts(text: string, before: readonly YamlDocument[], edited: boolean): readonly YamlDocument[] {
  const starts = findDocumentStarts(text);
  const max = Math.min(before.length, starts.length);
  // Slicing a string does not copy it.
  const isSame = (part: YamlDocument | undefined, index: number): boolean => part?.text === text.slice(starts[index], starts[index + 1]);
  let head = 0;
  while (head < max && isSame(before[head], head)) head++;
  let tail = 0;
  while (tail < max - head && isSame(before.at(-1 - tail), starts.length - 1 - tail)) tail++;
  return starts.map((start, index) => {
    const reused = index < head ? before[index] : index >= starts.length - tail ? before[index - starts.length + before.length] : undefined;
    if (reused === undefined) {
      const part: YamlDocument = { start, text: copyDocumentText(text, start, starts[index + 1]), edited };
      const previous = before.length === starts.length ? before[index] : undefined;
      // Skip versions that were never parsed, or every keystroke's text would stay in memory.
      if (previous !== undefined) part.before = previous.lastValidParse === undefined ? (previous.before ?? previous) : previous;
      return part;
    }
    reused.start = start;
    return reused;
  });
}
