/** Asks once whether a remembered connection may also read Helm's releases. */
import type { ConnectionStore } from "./connections.ts";
import { notify } from "./plainText.ts";

export async function askToReadReleases(connections: ConnectionStore, identity: string): Promise<void> {
  const findConnection = () => connections.list().find((connection) => connection.identity === identity);
  const connection = findConnection();
  if (connection === undefined || connection.readsReleases !== undefined) return;
  // Store the refusal first, so that neither the next release nor the next window asks again.
  await connections.add({ ...connection, readsReleases: false });
  const question = `Also read Helm releases from their Secrets in context ${connection.context}? A chart then gets their stored values where Helm would reuse them.`;
  const isAllowed = await notify(question, { button: "Read Releases" });
  // The user may have disconnected while the question was open.
  if (isAllowed && findConnection() !== undefined) await connections.add({ ...connection, readsReleases: true });
}
