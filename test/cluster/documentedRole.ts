/** The code blocks of docs/ci.md, and its role on the test server. */
import { readFileSync } from "node:fs";
import path from "node:path";

const page = readFileSync(path.resolve(import.meta.dirname, "../../docs/ci.md"), "utf8");

/** The first code block of the page that contains `text`. */
export function findDocumentedBlock(text: string): string {
  const block = [...page.matchAll(/^```\w*\n(.*?)^```/gms)].find(([, content]) => content?.includes(text))?.[1];
  if (block === undefined) throw new Error(`docs/ci.md has no code block with "${text}"`);
  return block;
}

/** The role with its service account and binding, all named `name`, since the tests share one server. */
export function getDocumentedRole(name: string): string {
  return findDocumentedBlock("kind: ClusterRole").replaceAll("name: field-ownership", `name: ${name}`);
}
