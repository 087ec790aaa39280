/**
 * An open file: its text split into documents, and its configuration. A document that an edit did not touch keeps its
 * identity even if it moved, so its cached results stay valid. Nothing here is parsed.
 */

import { isDeepStrictEqual } from "node:util";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { copyText, findDocumentStarts } from "../../../shared/manifest/documents.ts";
import type {
  ApplyDirectiveComments,
  ManifestDocument,
  ManifestObject,
  Range,
} from "../../../shared/manifest/model.ts";
import { parseDirectiveComments } from "../../../shared/manifest/parseDocument.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import type { RenderFacts } from "../../../shared/ownership/model/renderFacts.ts";
import type {
  ManagerNameSettings,
  RuleSuppression,
  SeverityByRuleCode,
  Snapshot,
} from "../../../shared/ownership/model/snapshot.ts";
import type { ConfiguredApplier } from "../../../shared/ownership/owners/appliers/applier.ts";
import type { ManifestLinks } from "../../../shared/ownership/refusals/references.ts";
import { binarySearch } from "../../../shared/util/collections.ts";
import type { ApplyUnit, VersionedId } from "../../desiredState/deployers/public.ts";
import type { Derived, GraphInput, IncrementalGraph } from "../../io/caching/graph.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import type { DeployerObject, FileRole } from "../../io/files/public.ts";
import type { SourceFile } from "../types/sourceFile.ts";

/** One YAML document of an open file. It keeps its identity across edits unless the content to analyze changes. */
export interface YamlDocument {
  readonly text: string;
  /** The document's offset in the file. */
  start: number;
  /** True if the document results from an edit rather than from opening the file. */
  readonly isEdited: boolean;
  /** The version before the edit, kept until this one is parsed. */
  previousVersion?: YamlDocument | undefined;
  /** The most recently edited line. */
  editedLine?: Range;
  /**
   * The last valid parse, which is analyzed instead of this document while the document is half typed. It is null if
   * there is none, and undefined until it has been determined.
   */
  lastValidParse?: LastValidParse | null | undefined;
  /** The ranges that error recovery dropped, if this document replaces a text with syntax errors. */
  readonly gaps?: readonly Range[];
  /** The rendered object that the text was printed from. */
  printedValue?: Value | undefined;
  /** A summary of the content, which outlives the cached parse. */
  summary?: DocumentSummary | undefined;
  /**
   * Each object's references. Kept when a batch run drops the parse early, so that resolving them needs no new parse.
   */
  links?: readonly ManifestLinks[];
}

export interface LastValidParse {
  /** The document to analyze. */
  readonly yamlDocument: YamlDocument;
  /** The unfinished range in the current text. */
  readonly unfinishedRange: Range;
  /**
   * The end of the unfinished range in the text of `yamlDocument`. The range starts at the same offset in both texts.
   */
  readonly unfinishedEndInParse: number;
  /** Set if this parse is used only until typing pauses. */
  readonly isHeld?: true;
}

/** A summary of a document's content, kept while its file is open. */
export interface DocumentSummary {
  readonly kind: ManifestDocument["kind"];
  readonly lacks?: ManifestDocument["lacks"];
  readonly hasNestedList?: ManifestDocument["hasNestedList"];
  /** The document's objects. The array keeps its identity until an edit changes an entry. */
  readonly objects: readonly ObjectSummary[];
  /** The range of each object, relative to the document. */
  readonly objectRanges: readonly Range[];
}

export interface ObjectSummary {
  readonly key: ObjectKey;
  readonly id: VersionedId;
  readonly directives: ManifestObject["directives"];
  /** Why the object has no name by which to look up a live object; undefined if it has one. */
  readonly namelessReason: string | undefined;
  /**
   * Set if the object has a hook annotation. Whether it is a hook depends on the tool that applies it; see
   * `explainUncompared`.
   */
  readonly hook?: { readonly description: string; readonly isForHelm: boolean; readonly isNeverDeployed: boolean };
  /** The IDs of the namespace or CRD kinds that this object creates; see `toNamespaceId` and `toKindId`. */
  readonly definedNamespaceAndKindIds: readonly string[];
  /** Whether the object has a UID, which only the API server sets. */
  readonly hasUid: boolean;
  /** True if the object has a status and managedFields, as in the output of `kubectl get --show-managed-fields`. */
  readonly isLiveDump: boolean;
}

