/**
 * Finds the units of a change without indexing the applications that are separate from it. If the comparison shows that some of them
 * matter, it is made again with those, and in the end with all. Nothing has been planned or printed by then.
 */
import type { ApplyUnit } from "../../repository/deployers/public.ts";
import type { InputFileText, OwnershipService } from "../../unit/types/public.ts";
import { openOwnershipService } from "../planner/factory.ts";
import { type WorkspaceOptions, withSharedOutputs } from "../planner/workspaces.ts";
import { listRelatedGroups } from "./relatedGroups.ts";
import { type FolderGroup, listGroupFolders } from "./separateGroups.ts";

export interface NarrowedInputs {
  /** The inputs of the head and of the request's base have no file of these. */
  readonly leftOutGroups: readonly FolderGroup[];
  readonly inputs: readonly InputFileText[];
  readonly request: NonNullable<Parameters<OwnershipService["findUnits"]>[1]>;
}

const maxNarrowedRounds = 2;

/** `readAgain` reads the inputs with fewer groups left out. The caller disposes of the service. */
export async function openServiceWithUnits(
  options: WorkspaceOptions,
  firstInputs: NarrowedInputs,
  readAgain: (leftOutGroups: readonly FolderGroup[]) => Promise<NarrowedInputs>,
): Promise<{ readonly service: OwnershipService; readonly units: readonly ApplyUnit[] }> {
  const catalog = withSharedOutputs(options.catalog);
  for (let [round, narrowed] = [1, firstInputs]; ; round++) {
    const { leftOutGroups, inputs, request } = narrowed;
    const disk = { ...options.disk, unindexedFolders: listGroupFolders(leftOutGroups) };
    const service = openOwnershipService({ ...options, catalog, disk });
    let related: ReadonlySet<FolderGroup> | undefined;
    try {
      const units = await service.findUnits(inputs, request);
      const comparison = service.getComparison();
      // A run that ends without a comparison has gone by the indexes alone.
      related = new Set(comparison && leftOutGroups.length > 0 ? await listRelatedGroups(comparison, leftOutGroups) : leftOutGroups);
      if (related.size === 0) return { service, units };
    } finally {
      if (related?.size !== 0) service.dispose();
    }
    narrowed = await readAgain(round < maxNarrowedRounds ? leftOutGroups.filter((group) => !related.has(group)) : []);
  }
}
