/** The names of a release's files, which the build of an executable and the krew manifest share. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";

/** An operating system and an architecture, by Go's names, as krew has them. */
export interface Platform {
  readonly os: string;
  readonly arch: string;
}

interface PackageInfo {
  readonly name: string;
  readonly version: string;
  readonly repository?: string | { readonly url: string };
}

export const packageInfo: PackageInfo = JSON.parse(
  readFileSync(path.join(import.meta.dirname, "../package.json"), "utf8"),
);

export const releaseTag: string = `v${packageInfo.version}`;

/** The pages that ship with the command line, since findings point to them. The paths start at the repository's root. */
export function listManualPages(): readonly string[] {
  const pages = globSync(["docs/*.md", "docs/*.schema.json", "docs/rules/*.md"], {
    cwd: path.join(import.meta.dirname, ".."),
  });
  return pages.map((page) => page.replaceAll(path.sep, "/"));
}

export function getExecutableName({ os }: Platform): string {
  return os === "windows" ? "kubectl-ownership.exe" : "kubectl-ownership";
}

/** The name has no version, so that the address of the latest release's archive stays the same. */
export function getArchiveName({ os, arch }: Platform): string {
  return `kubectl-ownership_${os}_${arch}.tar.gz`;
}

export function parseArchiveName(name: string): Platform | undefined {
  const [, os, arch] = /^kubectl-ownership_([a-z]+)_([a-z\d]+)\.tar\.gz$/.exec(name) ?? [];
  return os === undefined || arch === undefined ? undefined : { os, arch };
}