/** An object with its document and file. */
export interface LocatedObject {
  readonly file: OpenFile;
  readonly yamlDocument: YamlDocument;
  /** Index of the object in the document. */
  readonly objectIndex: number;
  readonly summary: ObjectSummary;
  /** The object's range, relative to its YAML document. */
  readonly range: Range;
}

/** A file's configuration, derived from the disk and the settings. */
export interface FileConfig {
  readonly role: FileRole;
  /** The cluster that the file's objects are compared with. */
  readonly target: ClusterTarget;
  /** The configured field manager and apply options. */
  readonly applier: ConfiguredApplier;
  /** Warnings about entries in `.field-ownership.yaml` or the settings that have no effect. */
  readonly configWarnings: readonly string[];
  /** Severity overrides and suppressions from the settings and `.field-ownership.yaml`. */
  readonly levels: SeverityByRuleCode;
  readonly ignores: readonly RuleSuppression[];
  /** The causes and kinds that need not be checked. */
  readonly outOfScope: readonly string[];
  readonly dataKinds?: DataKindSettings | undefined;
  /** The configured descriptions of field manager names. */
  readonly names: ManagerNameSettings;
  /** The Flux or Argo CD objects in the workspace that apply the file. */
  readonly deployers: readonly DeployerObject[];
  /** Set if the file is rendered output. */
  readonly rendered?: Snapshot["rendered"];
  /** What the renderer reported about each object, keyed by object ID. */
  readonly renderFacts?: Readonly<Record<string, RenderFacts>> | undefined;
  /** The major version of the Helm that rendered the file. */
  readonly helmMajor?: number | undefined;
  readonly unit?: ApplyUnit | undefined;
}

/** An open file. All mutable state except text, version and edit time is tracked in the dependency graph. */
export class OpenFile implements FileConfig {
  readonly uri: string;
  readonly path: string | undefined;
  readonly tracesSources: boolean;
  /** Whether the user has opened or named the file. */
  readonly isNamed: boolean;
  text: string;
  version: number;
  /** `performance.now()` of the last edit. */
  editedAt: number = Number.NEGATIVE_INFINITY;
  /**
   * The other objects that were last read for the file's plan, such as a StorageClass. They stay cached while the file
   * is open.
   */
  relatedObjectKeys: readonly ObjectKey[] = [];
  private readonly config: Derived<FileConfig>;
  private readonly documentsInput: GraphInput<readonly YamlDocument[]>;
  private readonly savedVersionsInput: GraphInput<SavedVersions>;
  private readonly fileDirectivesInput: GraphInput<ApplyDirectiveComments>;

  constructor(graph: IncrementalGraph, source: SourceFile, config: Derived<FileConfig>) {
    const { uri, path, text, version } = source;
    const documents = splitIntoDocuments(text, [], false);
    this.uri = uri;
    this.path = path;
    this.tracesSources = source.tracesSources === true;
    this.isNamed = source.isNamed !== false;
    this.text = text;
    this.version = version;
    this.config = config;
    this.documentsInput = graph.input(documents, Object.is, true);
    this.savedVersionsInput = graph.input({ documents, earlierVersions: [documents] });
    this.fileDirectivesInput = graph.input(readFileDirectives(text), isDeepStrictEqual);
  }

  get parts(): readonly YamlDocument[] {
    return this.documentsInput.get();
  }
  set parts(parts: readonly YamlDocument[]) {
    this.documentsInput.set(parts);
  }

