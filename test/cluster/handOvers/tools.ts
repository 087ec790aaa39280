/**
 * The tools between which a Deployment moves. Argo CD, Terraform and Pulumi are imitated with kubectl under their field
 * managers.
 */
import { join } from "node:path";
import type { ProgramResult } from "../runProgram.ts";

/** One case's namespace and folder, and the programs pointed at them. */
export interface Site {
  readonly namespace: string;
  write(name: string, text: string): void;
  run(program: "kubectl" | "helm3" | "helm4" | "flux", args: readonly string[], input?: string): Promise<ProgramResult>;
}

export interface DeployTool {
  readonly name: string;
  /** Which Helm renders for our check, if the tool is Helm. */
  readonly helm?: "helm3" | "helm4";
  /** Writes the manifest where the tool reads it, and returns the arguments with which we check it. */
  prepare(site: Site, manifest: string): readonly string[];
  deploy(site: Site, manifest: string, isForced: boolean): Promise<ProgramResult>;
  /** Makes the tool let go of the object without deleting it. */
  letGo?(site: Site): Promise<unknown>;
}

function createFileTool(
  name: string,
  manager: string,
  method: "server-side" | "client-side",
  options: { forces?: true; tracking?: string } = {},
): DeployTool {
  return {
    name,
    prepare(site, manifest) {
      site.write("web.yaml", manifest);
      return ["-f", "web.yaml", `--field-manager=${manager}`, `--apply-with=${method}`];
    },
    deploy({ run, namespace }, manifest, isForced) {
      const flags =
        method === "server-side" ? ["--server-side", ...(isForced || options.forces ? ["--force-conflicts"] : [])] : [];
      const tracking =
        options.tracking === undefined ? "" : `  annotations: {${options.tracking.replace("$NAMESPACE", namespace)}}\n`;
      return run(
        "kubectl",
        ["apply", `--field-manager=${manager}`, ...flags, "-f-"],
        manifest.replace("metadata:\n", `metadata:\n${tracking}`),
      );
    },
  };
}

function createHelmTool(name: string, helm: "helm3" | "helm4"): DeployTool {
  const prepare: DeployTool["prepare"] = (site, manifest) => {
    site.write(join("chart", "Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n");
    site.write(join("chart", "templates", "web.yaml"), manifest);
    return [
      "--helm=chart",
      "--release=web",
      `--namespace=${site.namespace}`,
      "--take-ownership",
      `--server-side=${helm === "helm4"}`,
    ];
  };
  return {
    name,
    helm,
    prepare,
    deploy(site, manifest, isForced) {
      prepare(site, manifest);
      const flags = helm === "helm4" ? ["--server-side=true", ...(isForced ? ["--force-conflicts"] : [])] : [];
      return site.run(helm, [
        "upgrade",
        "--install",
        "web",
        "./chart",
        `--namespace=${site.namespace}`,
        "--take-ownership",
        ...flags,
      ]);
    },
    letGo: ({ run, namespace }) =>
      run("kubectl", ["delete", "secret", "--selector=owner=helm,name=web", `--namespace=${namespace}`]),
  };
}

const argoTracking = 'argocd.argoproj.io/tracking-id: "web:apps/Deployment:$NAMESPACE/web"';

export type ToolId =
  | "kubectlClient"
  | "kubectlServer"
  | "jenkins"
  | "ci"
  | "helm3"
  | "helm4"
  | "flux"
  | "argoClient"
  | "argoServer"
  | "terraform"
  | "pulumi";

export const deployTools: Readonly<Record<ToolId, DeployTool>> = {
  kubectlClient: createFileTool("kubectl client-side", "kubectl-client-side-apply", "client-side"),
  kubectlServer: createFileTool("kubectl server-side", "kubectl", "server-side"),
  jenkins: createFileTool("the manager jenkins", "jenkins", "server-side"),
  ci: createFileTool("the manager ci", "ci", "server-side"),
  helm3: createHelmTool("Helm 3", "helm3"),
  helm4: createHelmTool("Helm 4", "helm4"),
  flux: {
    ...createFileTool("Flux", "kustomize-controller", "server-side"),
    deploy: ({ run, namespace }, manifest) => run("flux", ["web", namespace], manifest),
  },
  argoClient: createFileTool("Argo CD client-side", "argocd-controller", "client-side", { tracking: argoTracking }),
  argoServer: createFileTool("Argo CD server-side", "argocd-controller", "server-side", {
    forces: true,
    tracking: argoTracking,
  }),
  terraform: createFileTool("Terraform", "Terraform", "server-side"),
  pulumi: createFileTool("Pulumi", "pulumi-kubernetes-5f2a9c1e", "server-side"),
};

/**
 * The former tool, the new one, and whether dropped fields stay: if the new tool first applies the unchanged file, and
 * if it does not.
 */
export const handOverMatrix: readonly (readonly [
  from: ToolId,
  to: ToolId,
  staysLater: boolean,
  staysAtOnce: boolean,
])[] = [
  ["helm3", "flux", true, true],
  ["kubectlClient", "kubectlServer", false, false],
  ["kubectlClient", "ci", false, false],
  ["kubectlClient", "flux", false, false],
  ["helm3", "helm4", false, false],
  ["argoClient", "argoServer", false, false],
  ["argoClient", "flux", true, true],
  ["kubectlClient", "helm4", true, true],
  ["helm3", "kubectlServer", true, true],
  ["terraform", "flux", true, true],
  ["terraform", "helm4", true, true],
  ["helm4", "argoServer", true, true],
  ["flux", "argoServer", true, true],
  ["jenkins", "ci", true, true],
  ["kubectlServer", "kubectlClient", false, true],
  ["kubectlClient", "helm3", false, true],
  ["helm3", "argoClient", false, true],
];
