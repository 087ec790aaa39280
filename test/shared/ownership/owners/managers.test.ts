import { describe, expect, test } from "vitest";
import {
  findKnownManager,
  forcesConflicts,
  getApplyMethod,
  getForceConflictsOption,
  getManagerDisplayName,
  mayApplyManifests,
} from "../../../../shared/ownership/owners/managers.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";

const identity = (manager: string, operation: "Apply" | "Update" = "Update", subresource = "") => ({
  manager,
  operation,
  subresource,
  apiVersion: "apps/v1",
});

describe("known manager names", () => {
  test.each(
    [
      "create",
      "edit",
      "patch",
      "replace",
      "set",
      "label",
      "annotate",
      "taint",
      "rollout",
      "run",
      "expose",
      "autoscale",
    ].map((verb) => `kubectl-${verb}`),
  )("%s does not write its field again", (manager) =>
    expect(findKnownManager(identity(manager))?.revertsChanges).toBe("no"),
  );

  test.each(["team-cd", "kubectlish", "__proto__"])("%s is unknown", (manager) =>
    expect(findKnownManager(identity(manager))).toBeUndefined(),
  );

  test.each(["node-fetch", "okhttp", "Go-http-client", "OpenAPI-Generator", "python-requests", "manager", "unknown"])(
    "%s is never taken for a controller, whatever it scaled",
    (name) => expect(findKnownManager(identity(name, "Update", "scale"))?.revertsChanges).toBe("maybe"),
  );
});

test.each([
  [identity("kube-controller-manager", "Update", "scale"), "the HPA"],
  [identity("vpa-recommender"), "the autoscaler"],
  [identity("kustomize-controller", "Apply"), "Flux"],
  [identity("helm-controller", "Apply"), "Flux"],
  [identity("argocd-controller", "Apply"), "Argo CD"],
  [identity("argocd-application-controller"), "Argo CD"],
  [identity("helm"), "Helm"],
  [identity("pulumi-kubernetes-1a2b"), "Pulumi"],
  [identity("cert-manager-cainjector"), "cert-manager"],
  [identity("clusterrole-aggregation-controller", "Apply"), "Kubernetes' role aggregation"],
  [identity("kubectl-edit"), "kubectl edit"],
  [identity("kubectl", "Update", "scale"), "kubectl scale"],
  [identity("kubectl", "Apply"), "kubectl apply"],
  [identity("kubectl-client-side-apply"), "kubectl apply"],
  [identity("node-fetch"), '"node-fetch"'],
  [identity("manager"), 'the operator "manager"'],
  [identity("kube-vip"), '"kube-vip"'],
  [identity("my-sidecar-injector"), '"my-sidecar-injector"'],
  [identity("ops", "Apply"), '"ops"'],
  [identity("ci-7"), "our pipeline"],
])("the display name of %o", (owner, name) =>
  expect(getManagerDisplayName(owner, { aliases: { "ci-*": "our pipeline" } })).toBe(name),
);

describe("the apply method and force of known deployers", () => {
  const no = { applies: false, way: undefined, forces: undefined, toldBy: undefined };
  const byHand = { ...no, byHand: true };
  const applier = { applies: true, byHand: false, way: "server-side", forces: false, toldBy: undefined };
  const ofItself = { ...applier, forces: true };
  test.each([
    ["kustomize-controller", ofItself],
    ["helm-controller", ofItself],
    ["argocd-controller", ofItself],
    ["configsync.gke.io", ofItself],
    ["argocd-application-controller", { ...applier, way: "client-side", forces: null }],
    ["kubectl-client-side-apply", { ...applier, way: "client-side", forces: null }],
    ["kubectl", { ...applier, toldBy: "kubectl" }],
    ["team-cd", { ...applier, toldBy: "kubectl" }],
    ["helm", { ...applier, toldBy: "helm" }],
    ["terraform-team", { ...applier, toldBy: "terraform" }],
    ["pulumi-kubernetes-1a2b", { ...applier, toldBy: "pulumi" }],
    ["OpenAPI-Generator", applier],
    ["rancher", applier],
    ["kubectl-edit", byHand],
    ["k9s", byHand],
    ["node-fetch", no],
    ["curl", byHand],
    ["keda", no],
    ["k3s", no],
    ["capi-topology", no],
    ["cloud-controller-manager", no],
    ["kube-controller-manager", no],
    ["recommender-amd64", no],
    ["pilot-discovery", no],
    ["some-controller", no],
    ["nightly-backup", no],
    ["before-first-apply", no],
  ])("%s", (manager, expected) => {
    const applies = mayApplyManifests(manager);
    const way = getApplyMethod(manager);
    expect({
      applies,
      byHand:
        getManagerRole({ names: { aliases: {}, us: [] } }, identity(manager, applies ? "Apply" : "Update")) === "hand",
      way: applies ? way : undefined,
      forces: applies ? forcesConflicts(manager, way) : undefined,
      toldBy: applies ? getForceConflictsOption(manager)?.tool : undefined,
    }).toEqual({ byHand: false, ...expected });
  });
});
