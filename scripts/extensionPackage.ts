/**
 * Packs dist/kubernetes-field-ownership.vsix from the bundles in dist/. `--repository URL` gives its page pictures,
 * which VS Code and the Marketplace load only over HTTPS. They are those of `--revision`, by default the default
 * branch. `--pre-release` marks it as one.
 */
import path from "node:path";
import { parseArgs } from "node:util";
import { createVSIX } from "@vscode/vsce";
import { parseRepository, stageExtension } from "./extensionFiles.ts";

const { values } = parseArgs({
  options: {
    repository: { type: "string" },
    revision: { type: "string", default: "HEAD" },
    "pre-release": { type: "boolean" },
  },
});
const dist = path.resolve(import.meta.dirname, "../dist");
const folder = path.join(dist, "extension");

await stageExtension(
  folder,
  values.repository === undefined ? undefined : parseRepository(values.repository, values.revision),
);
await createVSIX({
  cwd: folder,
  packagePath: path.join(dist, "kubernetes-field-ownership.vsix"),
  preRelease: values["pre-release"] === true,
  dependencies: false,
  allowMissingRepository: true,
  gitHubIssueLinking: false,
  gitLabIssueLinking: false,
});
