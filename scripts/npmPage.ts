/** Makes the page of the npm package from the README, whose own installation starts from a clone. */
import { adaptLinks } from "./markdownLinks.ts";
import { listManualPages, packageInfo } from "./releaseFiles.ts";
import type { Repository } from "./repository.ts";

const installSection = `## Install

\`\`\`sh
npm install --global ${packageInfo.name}
\`\`\`

It needs Node.js 26 or newer. kubectl finds it as the plugin \`kubectl ownership\`, and it also runs alone as \
\`kubectl-ownership\`. The manual is in the package's \`docs\` folder.

`;

/** The README's installation, demo and tests are of no use to a reader who has only the package. */
function needsClone(section: string): boolean {
  return section.startsWith("## Install") || /\bnpm ci\b/.test(section);
}

export function composeNpmPage(readme: string, repository: Repository | undefined): string {
  const [introduction = "", ...sections] = readme.split(/^(?=## )/m);
  const keptSections = sections.filter((section) => !needsClone(section));
  const page = [introduction, installSection, ...keptSections].join("");
  // The registry's site does not follow a relative link into the package.
  const namedFiles = new Set([...listManualPages(), "CHANGELOG.md"]);
  return adaptLinks(page, { page: "README.md", linkableFiles: new Set(), namedFiles, repository });
}
