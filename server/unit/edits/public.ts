/** What other groups may use of this folder. */

export { joinChanges, listEditedTexts, withFileText } from "./change.ts";
