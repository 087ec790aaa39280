/**
 * An open file: its text as documents, and what is said of it elsewhere. A document that an edit did not touch stays the same `YamlDocument`, whatever
 * moved above it, so what was found out about it stays too; nothing here is parsed.
 */

import { documentStarts, documentText } from "../../shared/manifest/documents.ts";
import type { Directives, ManifestDocument, ManifestObject, Range } from "../../shared/manifest/model.ts";
import { directivesOf } from "../../shared/manifest/parseDocument.ts";
import type { ConfiguredApplier } from "../../shared/ownership/applier.ts";
import type { RenderFacts } from "../../shared/ownership/renderFacts.ts";
import type { Ignore, Levels, Names, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { Derived, Graph, Input } from "../common/graph.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { FileRole } from "../files/files.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { SourceFile } from "../model/session.ts";

/** One document of an open file. What an edit leaves alone stays the same part; what is read otherwise becomes another. */
export interface YamlDocument {
  readonly text: string;
  /** Its offset in the file's text. */
  start: number;
  /** It came into being by an edit, not with the file. */
  readonly edited: boolean;
  /** What it was before somebody typed in it; until it is looked at. */
  before?: YamlDocument | undefined;
  /** The line that was typed in last. */
  typed?: Range;
  /** What is read in its place while it is not finished; null where nothing is, undefined until it is looked at. */
  lastValidParse?: LastValidParse | null | undefined;
  /** What was left out of it, where it is read in place of a text that could not be read whole. */
  readonly gaps?: readonly Range[];
  /** What stands in it; kept when the parsed document is not. */
  summary?: Summary | undefined;
}

export interface LastValidParse {
  /** The document that is read. */
  readonly part: YamlDocument;
  /** What is not finished, in the text as it is. */
  readonly typed: Range;
  /** Where it ends in the document that is read; it starts at the same offset. */
  readonly readEnd: number;
  /** Only until typing pauses. */
  readonly isHeld?: true;
}

/** What stands in a document, for as long as its file is open. */
export interface Summary {
  readonly kind: ManifestDocument["kind"];
  /** The same thing as long as an edit changes none of it. */
  readonly objects: readonly ObjectSummary[];
  /** Where each of them stands, relative to the document. */
  readonly ranges: readonly Range[];
}

export interface ObjectSummary {
  readonly key: ObjectKey;
  readonly id: string;
  readonly directives: ManifestObject["directives"];
  /** Why no live object of this name can be looked up; undefined where one can. */
  readonly nameless: string | undefined;
  /** The namespace or kinds that it creates; see `namespaceId` and `kindId`. */
  readonly brings: readonly string[];
  /** What only a cluster writes. */
  readonly hasUid: boolean;
  /** It has a status and managedFields, as `kubectl get --show-managed-fields` prints them. */
  readonly isDump: boolean;
}

/** One object in its document in its file. */
export interface LocatedObject {
  readonly file: OpenFile;
  readonly part: YamlDocument;
  /** Index of the object in the document. */
  readonly item: number;
  readonly summary: ObjectSummary;
  /** Relative to the document. */
  readonly range: Range;
}

/** What the disk and the settings say of a file. */
export interface Surroundings {
  readonly role: FileRole;
  /** The cluster that its objects are compared with. */
  readonly target: ClusterTarget;
  /** What is configured of who applies it. */
  readonly applier: ConfiguredApplier;
  /** What its `.field-ownership.yaml` and the settings say in vain. */
  readonly ruleWarnings: readonly string[];
  /** The severities that settings and `.field-ownership.yaml` choose, and what is to be kept silent. */
  readonly levels: Levels;
  readonly ignores: readonly Ignore[];
  /** What it says of managers' names. */
  readonly names: Names;
  /** The objects by which Flux or Argo CD apply it, as far as the workspace has them. */
  readonly deployers: readonly DeployerObject[];
  /** Of what was built. */
  readonly rendered?: Snapshot["rendered"];
  /** By the id of the object. */
  readonly renderFacts?: Readonly<Record<string, RenderFacts>> | undefined;
  readonly unit?: ApplyUnit | undefined;
}

/** An open file. All that can change about it, but for text, version and time, is an input or derived from some. */
export class OpenFile implements Surroundings {
  readonly uri: string;
  readonly path: string | undefined;
  text: string;
  version: number;
  /** `performance.now()` of the last edit. */
  editedAt: number = Number.NEGATIVE_INFINITY;
  private readonly surroundings: Derived<Surroundings>;
  private readonly documents: Input<readonly YamlDocument[]>;
  private readonly saved: Input<Saved>;
  private readonly top: Input<Directives>;

  constructor(graph: Graph, { uri, path, text, version }: SourceFile, surroundings: Derived<Surroundings>) {
    const parts = partsOf(text, [], false);
    this.uri = uri;
    this.path = path;
    this.text = text;
    this.version = version;
    this.surroundings = surroundings;
    this.documents = graph.input(parts, Object.is, true);
    this.saved = graph.input({ parts, earlier: [parts] });
    this.top = graph.input(headOf(text), isSameHead);
  }

  get parts(): readonly YamlDocument[] {
    return this.documents.get();
  }
  set parts(parts: readonly YamlDocument[]) {
    this.documents.set(parts);
  }

  /** The documents when the file was last saved or opened: who applies is found out from them. */
  get savedParts(): readonly YamlDocument[] {
    return this.saved.get().parts;
  }
  get isSaved(): boolean {
    return this.text === this.savedParts.map(({ text }) => text).join("");
  }
  /** Its documents as they were when it was opened and at the saves since, oldest first: what else the file is known to have said. */
  get earlierParts(): readonly (readonly YamlDocument[])[] {
    return this.saved.get().earlier;
  }
  /** Comments above the first separator that say who applies: they hold for documents that have none of their own. */
  get head(): Directives {
    return this.top.get();
  }

  get role(): FileRole {
    return this.surroundings.get().role;
  }
  get target(): ClusterTarget {
    return this.surroundings.get().target;
  }
  get applier(): ConfiguredApplier {
    return this.surroundings.get().applier;
  }
  get ruleWarnings(): readonly string[] {
    return this.surroundings.get().ruleWarnings;
  }
  get levels(): Levels {
    return this.surroundings.get().levels;
  }
  get ignores(): readonly Ignore[] {
    return this.surroundings.get().ignores;
  }
  get names(): Names {
    return this.surroundings.get().names;
  }
  get deployers(): readonly DeployerObject[] {
    return this.surroundings.get().deployers;
  }
  get unit(): ApplyUnit | undefined {
    return this.surroundings.get().unit;
  }

  get renderFacts(): Surroundings["renderFacts"] {
    return this.surroundings.get().renderFacts;
  }

  get rendered(): Snapshot["rendered"] {
    return this.surroundings.get().rendered;
  }

  change(text: string, version: number): void {
    this.parts = partsOf(text, this.parts, true);
    this.text = text;
    this.version = version;
    this.editedAt = performance.now();
    this.top.set(headOf(text));
  }

  /** The text was saved. The one that it was opened with is remembered for good, of the later ones the last few. */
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

/** A text that begins with a separator has nothing above it: comments there are the first document's own. */
function headOf(text: string): Directives {
  return /^\ufeff?---/.test(text) ? {} : directivesOf(text);
}

/** The part in which an offset lies, or undefined for an empty file. */
export function partAt({ parts }: OpenFile, offset: number): YamlDocument | undefined {
  let low = 0;
  let high = parts.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((parts[middle]?.start ?? 0) <= offset) low = middle + 1;
    else high = middle;
  }
  return parts[Math.max(0, low - 1)];
}

/** Parts at the start and at the end of the file whose text is as before are the same parts; only of the others a text is made. */
function partsOf(text: string, before: readonly YamlDocument[], edited: boolean): readonly YamlDocument[] {
  const starts = documentStarts(text);
  const max = Math.min(before.length, starts.length);
  // A slice copies nothing.
  const isSame = (part: YamlDocument | undefined, index: number): boolean => part?.text === text.slice(starts[index], starts[index + 1]);
  let head = 0;
  while (head < max && isSame(before[head], head)) head++;
  let tail = 0;
  while (tail < max - head && isSame(before.at(-1 - tail), starts.length - 1 - tail)) tail++;
  return starts.map((start, index) => {
    const same = index < head ? before[index] : index >= starts.length - tail ? before[index - starts.length + before.length] : undefined;
    if (same === undefined) {
      const part: YamlDocument = { start, text: documentText(text, start, starts[index + 1]), edited };
      const was = before.length === starts.length ? before[index] : undefined;
      // What nobody looked at is left out, or all that was typed would be kept.
      if (was !== undefined) part.before = was.lastValidParse === undefined ? (was.before ?? was) : was;
      return part;
    }
    same.start = start;
    return same;
  });
}
