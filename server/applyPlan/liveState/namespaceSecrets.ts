/**
 * Reads the values of the Secrets beside live objects that are shown without their release or overlay. Nothing on such
 * an object tells which Secrets were applied with it, so those of its whole namespace count.
 *
 * Invariant: only the tokens of the values leave this module.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { collectSecrets, type Secrets } from "../../../shared/masking/hiddenValues.ts";
import { hasSecretKind, maskSecret } from "../../../shared/masking/maskSecret.ts";
import { listReferences } from "../../../shared/ownership/refusals/references.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { createDeadline } from "../../io/async/public.ts";
import type { Cluster, ClusterTarget } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";

/** With a problem, the objects must not be shown. It never quotes the server, whose text could hold a Secret's data. */
export type SecretsResult = { readonly secrets: Secrets } | { readonly problem: string };

/**
 * Helm's releases are read only with the user's consent. Argo CD's repositories and clusters hold the addresses by
 * which its Applications name them.
 */
const labelSelector = "owner!=helm,!argocd.argoproj.io/secret-type";
const secretType = { apiVersion: "v1", kind: "Secret" } as const;
const timeoutMs = 60_000;

/** Collects the values of those of the objects that are Secrets. They must not be masked yet. */
export function collectSecretData(objects: readonly Value[]): Secrets {
  return objects.filter(hasSecretKind).flatMap((secret) => collectSecrets(maskSecret(secret, hashWithProcessKey)));
}

export function getNamespace(object: Value): string | undefined {
  return stringAt(object, "metadata", "namespace");
}

/** A Secret that the user may not read is no problem: they cannot tell that a value is that Secret's either. */
export async function readNamespaceSecrets(
  cluster: Pick<Cluster, "get" | "listObjects">,
  target: ClusterTarget,
  objects: readonly Value[],
): Promise<SecretsResult> {
  async function readSecrets(namespace: string, users: readonly Value[]): Promise<SecretsResult> {
    const resource = { ...secretType, plural: "secrets", usualNamespace: namespace, labelSelector };
    const list = await cluster.listObjects(
      target,
      { ...resource, isWhole: true, shrink: (secret) => maskSecret(secret, hashWithProcessKey) },
      namespace,
      createDeadline(timeoutMs),
    );
    if ("objects" in list) return { secrets: list.objects.flatMap((secret) => collectSecrets(secret)) };
    return list.isDenied ? readReferencedSecrets(namespace, users) : list;
  }

  /** A role may allow `get` without `list`. */
  async function readReferencedSecrets(namespace: string, users: readonly Value[]): Promise<SecretsResult> {
    const names = new Set(users.flatMap(listReferences).flatMap(({ kind, name }) => (kind === "Secret" ? name : [])));
    const answers = await Promise.all(
      [...names].map((name) => cluster.get(target, { ...secretType, namespace, name }, createDeadline(timeoutMs))),
    );
    if (answers.some(({ state }) => !["live", "absent", "denied"].includes(state)))
      return { problem: "a request for one of them failed" };
    const secrets = answers.flatMap((answer) => {
      if (answer.state !== "live") return [];
      return answer.isMasked ? collectSecrets(answer.object) : collectSecretData([answer.object]);
    });
    return { secrets };
  }

  // A Secret that is shown is masked as a whole, so it needs no other.
  const shownObjects = objects.filter((object) => !hasSecretKind(object));
  const found: Secrets[] = [];
  for (const [namespace, users] of groupBy(shownObjects, getNamespace)) {
    if (namespace === undefined) continue;
    const result = await readSecrets(namespace, users);
    if ("problem" in result)
      return {
        problem: `the Secrets of namespace ${namespace} could not be read, so their values cannot be hidden: ${result.problem}`,
      };
    found.push(result.secrets);
  }
  return { secrets: found.flat() };
}
