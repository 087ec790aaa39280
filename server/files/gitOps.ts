/** The Kubernetes objects by which a GitOps controller applies others. */
import type { Value } from "../../shared/fieldpath/value.ts";

export interface DeployerObject {
  /** The file that declares the object. */
  readonly file: string;
  readonly tool: "flux" | "argo";
  readonly name: string;
  /** Undefined where it is only set when the file is applied. */
  readonly namespace: string | undefined;
  /** The whole object. */
  readonly value: Value;
  /** All objects with this name in the workspace, including this one. There may be one per cluster. */
  readonly sameName: ReadonlySet<Value>;
}

export interface GitOpsObject extends DeployerObject {
  /** The first folder of this repository that it names, whether that exists or not; empty where it names none. */
  readonly folder: string;
  /** The object that generates it, where the file holds that instead. */
  readonly madeBy?: Value;
}
