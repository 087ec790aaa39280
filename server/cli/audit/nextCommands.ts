/**
 * Builds the follow-up commands that an audit report suggests. The commands are read-only, and repeat the audit's flags
 * that select the cluster and the user.
 */

import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { isBuiltInKind } from "../../../shared/schema/bundled.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import type { AuditedObject } from "./model.ts";

/** Builds the `blame` command for an object. Returns undefined if a name in it is not safe on a command line. */
export function composeBlameCommand(object: AuditedObject, options: ClusterFlags): string | undefined {
  return composeObjectCommand(["kubectl", "ownership", "blame"], object, options);
}

/**
 * Builds the follow-up command for an object with a managedFields entry at an API version that is no longer served. A
 * built-in kind gets `blame`. A custom resource is piped into `check`, which reads the CRD, says whether applies fail,
 * and prints the repair command.
 */
export function composeGoneVersionCommand(object: AuditedObject, options: ClusterFlags): string | undefined {
  if (isBuiltInKind(object.kind)) return composeBlameCommand(object, options);
  const get = composeObjectCommand(["kubectl", "get", "-o", "yaml"], object, options);
  const check = composeCommandLine([
    "kubectl",
    "ownership",
    "check",
    "-f",
    "-",
    "--server-side",
    "--full-commands",
    ...listClusterFlags(options),
  ]);
  return get === undefined || check === undefined ? undefined : getShellSyntax().joinPipeline([get, check]);
}

function composeObjectCommand(
  words: readonly string[],
  { kind, namespace, name }: AuditedObject,
  options: ClusterFlags,
): string | undefined {
  // A kind that begins with a dash would be read as a flag.
  if (kind.kind.startsWith("-")) return undefined;
  const group = getApiGroup(kind.apiVersion);
  const reference = `${kind.kind.toLowerCase()}${group === "" ? "" : `.${group}`}/${name}`;
  return composeCommandLine([...words, reference, ...toFlag("namespace", namespace), ...listClusterFlags(options)]);
}

function listClusterFlags({ kubeconfig, context, impersonation }: ClusterFlags): readonly string[] {
  return [
    ...toFlag("kubeconfig", kubeconfig),
    ...toFlag("context", context),
    ...toFlag("as", impersonation?.user),
    ...toFlag("as-uid", impersonation?.uid),
    ...(impersonation?.groups ?? []).flatMap((group) => toFlag("as-group", group)),
  ];
}

function toFlag(name: string, value: string | undefined): readonly string[] {
  return value ? [`--${name}=${value}`] : [];
}