  /** The documents as last saved or opened, from which the applier is inferred. */
  get savedParts(): readonly YamlDocument[] {
    return this.savedVersionsInput.get().documents;
  }
  get isSaved(): boolean {
    return this.text === this.savedParts.map(({ text }) => text).join("");
  }
  /** Earlier versions of the documents, from opening and from later saves, oldest first. */
  get earlierParts(): readonly (readonly YamlDocument[])[] {
    return this.savedVersionsInput.get().earlierVersions;
  }
  /** Directive comments above the first separator. They apply to documents without directives of their own. */
  get head(): ApplyDirectiveComments {
    return this.fileDirectivesInput.get();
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
  get configWarnings(): readonly string[] {
    return this.config.get().configWarnings;
  }
  get levels(): SeverityByRuleCode {
    return this.config.get().levels;
  }
  get outOfScope(): readonly string[] {
    return this.config.get().outOfScope;
  }
  get dataKinds(): DataKindSettings | undefined {
    return this.config.get().dataKinds;
  }
  get ignores(): readonly RuleSuppression[] {
    return this.config.get().ignores;
  }
  get names(): ManagerNameSettings {
    return this.config.get().names;
  }
  get deployers(): readonly DeployerObject[] {
    return this.config.get().deployers;
  }
  get unit(): ApplyUnit | undefined {
    return this.config.get().unit;
  }

  get helmMajor(): FileConfig["helmMajor"] {
    return this.config.get().helmMajor;
  }
  get renderFacts(): FileConfig["renderFacts"] {
    return this.config.get().renderFacts;
  }

  get rendered(): Snapshot["rendered"] {
    return this.config.get().rendered;
  }

  updateText(text: string, version: number): void {
    this.parts = splitIntoDocuments(text, this.parts, true);
    this.text = text;
    this.version = version;
    this.editedAt = performance.now();
    this.fileDirectivesInput.set(readFileDirectives(text));
  }

  /**
   * Takes a text as if the file had been opened with it. What was derived from the saved version of an unchanged
   * document stays valid.
   */
  reopen(text: string): void {
    if (text === this.text) return;
    const documents = splitIntoDocuments(text, this.parts, false);
    Object.assign(this.savedVersionsInput.get(), { documents, earlierVersions: [documents] });
    this.parts = documents;
    this.text = text;
    this.version++;
    this.fileDirectivesInput.set(readFileDirectives(text));
  }

  /** Records a save. The history keeps the version at opening and the last few saves. */
  save(): void {
    const [openedVersion = this.parts, ...savedVersions] = this.earlierParts;
    this.savedVersionsInput.set({
      documents: this.parts,
      earlierVersions: [openedVersion, ...savedVersions.slice(-(maxEarlierVersions - 2)), this.parts],
    });
  }
}

interface SavedVersions {
  readonly documents: readonly YamlDocument[];
  readonly earlierVersions: readonly (readonly YamlDocument[])[];
}

const maxEarlierVersions = 8;

/** Reads file-level directives. If the text starts with a separator, comments after it belong to the first document. */
function readFileDirectives(text: string): ApplyDirectiveComments {
  return /^\ufeff?---/.test(text) ? {} : parseDirectiveComments(text);
}

/** Returns the document containing an offset, or undefined for an empty file. */
export function findDocumentAt({ parts }: OpenFile, offset: number): YamlDocument | undefined {
  return parts[binarySearch(1, parts.length, (index) => (parts[index]?.start ?? 0) > offset) - 1];
}

/** Splits a text into documents, reusing the unchanged ones at its start and end, and those that kept their place. */
export function splitIntoDocuments(
  text: string,
  previousDocuments: readonly YamlDocument[],
  isEdited: boolean,
): readonly YamlDocument[] {
  const startOffsets = findDocumentStarts(text);
  const maxReusableCount = Math.min(previousDocuments.length, startOffsets.length);
  // Comparing against a slice is cheap, since slicing a string does not copy it.
  const isUnchanged = (yamlDocument: YamlDocument | undefined, index: number): boolean =>
    yamlDocument?.text === text.slice(startOffsets[index], startOffsets[index + 1]);
  let commonPrefixCount = 0;
  while (commonPrefixCount < maxReusableCount && isUnchanged(previousDocuments[commonPrefixCount], commonPrefixCount))
    commonPrefixCount++;
  let commonSuffixCount = 0;
  while (
    commonSuffixCount < maxReusableCount - commonPrefixCount &&
    isUnchanged(previousDocuments.at(-1 - commonSuffixCount), startOffsets.length - 1 - commonSuffixCount)
  )
    commonSuffixCount++;
  const hasSameCount = previousDocuments.length === startOffsets.length;
  return startOffsets.map((start, index) => {
    const reusedDocument =
      index < commonPrefixCount || (hasSameCount && isUnchanged(previousDocuments[index], index))
        ? previousDocuments[index]
        : index >= startOffsets.length - commonSuffixCount
          ? previousDocuments[index - startOffsets.length + previousDocuments.length]
          : undefined;
    if (reusedDocument === undefined) {
      const slice = text.slice(start, startOffsets[index + 1]);
      const newDocument: YamlDocument = {
        start,
        text: previousDocuments.length > 0 || isEdited ? copyText(slice) : slice,
        isEdited,
      };
      const previousDocument = hasSameCount && isEdited ? previousDocuments[index] : undefined;
      // Skip versions that were never parsed, or every keystroke's text would stay in memory.
      if (previousDocument !== undefined)
        newDocument.previousVersion =
          previousDocument.lastValidParse === undefined
            ? (previousDocument.previousVersion ?? previousDocument)
            : previousDocument;
      return newDocument;
    }
    reusedDocument.start = start;
    return reusedDocument;
  });
}
