/** What the repository index knows of the things that deployers apply, in terms that name no tool. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { GitOpsObject } from "./gitOps.ts";

/** Teaches the index to read one deployer's objects. */
export interface DeclarationReader {
  /** A cheap test on a file's or document's text: only what passes it is parsed. */
  mentions(text: string, file: string): boolean;
  /** Whether only a build shows what a text means: it patches the folder of a deployer's object, or uses a chart that makes such objects. */
  needsBuild?(text: string): boolean;
  /** The deployer's own configuration, where a text holds some that changes how it renders. */
  readSettings?(text: string): readonly DeployerSetting[];
  /** What an object in a file deploys; nothing for other tools' objects. Runs and fetches nothing. */
  declare(object: Value, file: string, repository: Repository): Promise<readonly Declared[]>;
}

export interface DeployerSetting {
  readonly name: string;
  readonly value: string;
}

/** One apply that an object asks for. An ApplicationSet or a helmfile declares several. */
export interface Declared {
  readonly tool: "flux" | "argo" | "helmfile";
  readonly name: string;
  /** The object that a controller reconciles, or the entry of a list of releases. */
  readonly value: Value;
  /** Absent where no controller applies it. */
  readonly deployer?: Omit<GitOpsObject, "file" | "sameName">;
  readonly sources: readonly DeclaredSource[];
  /** The objects that hold its values or its version, such as "ConfigMap web". */
  readonly references?: readonly string[];
  /** How the applied objects differ from their files. */
  readonly changes: "nothing" | "namespace" | "fields";
  /** The deployer may substitute `${…}` variables in the files that it applies. */
  readonly substitutes?: boolean;
  /** It leaves its folder to a default or a variable, so only the built object tells. */
  readonly isIncomplete?: boolean;
  /** Why it cannot be rendered, whatever is fetched. */
  readonly unavailable?: { readonly reason: string; readonly nextStep: string };
}

export interface DeclaredSource {
  /** Undefined where it is not in this repository. */
  readonly folder: string | undefined;
  /**
   * How the folder is read. Without a kustomization, `directory` takes its own files and `tree` those below too. `nested` is `tree`, but
   * builds the kustomizations that it meets. `opaque`: a program decides.
   */
  readonly reads: "chart" | "directory" | "tree" | "nested" | "opaque";
  /** Values files and component folders that it takes from this repository. */
  readonly inputs: readonly string[];
}

export interface Declaration extends Declared {
  readonly file: string;
  readonly range: Range;
  /** Identifies the declaring object within its file. */
  readonly objectKey: string;
  /** Tells apart the declarations of one object. */
  readonly variant: string;
  /** The declaring document is a Kubernetes object, which is applied itself. */
  readonly isManifest: boolean;
  /** Set if the declaration was read from the cluster; `file` is then only where its findings are shown. */
  readonly isLive?: true;
  readonly deployer?: GitOpsObject;
}

/** The repository around one file. */
export interface Repository {
  readonly top: string;
  /** The folder of that file. */
  readonly folder: string;
  /** The addresses that it is cloned from; none where that is unknown. */
  readonly remotes: readonly string[];
  /** Resolves a path relative to the repository root; undefined if it lies outside the workspace. */
  resolve(relative: string): Promise<string | undefined>;
  exists(file: string): Promise<boolean>;
  /** Lists the repository's YAML and JSON files, relative to its root. */
  listFiles(): Promise<readonly string[]>;
  /** Undefined for a file that is unreadable or leads out of the repository. */
  readText(file: string): Promise<string | undefined>;
  /** The deployers' own objects of a kind as they are written, those nearest to the file first. */
  findObjects(kind: string, name?: string): readonly Value[];
  /** Returns each value that the repository's files give to a `DeployerSetting`. */
  findSetting(name: string): readonly string[];
}
