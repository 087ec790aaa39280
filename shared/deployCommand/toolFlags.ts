/**
 * The flags of `helm upgrade` and `helm install` in Helm 3 and 4, and of `kubectl apply`. Whether the installed Helm has
 * a flag is decided when the release is checked.
 */

import type { DeployCommand, FlagEffect, ToolFlag } from "./command.ts";
import { switches, withValues } from "./flagSyntax.ts";

type Declaration = Omit<ToolFlag, "effect">;

function declareFlags(effect: FlagEffect, declarations: readonly Declaration[]): readonly ToolFlag[] {
  return declarations.map((declaration) => ({ ...declaration, effect }));
}

function lists(...names: readonly string[]): readonly Declaration[] {
  return withValues(...names).map((declaration) => ({ ...declaration, isList: true }));
}

function credentials(...names: readonly string[]): readonly Declaration[] {
  return withValues(...names).map((declaration) => ({ ...declaration, isCredential: true }));
}

const commonFlags: readonly ToolFlag[] = [
  ...declareFlags("modelled", [
    { name: "namespace", short: "n", value: "NAME" },
    { name: "kubeconfig", value: "FILE" },
    { name: "force-conflicts" },
    { name: "dry-run", value: "MODE", isValueOptional: true, neutralValues: ["none", "false"] },
  ]),
  ...declareFlags("none", [
    { name: "output", short: "o", value: "FORMAT" },
    { name: "v", short: "v", value: "LEVEL" },
    ...withValues("timeout", "vmodule"),
  ]),
];

const helmFlags: readonly ToolFlag[] = [
  ...commonFlags,
  ...declareFlags("modelled", [
    { name: "values", short: "f", value: "FILE", isList: true },
    ...lists("set", "set-string", "set-json", "set-literal", "set-file", "post-renderer-args", "kube-as-group"),
    ...withValues("version", "repo", "post-renderer", "kube-context", "kube-as-user"),
    ...switches("devel", "create-namespace", "take-ownership", "skip-crds", "no-hooks", "skip-schema-validation"),
    ...switches("force", "force-replace", "atomic", "rollback-on-failure", "dependency-update"),
  ]),
  ...declareFlags("none", [
    { name: "wait", value: "STRATEGY", isValueOptional: true },
    { name: "labels", short: "l", value: "LABELS", isList: true },
    ...switches("wait-for-jobs", "debug", "verify"),
    ...switches("hide-notes", "hide-secret", "render-subchart-notes"),
    ...withValues("description", "burst-limit", "qps", "keyring"),
    ...withValues("color", "colour"),
  ]),
  ...declareFlags("download", [
    ...switches("plain-http", "insecure-skip-tls-verify", "pass-credentials", "pass-credentials-all"),
    ...credentials("username", "password"),
    ...withValues("ca-file", "cert-file", "key-file"),
    ...withValues("registry-config", "repository-config", "repository-cache", "content-cache"),
  ]),
  ...declareFlags("connection", [
    ...switches("kube-insecure-skip-tls-verify"),
    ...withValues("kube-apiserver", "kube-ca-file", "kube-tls-server-name"),
    ...credentials("kube-token"),
  ]),
  ...declareFlags("lenient", switches("disable-openapi-validation")),
  ...declareFlags("unmodelled", switches("enable-dns")),
];

const helmUpgradeFlags: readonly ToolFlag[] = [
  ...helmFlags,
  ...declareFlags("modelled", [
    { name: "install", short: "i" },
    { name: "server-side", value: "MODE", choices: ["true", "false", "auto"] },
    ...switches("reset-values", "reuse-values", "reset-then-reuse-values", "cleanup-on-fail", "recreate-pods"),
  ]),
  ...declareFlags("none", withValues("history-max")),
];

const helmInstallFlags: readonly ToolFlag[] = [
  ...helmFlags,
  ...declareFlags("modelled", switches("server-side")),
  ...declareFlags("unmodelled", [
    { name: "generate-name", short: "g" },
    ...withValues("name-template"),
    ...switches("replace"),
  ]),
];

const kubectlApplyFlags: readonly ToolFlag[] = [
  ...commonFlags,
  ...declareFlags("modelled", [
    { name: "filename", short: "f", value: "PATH", isList: true },
    { name: "kustomize", short: "k", value: "FOLDER" },
    { name: "recursive", short: "R" },
    ...switches("server-side"),
    ...withValues("field-manager", "context", "as", "as-uid", "request-timeout"),
    ...lists("as-group"),
  ]),
  ...declareFlags("none", [
    { name: "cascade", value: "MODE", isValueOptional: true },
    // `--all` and the allowlist only choose what `--prune` deletes.
    ...switches("all", "wait", "show-managed-fields", "allow-missing-template-keys", "openapi-patch"),
    ...switches("disable-compression", "match-server-version"),
    ...lists("prune-allowlist", "prune-whitelist"),
    ...withValues("grace-period", "template", "cache-dir", "log-flush-frequency", "profile", "profile-output"),
  ]),
  ...declareFlags("connection", [
    { name: "server", short: "s", value: "URL" },
    ...switches("insecure-skip-tls-verify"),
    ...withValues("cluster", "user", "certificate-authority", "client-certificate", "client-key"),
    ...withValues("tls-server-name", "proxy-url"),
    ...lists("as-user-extra"),
    ...credentials("token", "username", "password"),
  ]),
  ...declareFlags("lenient", [
    { name: "validate", value: "MODE", isValueOptional: true, neutralValues: ["", "true", "strict"] },
  ]),
  ...declareFlags("unmodelled", [
    { name: "selector", short: "l", value: "SELECTOR" },
    { name: "overwrite", neutralValues: ["true"] },
    ...switches("prune", "force", "record", "warnings-as-errors"),
    ...withValues("applyset", "subresource", "kuberc"),
  ]),
];

export const flagsByAction: Readonly<Record<DeployCommand["action"], readonly ToolFlag[]>> = {
  upgrade: helmUpgradeFlags,
  install: helmInstallFlags,
  apply: kubectlApplyFlags,
};

/** Lists the flags by which the words of a command are read. */
export function listDeclaredFlags({
  action,
  newerFlags,
}: Pick<DeployCommand, "action" | "newerFlags">): readonly ToolFlag[] {
  return [...flagsByAction[action], ...newerFlags];
}

/** Whether the flag takes a login or chart values. */
export function mayHoldSecret({ name, isCredential }: ToolFlag): boolean {
  return isCredential === true || /^set(?:-|$)/.test(name);
}
