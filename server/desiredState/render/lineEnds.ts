/**
 * Gives a tool the line ends that a deployer gets from Git. They matter wherever bytes are hashed or embedded, and not
 * to parsed YAML. Invariant: only what the tool reads is converted. Texts stay as the editor has them, since source
 * ranges are offsets into those.
 */
import type { GitSource } from "../../io/files/public.ts";

/**
 * Whether the file has CRLF line ends here, while the deployer gets it with LF. With the Git attribute `eol=crlf`, a
 * deployer that clones gets CRLF too, but one that reads an archive gets the committed LF.
 */
export async function hasLocalCrlf(file: string, content: Buffer, gitSource: GitSource | undefined): Promise<boolean> {
  if (gitSource?.findCrlfHandling === undefined || !content.includes("\r\n") || content.includes(0)) return false;
  const handling = await gitSource.findCrlfHandling(file);
  return handling === "converted" || (handling === "attribute" && gitSource.form === "archive");
}

export function withLfLineEnds(content: Buffer | string): Buffer {
  return Buffer.from(Buffer.from(content).toString("latin1").replaceAll("\r\n", "\n"), "latin1");
}
