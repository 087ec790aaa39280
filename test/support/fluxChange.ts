/** A bootstrapped Flux repository with two commits, of which the second is checked against the first. */

import { stringify } from "yaml";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { cli } from "./cli.ts";
import { repositoryWith } from "./repository.ts";

type Files = Readonly<Record<string, string>>;

export function createSource(name: string, ref: object = { branch: "main" }): object {
  const spec = { url: "https://git.example.test/acme/fleet.git", ref };
  return {
    apiVersion: "source.toolkit.fluxcd.io/v1",
    kind: "GitRepository",
    metadata: { name, namespace: "flux-system" },
    spec,
  };
}

/** The root Kustomization applies these objects. */
export function createFluxFiles(...objects: readonly object[]): Files {
  const root = {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "flux-system", namespace: "flux-system" },
    spec: { sourceRef: { kind: "GitRepository", name: "flux-system" }, path: "./cluster", prune: true },
  };
  const print = (documents: readonly object[]): string =>
    documents.map((document) => stringify(document)).join("---\n");
  return { "cluster/sync.yaml": print([createSource("flux-system"), root]), "cluster/units.yaml": print(objects) };
}

/** Returns the messages about lost data. The commits have the tags v1.0.0 and v2.0.0. */
export async function checkChange(before: Files, after: Files, variables: Files = {}): Promise<readonly string[]> {
  const { root, write, git, commit } = repositoryWith(before);
  git("tag", "v1.0.0");
  for (const [name, text] of Object.entries(after)) write(name, text);
  commit();
  git("tag", "v2.0.0");
  const { stdout } = await cli("check -R -f . --base HEAD~1 -o json", {
    cwd: root,
    variables: { PATH: process.env.PATH ?? "", ...variables },
  });
  const { findings }: JsonReport = JSON.parse(stdout);
  return findings.map(({ message }) => message).filter((message) => message.startsWith("Data loss"));
}
