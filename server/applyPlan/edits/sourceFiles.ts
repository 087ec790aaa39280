import type { OpenFile } from "../openFiles/openFile.ts";
import type { QueryContext } from "../queries/context.ts";

/** Returns the open file with this path and text, or else creates a detached file that is not part of the session. */
export function findSourceFile({ sources: { openFiles } }: QueryContext, path: string, text: string): OpenFile {
  return (
    openFiles.listAll().find((file) => file.path === path && file.text === text) ?? openFiles.createDetached(path, text)
  );
}
