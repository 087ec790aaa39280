/** Chooses the applier of a manifest: a comment in the file wins over configuration, and configuration over inference. */
import { kubectlManager } from "../apply/lastApplied.ts";
import type { ManifestObject } from "../manifest/model.ts";
import { ways } from "../manifest/pathRules.ts";
import { forces, kubectlClientSide, wayOf } from "./managers.ts";
import type { Applier, ApplyWith } from "./snapshot.ts";

/** The applier that every prediction rests on. `inferred` may be kept over many versions of the text; this is cheap. */
export function chooseApplier(directives: ManifestObject["directives"], configured: ConfiguredApplier, inferred: Applier): Applier {
  const commented = directives.manager;
  const explicit = commented ?? configured.manager;
  const configuredMethod = wayFrom(directives.applyWith) ?? configured.with;
  const manager = explicit ?? usualName(configuredMethod, inferred.decided ? inferred.manager : undefined);
  if (manager === undefined) return inferred;

  const isFound = explicit === undefined && inferred.decided;
  const isCommented = commented !== undefined || (explicit === undefined && directives.applyWith !== undefined);
  const known = inferred.decided && inferred.manager === manager ? inferred.with : undefined;
  const way = configuredMethod ?? known ?? wayOf(manager);
  const partial = directives.partial ?? configured.partial;
  return {
    decided: true,
    manager,
    with: way,
    force: way === "server-side" && configured.force !== undefined ? configured.force : forces(manager, way),
    inferred: explicit === undefined,
    ...(partial !== undefined && { partial }),
    evidence: isFound ? inferred.evidence : isCommented ? "by the comment in this file" : configured.evidence,
  };
}

/**
 * The name of whoever applies this way. kubectl has one for each. A patch asks nobody who set what, so where no name is known the usual one does;
 * a server-side apply rests on it.
 */
function usualName(way: ApplyWith | undefined, found: string | undefined): string | undefined {
  if (found === kubectlClientSide && way === "server-side") return kubectlManager;
  if (way === "client-side") return found === undefined || found === kubectlManager ? kubectlClientSide : found;
  return found ?? (way === "helm3" ? "helm" : undefined);
}

/** What is configured of who applies a file; undefined where nothing is said. */
export interface ConfiguredApplier {
  readonly manager: string | undefined;
  readonly with: ApplyWith | undefined;
  readonly force: boolean | undefined;
  /** Whether the manager sends more than the file says of its objects. */
  readonly partial: boolean | undefined;
  /** Where the manager is from. */
  readonly evidence: string;
}

function wayFrom(text: string | undefined): ApplyWith | undefined {
  return ways.find((way) => way === text);
}
