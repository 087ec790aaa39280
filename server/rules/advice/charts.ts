import type { Snapshot } from "../../../shared/ownership/snapshot.ts";

/** Whether the object is the rendering of a Helm release's chart, so that there is no file to speak of. */
export function isFromChart({ rendered, policy }: Snapshot): boolean {
  return rendered !== undefined && policy?.release !== undefined;
}

/** How to make the apply send a field, such as "add it to the file". */
export function adviseAddingField(snapshot: Snapshot, pronoun: string): string {
  return isFromChart(snapshot) ? `set ${pronoun} in your values if the chart allows` : `add ${pronoun} to the file`;
}
