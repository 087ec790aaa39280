/**
 * The types of the comparison with real deployment tools. A new tool implements `Tool` and is listed in
 * `tools/index.ts`.
 */
import type { ClusterClient } from "../cluster/connect.ts";
import type { Draft, Step } from "./generate/draft.ts";
import type { Json, Manifest } from "./manifest.ts";

/** The texts of a repository by path. */
export type Files = Readonly<Record<string, string>>;

/** Determines a scenario. Each step draws its own random numbers, so leaving one out does not alter the others. */
export interface Recipe {
  readonly seed: number;
  readonly steps: readonly string[];
}

/** A repository before and after a commit, and what happens to the cluster in between. */
export interface Scenario {
  /**
   * Starts the name of each of its namespaces and is part of each cluster-wide name, so that many scenarios share a
   * cluster.
   */
  readonly id: string;
  readonly recipe: Recipe;
  readonly before: Commit;
  readonly after: Commit;
  readonly disturbances: Draft["disturbances"];
  readonly rewrites: Draft["rewrites"];
}

export interface Commit {
  readonly files: Files;
  /** Where objects go that name no namespace. */
  readonly namespace: string;
  /** The arguments of our `check`. */
  readonly checkArguments: readonly string[];
  /** The command that deploys the commit, unless a controller does. */
  readonly command?: readonly string[];
  /** What reaches the application's controller first, if the commit changes both its spec and its files. */
  readonly first?: Draft["first"];
  /** Set if the tool reads the commit from Git, or the plan needs its parent. */
  readonly repository?: GitRepository;
  /** The files of the other repositories that the tool can reach, by URL. */
  readonly otherRepositories?: Readonly<Record<string, Files>>;
}

export interface GitRepository {
  /** Absent if the clone has no remote. */
  readonly url?: string;
  /** The files of the commit before. */
  readonly parent?: Files;
  readonly tags?: Readonly<Record<string, Files>>;
  /** The commit of each submodule, by its folder. None is checked out. */
  readonly submodules?: Files;
}

/** The paths of the programs that a run uses, by name. */
export type Programs = Readonly<Record<string, string>>;

export interface Tool {
  readonly name: string;
  /** The setups, disturbances and changes that scenarios of this tool are made of. */
  readonly steps: readonly Step[];
  /** The name of the Helm program with which we render its charts. */
  readonly renderer?: "helm3" | "helm4";
  readonly needsGarbageCollector?: true;
  print(draft: Draft, previous?: Commit): Commit;
  /** Builds or finds its programs. Called while the network is still reachable. */
  findPrograms(): Programs | { readonly notProvided: string };
  start(cluster: ClusterClient, programs: Programs): Promise<RunningTool>;
}

export interface RunningTool {
  /** Deploys one commit of each scenario and waits until the tool is done. Returns the results by scenario id. */
  deploy(scenarios: readonly Scenario[], commit: "before" | "after"): Promise<ReadonlyMap<string, DeployResult>>;
  /**
   * Lets other managers write again and caches expire, and returns the controller objects that are then out of sync, or
   * sync again.
   */
  listUnsettled?(scenarios: readonly Scenario[]): Promise<readonly Manifest[]>;
  stop(): Promise<void>;
}

export interface DeployResult {
  readonly errors: readonly string[];
  /** Set if the tool never came to rest, so that there is no outcome to compare. */
  readonly isStuck?: boolean;
}

/** What the API server serves to one scenario. */
export interface ClusterState {
  readonly objects: readonly Manifest[];
  /** The responses to /version, discovery and the OpenAPI documents of custom resources, by path. */
  readonly documents: Readonly<Record<string, Json>>;
}

/** A played scenario: all that is needed to plan the commit again and compare, without a cluster or the tool. */
export interface Outcome {
  readonly tool: string;
  readonly recipe: Recipe;
  readonly commit: Commit;
  /** The files that the commit changed or removed, as they were. */
  readonly previousFiles: Files;
  readonly before: ClusterState;
  readonly after: readonly Manifest[];
  readonly isDisturbed?: boolean;
  /**
   * The names of the controller objects that do not stay in sync, because another manager writes again or the rendering
   * varies.
   */
  readonly unsettled?: readonly string[];
  /** The tool's errors; none if it succeeded. */
  readonly errors: readonly string[];
}
