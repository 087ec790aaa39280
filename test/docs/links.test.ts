import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";

const root = path.resolve(import.meta.dirname, "../..");
const readProse = (file: string): string => readFileSync(file, "utf8").replace(/^```.*?^```/gms, "");

/** The anchors that GitHub gives to a page's headings. */
function listAnchors(file: string): readonly string[] {
  const headings =
    readProse(file)
      .toLowerCase()
      .match(/(?<=^#+ ).*/gm) ?? [];
  return headings.map((heading) => heading.replace(/[^\w -]/g, "").replaceAll(" ", "-"));
}

function findBrokenLinks(page: string): readonly string[] {
  const file = path.join(root, page);
  const links = readProse(file).match(/(?<=\]\()[^):\s]+(?=\))/g) ?? [];
  return links.filter((link) => {
    const [name, anchor] = link.split("#");
    const target = name ? path.resolve(path.dirname(file), name) : file;
    return !existsSync(target) || (anchor !== undefined && !listAnchors(target).includes(anchor));
  });
}

test("every relative link leads to a file and its heading", () => {
  const pages = globSync(["*.md", "design/*.md", "docs/**/*.md"], { cwd: root });
  expect(pages).toContain("README.md");
  expect(pages.flatMap((page) => findBrokenLinks(page).map((link) => `${page}: ${link}`))).toEqual([]);
});
