/** Chooses the applier of a manifest: a comment in the file wins over configuration, and configuration over inference. */
import { kubectlManager } from "../apply/lastApplied.ts";
import type { ManifestObject } from "../manifest/model.ts";
import { applyMethods } from "../manifest/pathRules.ts";
import { forcesConflicts, getApplyMethod, kubectlClientSide } from "./managers.ts";
import type { Applier, ApplyWith } from "./snapshot.ts";

/** Chooses the applier that every prediction uses. This is cheap, so callers only need to cache `inferred` across edits. */
export function chooseApplier(directives: ManifestObject["directives"], configured: ConfiguredApplier, inferred: Applier): Applier {
  const commented = directives.manager;
  const explicit = commented ?? configured.manager;
  const configuredMethod = chooseApplyMethod(directives.applyWith) ?? configured.with;
  const manager = explicit ?? getDefaultManager(configuredMethod, inferred.decided ? inferred.manager : undefined);
  if (manager === undefined) return inferred;

  const isFound = explicit === undefined && inferred.decided;
  const isCommented = commented !== undefined || (explicit === undefined && directives.applyWith !== undefined);
  const inferredMethod = inferred.decided && inferred.manager === manager ? inferred.with : undefined;
  const method = configuredMethod ?? inferredMethod ?? getApplyMethod(manager);
  const partial = directives.partial ?? configured.partial;
  return {
    decided: true,
    manager,
    with: method,
    force: method === "server-side" && configured.force !== undefined ? configured.force : forcesConflicts(manager, method),
    inferred: explicit === undefined,
    ...(partial !== undefined && { partial }),
    evidence: isFound ? inferred.evidence : isCommented ? "by the comment in this file" : configured.evidence,
  };
}

/**
 * The field manager name for an apply method; kubectl has one per method. A patch ignores ownership, so the default name is enough if none
 * is known. A server-side apply needs the real name.
 */
function getDefaultManager(method: ApplyWith | undefined, found: string | undefined): string | undefined {
  if (found === kubectlClientSide && method === "server-side") return kubectlManager;
  if (method === "client-side") return found === undefined || found === kubectlManager ? kubectlClientSide : found;
  return found ?? (method === "helm3" ? "helm" : undefined);
}

/** The applier settings for a file; a property is undefined if it is not configured. */
export interface ConfiguredApplier {
  readonly manager: string | undefined;
  readonly with: ApplyWith | undefined;
  readonly force: boolean | undefined;
  /** Whether the manager applies more fields than the file contains. */
  readonly partial: boolean | undefined;
  /** Where the manager name was configured. */
  readonly evidence: string;
}

function chooseApplyMethod(text: string | undefined): ApplyWith | undefined {
  return applyMethods.find((method) => method === text);
}
