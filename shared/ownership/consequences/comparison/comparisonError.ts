/**
 * Finds why a deployer cannot compare an existing object with its manifest. The comparison is separate from the apply,
 * and can fail even if the apply would succeed.
 */
import { stringAt } from "../../../fieldpath/value.ts";
import { containsPlaceholder } from "../../../manifest/placeholders.ts";
import { printValidationProblems, validate } from "../../../typed/validate.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { getFinalApplyOutcome, listRefusedFields } from "../../refusals/outcome.ts";
import { formatShortFieldPath } from "../../wording/words.ts";
import { compareAsDeployer } from "./compareAsDeployer.ts";

export interface ComparisonError {
  readonly reason: string;
  readonly advice: string;
}

export function findComparisonError(snapshot: Snapshot): ComparisonError | undefined {
  const comparison = compareAsDeployer(snapshot);
  if (comparison?.state === "fails")
    return { reason: comparison.reason, advice: "Correct the manifest, and confirm it with a server-side dry run" };
  return findErrorWithFormerSchema(snapshot) ?? findDryRunError(snapshot) ?? findErrorOfSkippedObject(snapshot);
}

/**
 * Finds a schema error in an object with the hook annotation `Skip`, which Argo CD compares although it never applies
 * it. The caller must check that the object exists and is compared by its schema.
 */
function findErrorOfSkippedObject({ applier, kind, object }: Snapshot): ComparisonError | undefined {
  const isSkipped =
    !applier.decided && stringAt(object.value, "metadata", "annotations", "argocd.argoproj.io/hook") === "Skip";
  if (!isSkipped || kind.schemaSource !== "server" || containsPlaceholder(object)) return undefined;
  const problems = validate(object.value, kind.type, { allowDuplicates: false });
  if (problems.length === 0) return undefined;
  return {
    reason: printValidationProblems(problems),
    advice: "Correct the manifest: hook: Skip only keeps it from being applied",
  };
}

/**
 * Finds a comparison error under the cluster's current CRD. The deployer compares all objects before it applies any, so
 * a CRD change in the same apply has no effect yet.
 */
function findErrorWithFormerSchema(snapshot: Snapshot): ComparisonError | undefined {
  const { kind } = snapshot;
  if (kind.typeBeforeApply === undefined) return undefined;
  const comparison = compareAsDeployer({ ...snapshot, kind: { ...kind, type: kind.typeBeforeApply } });
  if (comparison?.state !== "fails") return undefined;
  return {
    reason: `with the CRD that the cluster has now, ${comparison.reason}`,
    advice: "Push the change of the CRD first",
  };
}

/**
 * Finds a field that the server refuses in the comparison's dry run. That is a plain server-side apply, whatever the
 * real apply is: it recreates nothing, and takes over no other manager's fields.
 */
function findDryRunError(snapshot: Snapshot): ComparisonError | undefined {
  const { applier, policy, live } = snapshot;
  if (policy?.comparison?.method !== "dry-run" || !applier.decided || live.state !== "live") return undefined;
  const dryRun: Snapshot = {
    ...snapshot,
    applier: { ...applier, manager: policy.comparison.manager, with: "server-side", force: true },
    policy: { ...policy, ignore: undefined, managerAdoption: undefined, recreation: undefined },
  };
  if (getFinalApplyOutcome(dryRun).verdict !== "refused") return undefined;
  const [path] = listRefusedFields(dryRun);
  if (path === undefined) return undefined;
  const option = policy.comparison.dryRunOption ?? "the dry run";
  return {
    reason: `the API server refuses ${formatShortFieldPath(path)} in the dry run of ${option}`,
    advice: `Turn ${option} off for this change`,
  };
}
