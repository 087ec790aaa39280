/** Copies the files of the .vsix into a folder, and adapts the links of their Markdown. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { listFiles, PackageManager } from "@vscode/vsce";
import { copyPackagedFile } from "./packagedFiles.ts";
import type { Repository } from "./repository.ts";

interface Manifest {
  readonly contributes: {
    readonly walkthroughs: readonly { readonly steps: readonly { readonly media: { readonly markdown?: string } }[] }[];
  };
}

const root = path.resolve(import.meta.dirname, "..");
const extensionPage = "docs/extension.md";

/** Replaces the content of `folder`. The bundles must be built. */
export async function stageExtension(folder: string, repository: Repository | undefined): Promise<void> {
  const manifest: Manifest = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
  // vsce always lists the README, whose place the extension's page takes.
  const files = (await listFiles({ cwd: root, packageManager: PackageManager.None })).filter(
    (file) => file !== "README.md",
  );
  // vsce renames the files at the top, so no link can lead to them.
  const linkableFiles = new Set(files.filter((file) => file.includes("/") && file !== extensionPage));
  const webViewPages = listWebViewPages(manifest);

  rmSync(folder, { recursive: true, force: true });
  for (const file of files) {
    const copy = path.join(folder, file === extensionPage ? "README.md" : file);
    const reachableFiles = webViewPages.includes(file) ? new Set<string>() : linkableFiles;
    copyPackagedFile(copy, { page: file, linkableFiles: reachableFiles, repository });
  }
  // vsce would run the build script again, in a folder without sources.
  const packagedManifest = {
    ...manifest,
    scripts: undefined,
    repository: repository && { type: "git", url: repository.url },
  };
  writeFileSync(path.join(folder, "package.json"), `${JSON.stringify(packagedManifest, null, 2)}\n`);
  writeFileSync(path.join(folder, ".vscodeignore"), ".vscodeignore\n");
}

/**
 * VS Code shows these pages in web views that follow no relative link. Other pages open in the Markdown preview, which
 * does.
 */
function listWebViewPages({ contributes }: Manifest): readonly string[] {
  const steps = contributes.walkthroughs.flatMap((walkthrough) => walkthrough.steps);
  const walkthroughPages = steps.map(({ media }) => media.markdown).filter((page) => page !== undefined);
  return [extensionPage, "CHANGELOG.md", ...walkthroughPages];
}
