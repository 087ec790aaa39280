/**
 * Finds the parts of a unit that could hide the effect of a changed input. Many gaps hide nothing, because all objects
 * are still compared.
 */
import { groupBy } from "../../../shared/util/collections.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { getIdentityWithoutHash, type NotCheckedReason } from "../../desiredState/deployers/public.ts";
import { hasWrittenObjects } from "./buildRecords.ts";
import type { Sides } from "./changedInputs.ts";
import type { ObjectVersions } from "./objectVersions.ts";

export interface UncheckedPart extends NotCheckedReason {
  /** Whether the user has put it out of scope. */
  readonly isAccepted: boolean;
}

export interface UncheckedParts {
  /** Objects that a side's rendering lacks, such as those of a remote base. */
  readonly unrendered: UncheckedPart | undefined;
  /** An object that has no prediction, and whose rendering changed although its own manifest did not. */
  readonly unpredicted: UncheckedPart | undefined;
}

/** `versions` is undefined if a side has no rendering at all. */
export function findUncheckedParts(
  { head, revision }: Sides,
  plan: Plan,
  versions: ObjectVersions | undefined,
): UncheckedParts {
  const { objects, gaps, outOfScope, unapplied = [] } = plan;
  const allGaps = [
    ...gaps.map((gap) => ({ ...gap, isAccepted: false })),
    ...outOfScope.flatMap((gap) =>
      gap.isPreexisting || gap.cause === "undeployed" ? [] : { ...gap, isAccepted: true },
    ),
  ];
  const objectGaps = objects.flatMap(({ object, action, notChecked }) =>
    notChecked === undefined ? [] : { ...notChecked, object, isAccepted: action === "outOfScope" },
  );
  if (versions === undefined) return { unrendered: allGaps[0] ?? objectGaps[0], unpredicted: undefined };

  const changedFiles = new Set(revision.changedFiles);
  const objectGapsByIdentity = groupBy(objectGaps, ({ object }) => getIdentityWithoutHash(object));
  const gapsByFile = groupBy(allGaps, ({ file }) => file);
  const plannedIdentities = new Set([...objects, ...unapplied].map(({ object }) => getIdentityWithoutHash(object)));
  const unpredicted = [...versions.differences.values()].flatMap(
    ({ before, after }): UncheckedPart | readonly UncheckedPart[] => {
      const version = after.at(-1) ?? before.at(-1);
      if (version === undefined) return [];
      const { key, file = "" } = version;
      // The object's own manifest changed, so the report lists the gap under that file.
      if (changedFiles.has(file) && hasWrittenObjects(head, file)) return [];
      const identity = getIdentityWithoutHash(key);
      if (plannedIdentities.has(identity)) return objectGapsByIdentity.get(identity)?.[0] ?? [];
      return gapsByFile.get(file)?.[0] ?? allGaps[0] ?? [];
    },
  );
  return {
    unrendered: allGaps.find(({ cause }) => versions.missingCauses.includes(cause)),
    unpredicted: unpredicted.find(({ isAccepted }) => !isAccepted) ?? unpredicted[0],
  };
}
