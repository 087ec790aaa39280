import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { LiveSource } from "../../../../shared/ownership/model/snapshot.ts";
import { getClusterLookupNamespace } from "../../../../shared/ownership/prediction/sentObject.ts";
import { hasNamespaceMismatch, lacksRequiredNamespace } from "../../../../shared/ownership/refusals/outcome.ts";
import { describeNamespaceOrigin } from "../../../../shared/ownership/wording/words.ts";
import type { Rule } from "../rule.ts";

/**
 * The manifest's namespace differs from the `-n` flag, so kubectl refuses to apply it. A namespace from
 * `.field-ownership.yaml`, a setting or the context applies only to objects without one. Cluster-scoped kinds are not
 * checked.
 *
 * What to do: leave out the flag, give it the manifest's namespace, or take the namespace out of the manifest.
 */
export const namespaceMismatch: Rule = {
  code: "namespace-mismatch",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { object, namespaceFlag = "" } = snapshot;
    if (!hasNamespaceMismatch(snapshot)) return;
    report({
      path: fieldPath("metadata", "namespace"),
      verdict: "fails",
      detail: `the file says namespace ${object.namespace ?? ""}, and -n says ${namespaceFlag}`,
      advice: "Drop the flag, or make the two agree",
    });
  },
};

/**
 * Flux and Argo CD have no default namespace, so they fail on a namespaced object that gets none: "namespace not
 * specified", or "Namespace for … is missing".
 *
 * What to do: set `metadata.namespace`, `namespace` in the kustomization, `targetNamespace` in the Flux Kustomization,
 * or `destination.namespace` in the Application.
 */
export const namespaceRequired: Rule = {
  code: "namespace-required",
  severity: "error",
  check(snapshot, _prediction, report) {
    if (!lacksRequiredNamespace(snapshot)) return;
    report({
      path: fieldPath("metadata", "namespace"),
      verdict: "fails",
      detail: `the object has no namespace, and ${snapshot.policy?.tool} has no default`,
      advice: `Add metadata.namespace, or set ${snapshot.policy?.advice?.setNamespace ?? "targetNamespace in the Kustomization"}`,
    });
  },
};

/**
 * The cluster has no namespace of this name, so the API server answers 404 and creates nothing in it. Not reported
 * offline, where you may not read namespaces, or where the Namespace is in the same file, workspace or check.
 *
 * Also reported if a Flux or Argo CD commit deletes the Namespace and keeps objects in it.
 *
 * A warning if plain kubectl reaches the Namespace only after the object, later in the file or in a later file of the
 * command. The first apply then fails, and a second one succeeds.
 *
 * What to do: create the namespace first, or correct the name. Not reported either where your tool creates it: pass
 * `--create-namespace` to the check if your Helm upgrade has it.
 */
export const namespaceMissing: Rule = {
  code: "namespace-missing",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live, namespaceProblem, precedesNamespace, policy, object } = snapshot;
    if (live.state !== "absent" || live.source.from !== "cluster") return;
    // A policy means that Helm, Flux or Argo CD applies the object, and those create Namespaces first.
    if (precedesNamespace && policy === undefined)
      report({
        path: fieldPath("metadata", object.namespace === undefined ? "name" : "namespace"),
        severity: "warning",
        verdict: "failsIf",
        detail: `the first time: kubectl sends this object before it creates namespace ${getClusterLookupNamespace(live.source)}`,
        advice: "Put the Namespace first, or apply twice",
      });
    if (namespaceProblem !== "missing") return;
    report({
      path: fieldPath("metadata", "namespace"),
      verdict: "fails",
      detail: `context ${live.source.context} has no namespace ${describeNamespace(live.source)}`,
      causeTexts: ["Namespace", getClusterLookupNamespace(live.source) ?? ""],
      advice: snapshot.policy?.advice?.createNamespace ?? "Create the namespace first, or correct its name",
    });
  },
};

/**
 * The namespace is being deleted, so the API server answers 403 to every new object in it. Objects that are there can
 * still be changed. Not reported offline, nor where you may not read namespaces.
 *
 * What to do: wait until the namespace is gone and create it again, or find out which finalizer holds it.
 */
export const namespaceTerminating: Rule = {
  code: "namespace-terminating",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live, namespaceProblem } = snapshot;
    if (namespaceProblem !== "terminating" || live.state !== "absent" || live.source.from !== "cluster") return;
    report({
      path: fieldPath("metadata", "namespace"),
      verdict: "fails",
      detail: `namespace ${describeNamespace(live.source)} is being deleted in context ${live.source.context}`,
      advice: "Wait until it is gone, then create it again",
    });
  },
};

/** Names the namespace and, if the file has none, its origin: "shop (from context prod)". */
function describeNamespace(source: Extract<LiveSource, { readonly from: "cluster" }>): string {
  return source.namespaceAssumed
    ? `${source.namespace ?? "default"} (${describeNamespaceOrigin(source)})`
    : (source.namespace ?? "");
}
