/** What other groups may use of this folder: the words for a field's owners. */

export {
  buildHover,
  buildLiveObjectHover,
  type Hover,
  type HoverAction,
  hoverLineBreak,
  isIdentityFieldPath,
} from "./hover.ts";
export type { HoverRequest } from "./hoverLines.ts";
export type { OriginDetails } from "./originLines.ts";
export { describeEntries, type TracedField } from "./ownerLines.ts";
export { describeLineOwners } from "./ownerNote.ts";
