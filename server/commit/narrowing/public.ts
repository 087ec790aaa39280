/** What other groups may use of this folder: the comparison that leaves out applications which are separate from the change. */

export { type NarrowedInputs, openServiceWithUnits } from "./narrowedService.ts";
export { type FolderGroup, findSeparateGroups, listGroupFolders } from "./separateGroups.ts";
