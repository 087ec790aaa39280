/** The labels by which tests find an intent on screen, so that rewording one changes no test. */
import { labelIntent, removalLabel } from "../../shared/intents.ts";

export const keepMine: string = labelIntent("keep-mine");
export const takeTheirs: string = labelIntent("take-theirs");
export const mergeBoth: string = labelIntent("merge");
export const leaveToThem: string = labelIntent("leave");
export const remove: string = removalLabel;
export const takeOver: string = labelIntent("take-over");
