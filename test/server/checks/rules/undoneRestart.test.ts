import { test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

const printFixture = ({ restarter = "kubectl-rollout", image = "web:1", marker = "" }): string => `
//- manifest manager=kustomize-controller force=on
kind: Deployment
spec:
  template:${marker}
    spec:
      containers:
        - name: web
          image: ${image}
//- deployer
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: apps
//- live
spec:
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/restartedAt: now   # @${restarter}=Update
    spec:
      containers:
        - name: web      # @kustomize-controller
          image: web:1   # @kustomize-controller
`;

test("Flux undoes a restart by kubectl, which restarts the pods again", () =>
  checkDiagnostics(
    printFixture({
      marker:
        "\n  ^^^^^^^^ warning edited-by-hand 💡 restartedAt … That restarts the pods again … --field-manager=flux-client-side-apply",
    }),
  ));

test("a restart under the field manager that Flux spares stays", () =>
  checkDiagnostics(printFixture({ restarter: "flux-client-side-apply" })));

test("an apply that restarts the pods anyway reports only the deletion", () =>
  checkDiagnostics(printFixture({ image: "web:2", marker: "\n  ^^^^^^^^ warning edited-by-hand 💡 restartedAt" })));

test("an ignore comment at kind, where version 0.5.0 had the finding, still holds", () =>
  checkDiagnostics(
    printFixture({}).replace("kind: Deployment", "$& # field-ownership-ignore: edited-by-hand routine"),
  ));
