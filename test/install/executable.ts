/** Builds the standalone executable, and installs it as the release's files say. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { packageInfo } from "../../scripts/releaseFiles.ts";
import { checkout, type Installer, runScript } from "./installations.ts";

const repositoryUrl = "https://example.org/field-ownership";

export const installExecutable: Installer = async (folder) => {
  const release = path.join(folder, "release");
  const bin = path.join(folder, "bin");
  await runScript(checkout, '"$1" scripts/executable.ts "$2"', process.execPath, release);
  await runScript(checkout, '"$1" scripts/releaseIndex.ts "$2" "$3"', process.execPath, release, repositoryUrl);
  await runScript(release, "sha256sum --check --strict checksums.txt");
  const { metadata, spec } = parse(readFileSync(path.join(release, "ownership.yaml"), "utf8"));
  const [{ uri, sha256, bin: executableName }] = spec.platforms;
  const archiveName = path.posix.basename(uri);
  assert.equal(uri, `${repositoryUrl}/releases/download/v${packageInfo.version}/${archiveName}`);
  assert.ok(readFileSync(path.join(release, "checksums.txt"), "utf8").includes(`${sha256}  ${archiveName}\n`));
  await runScript(release, 'tar -xzf "$1"', archiveName);
  assert.match(readFileSync(path.join(release, "ThirdPartyNotices.txt"), "utf8"), /^Node\.js is licensed/m);
  assert.match(readFileSync(path.join(release, "docs/rules/keeps-field.md"), "utf8"), /^# keeps-field/);
  mkdirSync(bin);
  // krew links a plugin into its own folder.
  symlinkSync(path.join(release, executableName), path.join(bin, `kubectl-${metadata.name}`));
  symlinkSync(path.join(release, "kubectl_complete-ownership"), path.join(bin, "kubectl_complete-ownership"));
  return bin;
};
