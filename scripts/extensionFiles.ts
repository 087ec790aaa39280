/**
 * Copies the files of the .vsix into a folder, and adapts the links of their Markdown. A link that would be dead in the
 * package leads to the repository instead. Without a repository it becomes plain text, and such a picture is left out.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { listFiles, PackageManager } from "@vscode/vsce";

export interface Repository {
  readonly url: string;
  /** A file's path follows these two addresses. */
  readonly pagesUrl: string;
  readonly picturesUrl: string;
}

interface Manifest {
  readonly contributes: {
    readonly walkthroughs: readonly { readonly steps: readonly { readonly media: { readonly markdown?: string } }[] }[];
  };
}

const root = path.resolve(import.meta.dirname, "..");
const extensionPage = "docs/extension.md";
/** Matches code, which is kept as it is, or else a link or a picture. */
const codeOrLinkPattern = /^```.*?^```|`[^`\n]*`|(!?)\[((?:[^[\]\n]|\[[^[\]\n]*\])*)\]\(([^()\s]+)\)/gms;

export function parseRepository(address: string, revision: string): Repository {
  const url = address.replace(/\/$/, "").replace(/\.git$/, "");
  const host = /^https:\/\/(github|gitlab)\.com\/[\w.-]+\/[\w./-]+$/.exec(url)?.[1];
  if (host === undefined)
    throw new Error("the repository must be https://github.com/OWNER/NAME or https://gitlab.com/GROUP/NAME");
  const base = host === "gitlab" ? `${url}/-` : url;
  return { url, pagesUrl: `${base}/blob/${revision}`, picturesUrl: `${base}/raw/${revision}` };
}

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
    mkdirSync(path.dirname(copy), { recursive: true });
    if (file.endsWith(".md"))
      writeFileSync(copy, adaptLinks(file, webViewPages.includes(file) ? new Set() : linkableFiles, repository));
    else cpSync(path.join(root, file), copy);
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

function adaptLinks(page: string, linkableFiles: ReadonlySet<string>, repository: Repository | undefined): string {
  function adaptLink(match: string, pictureMark: string, text: string, target: string | undefined): string {
    if (target === undefined || /^(?:#|\w+:)/.test(target)) return match;
    const targetFromRoot = path.posix.join(path.posix.dirname(page), target);
    const [file = ""] = targetFromRoot.split("#");
    if (linkableFiles.has(file)) return match;
    const isPicture = pictureMark !== "";
    if (repository === undefined) return isPicture ? "" : text;
    return `${pictureMark}[${text}](${isPicture ? repository.picturesUrl : repository.pagesUrl}/${targetFromRoot})`;
  }
  return readFileSync(path.join(root, page), "utf8").replace(codeOrLinkPattern, adaptLink);
}
