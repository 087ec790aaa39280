/**
 * A quick heuristic for whether a text contains Kubernetes objects. It avoids starting any work for values files,
 * workflows, Compose files and local tool configuration that only looks like an object.
 */

/** API groups of tool configuration, which no cluster serves. */
const toolConfigApiGroups: ReadonlySet<string> = new Set([
  "apiserver.config.k8s.io",
  "audit.k8s.io",
  "backstage.io",
  "builtin", // transformers of kustomize
  "cli.kyverno.io",
  "client.authentication.k8s.io",
  "ctlptl.dev",
  "deploy.cloud.google.com",
  "eksctl.io",
  "k3d.io",
  "kind.x-k8s.io",
  "kpt.dev",
  "krew.googlecontainertools.github.com",
  "kubeadm.k8s.io",
  "kubelet.config.k8s.io",
  "kubeproxy.config.k8s.io",
  "kubescheduler.config.k8s.io",
  "kustomize.config.k8s.io",
  "kuttl.dev",
  "score.dev",
  "skaffold",
  "tanka.dev",
  "test.gatekeeper.sh",
]);

/** Whether the object is configuration for a local tool rather than a cluster resource. */
export function isLocalToolConfig(apiVersion: string, kind: string): boolean {
  if (apiVersion === "v1") return kind === "Config"; // a kubeconfig
  return toolConfigApiGroups.has(apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/"))));
}

/** Whether any document of a YAML or JSON text could be a Kubernetes object. */
export function couldBeManifest(text: string): boolean {
  return text
    .split(/^---/m)
    .map(stripLeadingCommentsAndIndent)
    .some((document) => {
      const keyPatterns = document.startsWith("{") ? flowStyleTypeMetaPatterns : blockStyleTypeMetaPatterns;
      const apiVersion = keyPatterns.apiVersion.exec(document)?.[1];
      const kind = keyPatterns.kind.exec(document)?.[1];
      return apiVersion !== undefined && kind !== undefined && !isLocalToolConfig(apiVersion, kind);
    });
}

/** Removes a document's leading comments, and the indentation of its top-level keys. */
function stripLeadingCommentsAndIndent(document: string): string {
  const firstLine = /^\ufeff?([ \t]*)[^\s#]/m.exec(document);
  if (firstLine === null) return "";
  const content = document.slice(firstLine.index).trimStart();
  return firstLine[1] ? content.replaceAll(`\n${firstLine[1]}`, "\n") : content;
}

const blockStyleTypeMetaPatterns = {
  apiVersion: /^["']?apiVersion["']?[ \t]*:[ \t]+["']?([^\s"']+)/m,
  kind: /^["']?kind["']?[ \t]*:[ \t]+["']?([^\s"']+)/m,
};
/** Key patterns for flow style and JSON. */
const flowStyleTypeMetaPatterns = {
  apiVersion: /\bapiVersion["']?\s*:\s*["']?([^\s"',}]+)/,
  kind: /\bkind["']?\s*:\s*["']?([^\s"',}]+)/,
};
