/** The interfaces through which a deployer finds its apply units and passes them to the renderers. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type {
  ApplyDeclaration,
  ApplyDeclarationReader,
  GitSource,
  Repository,
  SourceExclusion,
} from "../../io/files/public.ts";
import type { RemoteSource } from "../../io/remoteSources/public.ts";
import type { DeclaredRelease } from "../render/declaredRelease.ts";
import type { Release } from "../render/helm/release.ts";
import type { DeployerBuildOptions } from "../render/kustomize/layerModel.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { Rendering, RenderProblem } from "../render/model.ts";
import type { ReleaseRequest } from "./applyUnit.ts";

export interface UnitDiscovery extends ApplyDeclarationReader {
  /**
   * Whether a file of this name, such as `.sourceignore`, can change any unit below its folder, although no unit refers
   * to the file.
   */
  isSettingsFile?(name: string): boolean;
  /** Whether `render` takes this declaration. */
  canRender(declaration: ApplyDeclaration): boolean;
  /**
   * Renders a declared unit. `object` is the declaring object after its own build. Throws `RenderError` if it cannot be
   * rendered.
   */
  render(declaration: ApplyDeclaration, object: LocatedValue, workspace: UnitWorkspace): Promise<RenderingWithRelease>;
}

export interface RenderingWithRelease {
  readonly rendering: Rendering;
  readonly release?: Release;
}

/**
 * What a deployer may read and run for one unit. Every file that is read becomes an input of the unit. The methods
 * throw `RenderError`.
 */
export interface UnitWorkspace {
  readonly repository: Repository;
  /** See `CommitView`. */
  readonly sourceCommit?: string | undefined;
  readonly deletedInputs?: readonly string[] | undefined;
  /** The variables that a tool on the user's machine gets. */
  readonly env: NodeJS.ProcessEnv;
  /** Unsaved texts by absolute path. */
  readonly unsavedTexts: ReadonlyMap<string, string>;
  /** Whether a `${…}` left in the declaring object is a variable with an unknown value, rather than literal text. */
  readonly hasUnknownVariables: boolean;
  /**
   * The deployer object of the parent unit, which builds this unit's deployer object from the working tree. Undefined
   * if there is none.
   */
  readonly parentObject: Value | undefined;
  /**
   * Reads a file; undefined if it does not exist. `repositoryRoot` is the repository or checkout that must contain the
   * file. `requiredBy` is the field that requires the file. Without `requiredBy`, a file that the deployer does not get
   * from Git counts as missing.
   */
  readText(file: string, repositoryRoot: string, requiredBy?: LocatedValue): Promise<string | undefined>;
  /** Whether a path exists in the deployer's copy of the repository. */
  exists(file: string): Promise<boolean>;
  /**
   * Throws if the read policy refuses a path. `field` is where that is reported, and `isOptional` is as in `ReadScope`.
   */
  assertReadable(target: string, repositoryRoot: string, field: LocatedValue, isOptional?: boolean): Promise<void>;
  /**
   * Records that the deployer gets its files from Git, so that later reads are limited to such files. Pass false for
   * `lacksIgnored` if the deployer may also get files that Git ignores here.
   */
  markGitSource(source: Omit<GitSource, "isIgnored">, lacksIgnored: boolean): void;
  /** Limits later reads further. Has no effect unless the deployer gets its files from Git. */
  excludeFromSource(exclusion: SourceExclusion): void;
  /** Converts a file's text to the line endings that the deployer gets from Git. */
  toDeployedText(file: string, text: string): Promise<string>;
  /** The whole text of the file in which a value is written. */
  getFileText(locatedValue: LocatedValue): string;
  /**
   * Finds an object that the declaring object refers to. Looks in the parent units' builds, then in the builds of other
   * units that generate or patch it, and then in the repository's files.
   */
  findObject(kind: string, name: string, namespace: string | undefined): Promise<LocatedValue | undefined>;
  /** Like `findObject`, but only finds a ConfigMap or Secret that a deployer of the unit's cluster applies. */
  findAppliedObject(kind: string, name: string, namespace: string | undefined): Promise<LocatedValue | undefined>;
  /**
   * Records that the deployer may get other files than those that are rendered, so that no render failure is certain.
   * `doubt` is worded to follow "the cause may be".
   */
  markSourceUncertain(doubt: string): void;
  /**
   * Records that a source is a tag or commit of this repository, so that the working tree does not show what is
   * deployed.
   */
  markPinned(): void;
  /** Records something that the rendering lacks. It becomes a gap, and no deletion is predicted. */
  reportOmission(problem: RenderProblem): void;
  /** Whether `name` is a branch or a tag in the local clone; undefined if the clone has no such ref. */
  classifyRef(name: string): Promise<"branch" | "tag" | undefined>;
  /** The path of a remote source in the cache. */
  resolveRemote(source: RemoteSource, declaringField: LocatedValue): Promise<string>;
  /** Runs a kustomize build. `generatedFiles` are files that exist only for this build. */
  buildKustomization(
    source: SourceFolder,
    overrides: DeployerBuildOptions,
    generatedFiles?: ReadonlyMap<string, string>,
  ): Promise<Rendering>;
  renderChart(release: ReleaseRequest): Promise<Required<RenderingWithRelease>>;
  /** Records a release. `renderChart` does so itself, and a later record of the same release replaces an earlier one. */
  declareRelease(release: DeclaredRelease): void;
}

/** A folder of this repository or of a fetched one. */
export interface SourceFolder {
  readonly folder: string;
  readonly top: string;
  readonly remote?: RemoteSource;
}
