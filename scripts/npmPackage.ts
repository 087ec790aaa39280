/**
 * Puts what npm gets of the project, the command line, into dist/npm. Its package.json is made from the project's own,
 * which is private because it describes the extension and lists packages that the bundles hold already.
 * `npm run package:npm` then packs the folder.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { composeNpmPage } from "./npmPage.ts";
import { copyPackagedFiles } from "./packagedFiles.ts";
import { listManualPages, releaseTag } from "./releaseFiles.ts";
import { findRepository } from "./repository.ts";

const root = path.resolve(import.meta.dirname, "..");
const folder = path.join(root, "dist/npm");
const files = [
  "dist/cli.cjs",
  "dist/complete.cjs",
  "dist/commands.cjs",
  "dist/server.cjs",
  "dist/ThirdPartyNotices.txt",
  "CHANGELOG.md",
  "LICENSE",
  ...listManualPages(),
];
const repository = findRepository(releaseTag);

rmSync(folder, { recursive: true, force: true });
copyPackagedFiles(folder, files, repository);
const readme = readFileSync(path.join(root, "README.md"), "utf8");
writeFileSync(path.join(folder, "README.md"), composeNpmPage(readme, repository));
const { name, version, description, license, keywords, engines, bin } = JSON.parse(
  readFileSync(path.join(root, "package.json"), "utf8"),
);
const manifest = {
  name,
  version,
  description,
  license,
  keywords,
  // Trusted publishing refuses a package that does not name its repository.
  repository: repository && { type: "git", url: `git+${repository.url}.git` },
  engines: { node: engines.node },
  bin,
};
writeFileSync(path.join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
