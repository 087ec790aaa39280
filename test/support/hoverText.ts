import type { Position } from "vscode-languageserver";
import type { LspClient } from "./lspClient.ts";

/** A hover's Markdown without its escapes. Empty if there is no hover. */
export async function readHoverText(
  editor: Pick<LspClient, "hover">,
  uri: string,
  position: Position,
): Promise<string> {
  const contents = (await editor.hover(uri, position))?.contents;
  const markdown = typeof contents === "object" && "value" in contents ? contents.value : "";
  return markdown.replace(/\\(.)/g, "$1").replaceAll("&#64;", "@").replaceAll("&amp;", "&");
}
