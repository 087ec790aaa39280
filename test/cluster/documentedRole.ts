/** The code blocks of the manual, and the role of docs/ci.md on the test server. */
import { readFileSync } from "node:fs";
import path from "node:path";

/** The first code block of the page that contains `text`. */
export function findDocumentedBlock(text: string, pageName = "ci.md"): string {
  const page = readFileSync(path.resolve(import.meta.dirname, "../../docs", pageName), "utf8");
  const block = [...page.matchAll(/^```\w*\n(.*?)^```/gms)].find(([, content]) => content?.includes(text))?.[1];
  if (block === undefined) throw new Error(`docs/${pageName} has no code block with "${text}"`);
  return block;
}

/** The role with its service account and binding, all named `name`, since the tests share one server. */
export function getDocumentedRole(name: string): string {
  return findDocumentedBlock("kind: ClusterRole").replaceAll("name: field-ownership", `name: ${name}`);
}
