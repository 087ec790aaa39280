/** A file does not serve an Application whose `directory` patterns leave it out. */
import { expect, test } from "vitest";
import * as argo from "../../../support/argoCommit.ts";
import { cli } from "../../../support/cli.ts";
import { repositoryWith } from "../../../support/repository.ts";

const repoURL = "https://git.example.com/acme/fleet.git";

function printApplication(name: string, path: string, patterns?: object): string {
  const source = { repoURL, path, ...(patterns && { directory: { recurse: true, ...patterns } }) };
  return argo.print(argo.createApplication({ source }, name));
}

async function renameClaim(rootPatterns: object): Promise<string> {
  const claim = argo.print(argo.claim());
  const { root, write, git } = repositoryWith({
    "root.yaml": printApplication("root", "cluster", rootPatterns),
    "cluster/apps/apps.tier.yaml": printApplication("apps", "cluster/apps", { include: "*.app.yaml" }),
    "cluster/apps/shop/shop.app.yaml": printApplication("shop", "cluster/apps/shop/files"),
    "cluster/apps/shop/files/claim.yaml": claim,
  });
  git("remote", "add", "origin", repoURL);
  write("cluster/apps/shop/files/claim.yaml", claim.replace(/\bdata\b/, "orders"));
  const variables = { PATH: process.env.PATH ?? "" };
  return (await cli("check -R -f . --base HEAD", { cwd: root, variables })).stdout;
}

test.each([{ include: "*.tier.yaml" }, { exclude: "*/shop/*" }])("a root with %o is not named", async (patterns) => {
  const stdout = await renameClaim(patterns);
  expect(stdout).toContain("will delete PersistentVolumeClaim shop/data");
  expect(stdout).not.toContain("also serves");
});

test("a root whose pattern matches the file is named", async () => {
  expect(await renameClaim({ include: "{*.tier.yaml,*/claim.yaml}" })).toContain("also serves root");
});
