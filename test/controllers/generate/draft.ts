/** The repository as a structure that steps edit. Each tool prints it in its own layout. */
import type { ClusterClient } from "../../cluster/connect.ts";
import type { Random } from "../../world/disturbances.ts";
import { getAt, type Json, type Manifest } from "../manifest.ts";
import type { Files } from "../model.ts";
import { createDeployment } from "./objects.ts";

export interface Draft {
  readonly id: string;
  readonly namespace: string;
  /**
   * The application. A text such as `__tag__` refers to a value, and is printed as a template action, a variable or the
   * value itself.
   */
  objects: Manifest[];
  /** The CRDs that the application needs: a chart's crds/, or part of the unit that is applied first. */
  definitions: Manifest[];
  readonly defaults: Json;
  readonly overrides: Json;
  readonly chart: { name: string; version: string; readonly templates: Record<string, string> };
  /** The flags of `helm upgrade` and of our `check`, and the Helm program if it is not the tool's own. */
  readonly helm: { flags: string[]; checkFlags: string[]; program?: "helm3" | undefined };
  /** The units of a GitOps repository by role, and the role of the one that holds the application. */
  readonly units: { infra: Unit; apps: Unit; extras: Unit };
  home: keyof Draft["units"];
  /** The HelmRelease that deploys the application as a chart. */
  release?: Manifest | undefined;
  /** Further texts of a Flux repository, and whether its units have another GitRepository than their parent. */
  readonly flux: { readonly files: Record<string, string>; hasSecondSource?: true };
  /** Decides the race between the application's spec and its files. */
  first?: "files" | "spec";
  readonly argo: ArgoLayout;
  readonly disturbances: ((cluster: ClusterClient) => Promise<void>)[];
  /** The disturbances that their author repeats after each deployment. */
  readonly rewrites: Draft["disturbances"];
}

/** How Argo CD deploys the units `apps` and `extras`. A unit's `spec` is that of its Application. */
interface ArgoLayout {
  sourceType: "directory" | "kustomize" | "helm";
  /** Where the Application has the chart's values. `ref`: in a file of a second source. */
  valuesIn: "valuesObject" | "values" | "valueFiles" | "ref";
  /** The sources of the Application of `apps` that follow its own. */
  readonly otherSources: Json[];
  /** The metadata of the Application of `apps`. */
  readonly metadata: Json;
  /** A patch of the root Application. Without one, kubectl applies the Applications. */
  root?: Json;
  /** Set if an ApplicationSet generates the Applications. `spec` is a patch of its spec. */
  set?: { readonly generator: "list" | "directories"; readonly spec: Json };
  /** Further objects beside the Applications, such as an AppProject. */
  declarations: Manifest[];
  /** Further texts of the repository, by path. They replace the printed ones. */
  readonly files: Record<string, string>;
  readonly tags: Record<string, Files>;
  readonly submodules: Record<string, string>;
  readonly otherRepositories: Record<string, Files>;
}

export interface Unit {
  name: string;
  path: string;
  isAbsent?: boolean;
  dependsOn: (keyof Draft["units"])[];
  /** Where the objects get their namespace: from kustomization.yaml, from the unit's spec, or each names its own. */
  namespaceFrom: "kustomization" | "spec" | "objects";
  readonly spec: Json;
  readonly kustomization: Json;
  objects: Manifest[];
}

export interface Step {
  readonly name: string;
  /**
   * A setup shapes the first commit, a disturbance writes to the cluster after it is deployed, and a change makes the
   * second commit.
   */
  readonly phase: "setup" | "disturbance" | "change";
  /**
   * For a setup, the percentage of scenarios that have it. Otherwise its weight among the steps of its phase; by
   * default 1.
   */
  readonly weight?: number;
  /** The setups and disturbances without which it has nothing to act on. */
  readonly needs?: readonly string[];
  /** Set for a change that is committed alone, because a controller would race between it and any other change. */
  readonly isAlone?: true;
  apply(draft: Draft, random: Random): void;
}

export function createDraft(id: string): Draft {
  const createUnit = (name: string, dependsOn: Unit["dependsOn"], namespaceFrom: Unit["namespaceFrom"]): Unit => ({
    ...{ name, path: name, dependsOn, namespaceFrom },
    ...{ spec: {}, kustomization: {}, objects: [] },
  });
  return {
    id,
    namespace: `${id}-shop`,
    objects: [createDeployment()],
    definitions: [],
    defaults: { tag: "1.0.0", replicas: 2, level: "info", size: "5Gi" },
    overrides: { tag: "1.0.1" },
    chart: { name: "shop", version: "1.0.0", templates: {} },
    helm: { flags: [], checkFlags: [] },
    units: {
      infra: createUnit("infra", [], "objects"),
      apps: createUnit("apps", ["infra"], "kustomization"),
      extras: { ...createUnit("extras", ["infra"], "objects"), isAbsent: true },
    },
    home: "apps",
    flux: { files: {} },
    argo: {
      ...{ sourceType: "directory", valuesIn: "valuesObject", otherSources: [], metadata: {}, declarations: [] },
      ...{ files: {}, tags: {}, submodules: {}, otherRepositories: {} },
    },
    disturbances: [],
    rewrites: [],
  };
}

export function findObject({ objects }: Draft, kind: string): Manifest | undefined {
  return objects.find((object) => object.kind === kind);
}

export function findContainer(draft: Draft, kind = "Deployment"): unknown {
  return getAt(findObject(draft, kind), "spec.template.spec.containers.0");
}

/** Removes the application's first object of a kind and returns it. */
export function takeObject(draft: Draft, kind: string): Manifest[] {
  const object = findObject(draft, kind);
  draft.objects = draft.objects.filter((other) => other !== object);
  return object === undefined ? [] : [object];
}

type StepOptions = Pick<Step, "weight" | "needs" | "isAlone">;

export function defineSetup(name: string, weight: number, apply: Step["apply"], needs: readonly string[] = []): Step {
  return { name, phase: "setup", weight, needs, apply };
}

export function defineChange(name: string, options: StepOptions, apply: Step["apply"]): Step {
  return { name, phase: "change", ...options, apply };
}

export function defineDisturbance(
  name: string,
  options: StepOptions,
  write: (cluster: ClusterClient, draft: Draft) => Promise<void>,
): Step {
  return {
    name,
    phase: "disturbance",
    ...options,
    apply: (draft) => void draft.disturbances.push((cluster) => write(cluster, draft)),
  };
}
