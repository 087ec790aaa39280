import type { BeforeAfterPreview, DocumentPositionParams } from "../shared/messages.ts";
import { offerNextStep } from "./liveObjects.ts";
import type { DiffView } from "./preview/diffView.ts";

/** `location` is the object's position; `operation` appears in the title. */
export async function showBeforeAndAfter(
  view: DiffView,
  location: DocumentPositionParams,
  states: BeforeAfterPreview,
  operation: string,
): Promise<void> {
  // Don't await the notification, or the command would run until it is dismissed.
  if ("problem" in states) return void offerNextStep(states, location);
  const title = `${states.title}: before and after ${operation}`;
  await view.open({ id: `${title} ${location.uri}`, title, diffs: [{ ...states, id: "" }] });
}
