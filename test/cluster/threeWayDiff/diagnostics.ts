/** Asks the language server, which joins a file's own findings with those of the plan of its Git changes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { deserializePath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { startWire } from "../../support/wire.ts";
import type { FindingSummary } from "./findings.ts";

export async function collectDiagnostics(
  root: string,
  file: string,
  settings: object,
): Promise<readonly Pick<FindingSummary, "paths">[]> {
  const editor = await startWire({ folderUri: pathToFileURL(root).href, settings });
  try {
    const uri = pathToFileURL(join(root, file)).href;
    await editor.open(uri, readFileSync(join(root, file), "utf8"));
    const { diagnostics } = await editor.until(
      async () => ({ status: editor.statuses.get(uri), diagnostics: await editor.diagnostics(uri) }),
      ({ status }) => status !== undefined && status.icon !== "checking" && !status.text.includes("reading"),
    );
    return diagnostics.map(({ data }) => ({ paths: [printPath(deserializePath(data.path) ?? [])] }));
  } finally {
    await editor.stop();
  }
}
