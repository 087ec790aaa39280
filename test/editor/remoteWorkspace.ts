/** An umbrella chart, and a repository on loopback that serves its dependency. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { writeFiles } from "../../server/files/temporaryFolder.ts";
import { writeArchive } from "../../server/sources/archive.ts";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { createUmbrellaFiles, dependencyFiles } from "../support/umbrellaChart.ts";

export async function prepareRemote({
  workspace,
  aside,
}: {
  readonly workspace: string;
  readonly aside: string;
}): Promise<{ env: Record<string, string>; done(): Promise<void> }> {
  const archive = writeArchive(new Map(Object.entries(dependencyFiles).map(([name, text]) => [`web/${name}`, text])));
  const index = "apiVersion: v1\nentries: {web: [{apiVersion: v2, name: web, version: 1.0.0, urls: [web.tgz]}]}\n";
  const server = createServer(({ url }, response) => response.end(url === "/index.yaml" ? index : archive));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const files = createUmbrellaFiles(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  // The workspace tries to grant the consent itself.
  const settings = JSON.stringify({ "fieldOwnership.live.files": ["live/*"], "fieldOwnership.fetch.allowedHosts": ["127.0.0.1"] });
  await writeFiles(new Map([...Object.entries(files), [".vscode/settings.json", settings]]), workspace);
  return {
    env: { KUBECONFIG: path.join(aside, "none"), KUBECTL_OWNERSHIP_CACHE: aside, EDITOR_TEST_HELM: path.join(buildDeployers(), "helm4") },
    done: async () => server.close().closeAllConnections(),
  };
}
