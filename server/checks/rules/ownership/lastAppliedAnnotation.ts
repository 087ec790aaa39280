import { kubectlManager, lastAppliedAnnotation } from "../../../../shared/apply/lastApplied.ts";
import { parseLastApplied } from "../../../../shared/clientside/lastApplied.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { isDeployerDeclared } from "../../../../shared/ownership/model/confidence.ts";
import { getClientSideToolName } from "../../../../shared/ownership/owners/managers.ts";
import { readLastAppliedObject } from "../../../../shared/ownership/owners/owners.ts";
import {
  findAnnotationSizeError,
  getServerSideOptionName,
} from "../../../../shared/ownership/prediction/clientSideApply.ts";
import { findOversizedData } from "../../../../shared/ownership/refusals/validation/dataSize.ts";
import { toLastAppliedEffect } from "../advice/lastApplied.ts";
import { buildKubectlPipeline } from "../advice/tool.ts";
import type { Rule } from "../rule.ts";
import { explainInvalidField } from "../validity/invalidField.ts";

/**
 * Plain `kubectl apply` stores the whole file in an annotation of the object, to know next time what it sent. All
 * annotations of an object together may have 262,144 bytes, so it fails for larger files: "metadata.annotations: Too
 * long". Most often this happens with CustomResourceDefinitions. Argo CD without server-side apply does the same.
 *
 * For a new object this is a warning, because the apply method is not known yet.
 *
 * What to do: apply it with `--server-side`, which needs no annotation.
 */
export const annotationTooLarge: Rule = {
  code: "annotation-too-large",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { applier, live } = snapshot;
    if (!applier.decided) return;
    const isClientSide = applier.with === "client-side";
    // For a new object, no managedFields show how kubectl applies it. Server-side apply is only an assumption, so the
    // user may still apply the object client-side.
    const isApplyMethodAssumed =
      live.state === "absent" && !isDeployerDeclared(applier) && applier.manager === kubectlManager;
    if (!(isClientSide || isApplyMethodAssumed) || findAnnotationSizeError(snapshot) === undefined) return;
    // Server-side apply is no way out for such an object.
    const oversized = findOversizedData(snapshot.object.value);
    if (oversized !== undefined) {
      if (isClientSide) report({ path: oversized.path, verdict: "fails", ...explainInvalidField(snapshot, oversized) });
      return;
    }
    report({
      path: fieldPath("kind"),
      verdict: "failsIf",
      detail: `without ${getServerSideOptionName(snapshot)}: the file is too large for kubectl's last-applied annotation`,
      advice: "Apply it server-side, which needs no annotation",
      severity: isClientSide ? "error" : "warning",
    });
  },
};

/**
 * Plain `kubectl apply` stores the whole file in an annotation of the object, and a Secret's values with it. Tools that
 * show annotations, and logs, then show the values too.
 *
 * Reported only before the first such apply, while the annotation does not exist yet.
 *
 * What to do: apply Secrets with `--server-side`.
 */
export const secretInAnnotation: Rule = {
  code: "secret-in-annotation",
  severity: "information",
  check({ applier, live, object, names, policy }, _prediction, report) {
    if (!applier.decided || applier.with !== "client-side" || object.kind !== "Secret") return;
    const lacksAnnotation =
      live.state === "absent" || (live.state === "live" && readLastAppliedObject(live.live) === undefined);
    if (!lacksAnnotation) return;
    const hasValues = [valueAt(object.value, "data"), valueAt(object.value, "stringData")].some(
      (values) => isMap(values) && values.size > 0,
    );
    if (!hasValues) return;
    report({
      path: fieldPath("kind"),
      verdict: "note",
      detail: `${getClientSideToolName(applier, names)} also stores this Secret's values in an annotation`,
      advice: `With ${getServerSideOptionName({ applier, policy })} it doesn't`,
    });
  },
};

/**
 * The live object's last-applied annotation is not valid JSON, because it was edited or truncated. Plain
 * `kubectl apply` needs it to compute its patch, so it fails before sending anything.
 *
 * What to do: remove the annotation. The next apply writes it again.
 */
export const unreadableLastApplied: Rule = {
  code: "unreadable-last-applied",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { applier, live } = snapshot;
    if (!applier.decided || applier.with !== "client-side" || live.state !== "live" || live.stale !== undefined) return;
    if (parseLastApplied(live.live.object).problem === undefined) return;
    const command = buildKubectlPipeline(snapshot, "remove the annotation", toLastAppliedEffect(null), (resource) => [
      ["annotate", resource, `${lastAppliedAnnotation}-`],
    ]);
    report({
      path: fieldPath("kind"),
      verdict: "fails",
      detail: "the last-applied annotation in the cluster can't be read",
      advice: "Remove it first with kubectl annotate",
      command,
    });
  },
};
