/**
 * Tool-independent types that describe what deployers (Flux, Argo CD, helmfile) apply, as stored in the repository
 * index.
 */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../../shared/manifest/gapCause.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import type { NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import type { TextRead } from "../textReads.ts";
import type { GitOpsObject } from "./gitOps.ts";

/** Reads one deployer's objects for the repository index. */
export interface ApplyDeclarationReader {
  /** A cheap pre-filter on the text of a file or YAML document: only text for which it returns true is parsed. */
  mayDeclareApplies(text: string, file: string): boolean;
  /**
   * Whether the text must be rendered to find out which applies it declares. That is so if the text patches the source
   * path of a deployer object, or if it uses a chart that generates deployer objects.
   */
  needsBuild?(text: string): boolean;
  /** Whether a file can make the deployer read further files that no declaration lists, as a Jsonnet import does. */
  readsOtherFiles?(text: string, file: string): boolean;
  /** Extracts the deployer's own settings that affect rendering, if the text contains any. */
  readSettings?(text: string): readonly DeployerSetting[];
  /**
   * Returns the applies that an object declares; empty for other tools' objects. Never runs a program or fetches
   * anything.
   */
  readDeclaredApplies(object: Value, file: string, repository: Repository): Promise<readonly DeclaredApply[]>;
}

export interface DeployerSetting {
  readonly name: string;
  readonly value: string;
}

/** One apply declared by an object. An ApplicationSet or a helmfile declares several. */
export interface DeclaredApply {
  readonly tool: "flux" | "argo" | "helmfile";
  readonly name: string;
  /**
   * The object that the controller reconciles, such as an Application. For helmfile, it is the release's entry in the
   * list of releases.
   */
  readonly value: Value;
  /** The Flux or Argo CD object that performs the apply; absent if no controller does. */
  readonly deployer?: Omit<GitOpsObject, "file" | "sameName">;
  readonly sources: readonly DeclaredSource[];
  /** The objects that supply Helm values or the version for this apply, such as "ConfigMap web". */
  readonly references?: readonly string[];
  /**
   * Further paths that the apply may read, relative to the repository. They are kept as written, so they may contain
   * templates, variables and wildcards.
   */
  readonly pathPatterns?: readonly string[];
  /** What the deployer changes in the manifests before it applies them. */
  readonly changes: "nothing" | "namespace" | "fields";
  /** The deployer may substitute `${…}` variables in the files that it applies. */
  readonly substitutesVariables?: boolean;
  /**
   * The declaration's folder comes from a default or a variable, so it is known only after the declaring object is
   * rendered.
   */
  readonly isIncomplete?: boolean;
  /** Set if the apply cannot be rendered even after fetching remote sources. */
  readonly renderBlocker?: { readonly cause: GapCause; readonly reason: string; readonly nextStep: NextStep };
}

export interface DeclaredSource {
  /** The source's folder; undefined if the source is not in this repository. */
  readonly folder: string | undefined;
  /**
   * How the deployer reads the folder. Without a kustomization, `directory` takes the folder's own files and `tree`
   * also those of its subfolders. `nested` is like `tree`, but builds any kustomization it finds. With `opaque`, an
   * external program decides.
   */
  readonly readMode: "chart" | "directory" | "tree" | "nested" | "opaque";
  /** The values files and component folders in this repository that the source uses. */
  readonly inputs: readonly string[];
  /** The globs that select among the folder's files. In them, `*` matches slashes too. */
  readonly filePatterns?: Readonly<Record<"include" | "exclude", string | undefined>>;
}

export interface ApplyDeclaration extends DeclaredApply {
  readonly file: string;
  readonly range: Range;
  /** Identifies the declaring object within its file. */
  readonly objectKey: string;
  /** Distinguishes several declarations made by the same object. */
  readonly variant: string;
  /** Whether the declaring YAML document is a Kubernetes object that is itself applied. */
  readonly isManifest: boolean;
  /** Set if the declaration was read from the cluster; `file` is then only where its findings are shown. */
  readonly isLive?: true;
  readonly deployer?: GitOpsObject;
}

/** Read access to the repository that contains a given file. */
export interface Repository {
  readonly top: string;
  /** The folder that contains the given file. */
  readonly folder: string;
  /** The URLs of the repository's Git remotes; empty if they are unknown. */
  readonly remoteUrls: readonly string[];
  /** Resolves a path relative to the repository root; undefined if it lies outside the workspace. */
  resolvePath(relative: string): Promise<string | undefined>;
  exists(file: string): Promise<boolean>;
  /** Lists the repository's YAML and JSON files, relative to its root. */
  listFiles(): Promise<readonly string[]>;
  /** Like `listFiles`, for files of any name. */
  listAllFiles(): Promise<readonly string[]>;
  /** Reads a file that a build may read. Unsaved editor text takes precedence over the disk. */
  readText(file: string, maxBytes?: number): Promise<TextRead>;
  /** Finds deployer objects of a kind, unrendered, ordered by proximity to the given file. */
  findObjects(kind: string, name?: string): readonly Value[];
  /** Returns each value that the repository's files give to a `DeployerSetting`. */
  findSetting(name: string): readonly string[];
}
