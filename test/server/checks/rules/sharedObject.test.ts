import { test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

test("names what keeping this unit's version of a shared object changes", () =>
  checkDiagnostics(`
//- manifest manager=kustomize-controller force=on
kind: ConfigMap
^^^^ warning shared-object Kustomization platform … This version changes data.level and data.mode
data:
  level: info
  mode: plain
//- deployer
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: apps
//- live
metadata:
  labels:
    kustomize.toolkit.fluxcd.io/name: platform   # @kustomize-controller
data:
  level: debug   # @kustomize-controller
  mode: fast     # @kustomize-controller
`));
