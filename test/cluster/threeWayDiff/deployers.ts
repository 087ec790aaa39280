/** How each real deployer applies one manifest, with force where it has any, and how `check` is told so. */
import { stringify } from "yaml";
import type { Program } from "../repositories/programs.ts";

export interface Deployer {
  readonly name: string;
  readonly manager: string;
  readonly manifestFile: string;
  readonly program: Program;
  /** The namespace follows as the last argument. */
  readonly applyArguments: string;
  readonly checkArguments: string;
  createOtherFiles?(namespace: string): Readonly<Record<string, string>>;
}

const helm = {
  manager: "helm",
  manifestFile: "chart/templates/app.yaml",
  createOtherFiles: () => ({ "chart/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n" }),
};

export const deployers: readonly Deployer[] = [
  {
    name: "kubectl server-side",
    manager: "kubectl",
    manifestFile: "app.yaml",
    program: "kubectl",
    applyArguments: "apply -f app.yaml --server-side --force-conflicts -n",
    checkArguments: "-f app.yaml --server-side --force-conflicts --field-manager kubectl",
  },
  {
    name: "kubectl client-side",
    manager: "kubectl-client-side-apply",
    manifestFile: "app.yaml",
    program: "kubectl",
    applyArguments: "apply -f app.yaml -n",
    checkArguments: "-f app.yaml --apply-with client-side",
  },
  {
    ...helm,
    name: "Helm 3",
    program: "helm3",
    applyArguments: "upgrade --install app chart -n",
    checkArguments: "--helm chart --release app --read-release --apply-with helm3",
  },
  {
    ...helm,
    name: "Helm 4",
    program: "helm4",
    applyArguments: "upgrade --install app chart --force-conflicts -n",
    checkArguments: "--helm chart --release app --read-release --server-side --force-conflicts",
  },
  {
    name: "Flux",
    manager: "kustomize-controller",
    manifestFile: "app/app.yaml",
    program: "flux",
    applyArguments: "app",
    checkArguments: "-f app",
    createOtherFiles: (namespace) => ({ "sync.yaml": stringify(createKustomization(namespace)) }),
  },
];

/** A pipeline that applies with kubectl under a name of its own, of which `check` is told nothing. */
export function createUndeclaredDeployer(manager: string, method: "server-side" | "client-side"): Deployer {
  const flags = method === "server-side" ? "--server-side --force-conflicts " : "";
  return {
    name: `the undeclared ${manager}, ${method}`,
    manager,
    manifestFile: "app.yaml",
    program: "kubectl",
    applyArguments: `apply -f app.yaml ${flags}--field-manager ${manager} -n`,
    checkArguments: "-f app.yaml",
  };
}

/** kubectl under another name, which `check` is told. */
export function createNamedKubectl(manager: string, method: "server-side" | "client-side"): Deployer {
  const flags = method === "server-side" ? "--server-side --force-conflicts" : "--apply-with client-side";
  return {
    ...createUndeclaredDeployer(manager, method),
    name: `kubectl ${method} as ${manager}`,
    checkArguments: `-f app.yaml ${flags} --field-manager ${manager}`,
  };
}

export function createKustomization(namespace: string): object {
  return {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "app", namespace },
    spec: { interval: "10m", path: "./app", prune: true, sourceRef: { kind: "GitRepository", name: "flux-system" } },
  };
}
