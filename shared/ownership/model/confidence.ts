/** How firmly it is known who deploys an object, and by which method. */

/** `declared`: the user has said it. `evidenced`: the cluster or the repository shows it. A guess names its cause. */
export type ConfidenceLevel<Guess extends string> = "declared" | "evidenced" | { readonly guess: Guess };

export type DeployerGuess =
  /** Neither the object nor its folder shows a tool, because nothing has applied the object yet. */
  | "first-apply"
  /** A server-side apply is declared, and no tool has left a trace on the object. */
  | "no-trace"
  /** None of the manager's values is the file's, so it may only have taken the fields from the real deployer. */
  | "fields-taken"
  /** The tool wrote the object, but deploys from a chart or a program, and not from files like this one. */
  | "other-input"
  /** The command line has kubectl's `--server-side`, and the object shows another manager. */
  | "kubectl-flag";

export type MethodGuess =
  /** It is the usual method of that manager. */
  | "usual"
  /** Helm's annotations were added by hand, so the managedFields do not show how Helm applies. */
  | "adopted"
  /** An Update entry under Helm's name may come from an upgrade by Helm 3, which is assumed, or from a patch. */
  | "mixed-writes";

export interface ApplierConfidence {
  readonly deployer: ConfidenceLevel<DeployerGuess>;
  readonly method: ConfidenceLevel<MethodGuess>;
}

/** The user has named both the deployer and its method, by a flag, a setting or a deploy command. */
export const declaredByUser: ApplierConfidence = { deployer: "declared", method: "declared" };
/** The cluster or the repository shows both, as with the managedFields entry of a Flux Kustomization. */
export const knownFromEvidence: ApplierConfidence = { deployer: "evidenced", method: "evidenced" };

/** Undefined unless the level is a guess. */
export function findGuess<Guess extends string>(level: ConfidenceLevel<Guess>): Guess | undefined {
  return typeof level === "string" ? undefined : level.guess;
}

/** Whether the user has said who deploys the object. */
export function isDeployerDeclared({ confidence }: { readonly confidence: ApplierConfidence }): boolean {
  return confidence.deployer === "declared";
}
