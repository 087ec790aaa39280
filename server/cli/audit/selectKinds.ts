/** Chooses the kinds that an audit lists. */

import { findMostSimilarName } from "../../../shared/ownership/wording/nearestName.ts";
import { getApiGroup, getGroupKind, isNameOfKind } from "../../../shared/schema/kindNames.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { ServedApis, ServedKind } from "../../io/cluster/ports.ts";
import { exitCodes } from "../model.ts";
import type { AuditGap } from "./model.ts";

export interface KindSelection {
  readonly kinds: readonly ServedKind[];
  readonly gaps: readonly AuditGap[];
}

export interface AuditProblem {
  readonly problem: string;
  readonly exitCode: number;
}

/**
 * The Event kinds, which an audit skips by default. Events are numerous and short-lived, and two API groups serve them.
 */
const eventKinds: ReadonlySet<string> = new Set(["Event", "events.k8s.io/Event"]);

/**
 * Selects the kinds that `types` names. If `types` is empty, selects every writable kind except events, and includes
 * cluster-scoped kinds only in an audit of all namespaces.
 */
export function selectKinds(
  apis: ServedApis,
  types: readonly string[],
  isClusterWide: boolean,
): KindSelection | AuditProblem {
  if (types.length === 0)
    return {
      kinds: apis.kinds.filter(
        (kind) => (isClusterWide || kind.namespaced) && isWritable(kind) && !eventKinds.has(getGroupKind(kind)),
      ),
      gaps: apis.undiscoveredVersions.map((apiVersion) => ({
        apiVersion,
        cause: "unreachable",
        message: "the API does not answer",
      })),
    };
  const kinds = new Set<ServedKind>();
  for (const type of types) {
    // As in kubectl, the first group that has the name wins.
    const kind = apis.kinds.find((candidate) => isNameOfKind(type, candidate));
    if (kind === undefined) return describeUnknownType(type, apis);
    kinds.add(kind);
  }
  return { kinds: [...kinds], gaps: [] };
}

/** Whether `name`, a value of `--out-of-scope`, matches the gap's cause, kind, API group or API version. */
export function isGapAccepted({ apiVersion, kind, cause }: AuditGap, name: string): boolean {
  return (
    [cause, apiVersion, getApiGroup(apiVersion)].includes(name) || (kind !== undefined && isNameOfKind(name, kind))
  );
}

/** Whether a kind can be written. Read-only kinds, such as metrics, have no field managers to audit. */
function isWritable({ verbs }: ServedKind): boolean {
  return ["create", "update", "patch"].some((verb) => verbs.includes(verb));
}

function describeUnknownType(type: string, { kinds, undiscoveredVersions }: ServedApis): AuditProblem {
  const resources = kinds.map(({ resource }) => resource);
  const nearest = findMostSimilarName(type, resources);
  const problem = `no kind that can be listed is called "${type}"${nearest === undefined ? "" : ` (did you mean ${nearest}?)`}`;
  if (undiscoveredVersions.length === 0) return { problem, exitCode: exitCodes.usage };
  return {
    problem: `${problem}, but ${formatList(undiscoveredVersions)} did not answer`,
    exitCode: exitCodes.unreachable,
  };
}
