import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { UndeployedFile } from "../../../../shared/manifest/model.ts";
import { findGuess, isDeployerDeclared } from "../../../../shared/ownership/model/confidence.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { Rule } from "../rule.ts";

/**
 * No Application or Kustomization reads this file, so a commit does not deploy it, and the plan does not count it as a
 * change. It lies in a subfolder that the source above it leaves out, or in a folder beside those that are sources.
 *
 * Nothing is said if the object or its neighbours are in the cluster, if `.field-ownership.yaml` or a flag names a
 * field manager, or of folders with names like `bootstrap`, `manual` and `examples`.
 *
 * What to do: add the folder to a source. If you apply the file with kubectl, give it a `manager` in
 * `.field-ownership.yaml`.
 */
export const undeployedFile: Rule = {
  code: "undeployed-file",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { reason, advice, isInSource } = findUndeployedReason(snapshot) ?? {};
    if (reason === undefined) return;
    const detail = `Nothing deploys this file: ${reason}`;
    report({
      path: fieldPath("kind"),
      verdict: "note",
      detail,
      advice,
      ...(!isInSource && { severity: "information" }),
    });
  },
};

/**
 * Returns why nothing deploys the file. Undefined if a declared applier or the live object suggests that it is applied
 * in another way.
 */
export function findUndeployedReason({ undeployed, live, applier }: Snapshot): UndeployedFile | undefined {
  if (undeployed === undefined || (applier.decided && isDeployerDeclared(applier))) return undefined;
  // A simulated cluster contains every manifest of the base revision, deployed or not, so an object's presence there
  // proves nothing.
  if (undeployed.isInSource && (isSimulated(live) || live.state === "off")) return undeployed;
  const hasNoEvidence = !applier.decided || findGuess(applier.confidence.deployer) === "first-apply";
  return live.state === "absent" && hasNoEvidence ? undeployed : undefined;
}
