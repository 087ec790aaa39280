import { readFileSync } from "node:fs";
import path from "node:path";
import { marked } from "marked";
import { describe, expect, test } from "vitest";
import { composeNpmPage } from "../../scripts/npmPage.ts";
import { parseRepository } from "../../scripts/repository.ts";

const readme = readFileSync(path.join(import.meta.dirname, "../../README.md"), "utf8");
const address = "https://github.com/acme/ownership";
const pageWithAddress = composeNpmPage(readme, parseRepository(address, "v1.2.0"));
const pageWithoutAddress = composeNpmPage(readme, undefined);

function listTargets(page: string): readonly string[] {
  return marked.parse(page, { async: false }).match(/(?<= (?:href|src)=")[^"]+/g) ?? [];
}

describe.each([
  { variant: "with", page: pageWithAddress },
  { variant: "without", page: pageWithoutAddress },
])("$variant an address, the npm page", ({ page }) => {
  const headings = page.match(/(?<=^## ).*/gm) ?? [];

  test("installs from npm, and needs no clone", () => {
    expect(page).toContain("npm install --global kubernetes-field-ownership\n");
    expect(page).not.toMatch(/no release|npm ci|npm run/i);
  });

  test("has guides and limits, and no empty section", () => {
    expect(headings).toEqual(expect.arrayContaining(["Install", "Guides", "Limits"]));
    expect(page.split(/^## .*/m).filter((section) => section.trim() === "")).toEqual([]);
  });

  test("has no dead link", () => {
    const anchors = headings.map((heading) => `#${heading.toLowerCase().replaceAll(" ", "-")}`);
    expect(listTargets(page).filter((target) => !target.startsWith("https:") && !anchors.includes(target))).toEqual([]);
  });
});

test("with an address, the npm page has the picture and the guides of its version", () => {
  expect(listTargets(pageWithAddress)).toEqual(
    expect.arrayContaining([
      `${address}/raw/v1.2.0/docs/pictures/story.png`,
      `${address}/blob/v1.2.0/docs/apply-conflict.md`,
    ]),
  );
});

test("without an address, the npm page names the files of the guides", () => {
  expect(pageWithoutAddress).toContain("Helm and helmfile (`docs/helm.md`)");
  expect(pageWithoutAddress).not.toContain("CONTRIBUTING.md");
});
