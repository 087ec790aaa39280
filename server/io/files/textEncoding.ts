/** Text files are UTF-8, or UTF-16 with a byte order mark as Windows PowerShell writes them. kubectl reads both. */
import { TextDecoder } from "node:util";
import { gitCryptHeader } from "../../../shared/manifest/gitCrypt.ts";

type Encoding = "utf-8" | "utf-16le" | "utf-16be";

/** Creating a decoder costs more than decoding a manifest. */
const decoders = {
  "utf-8": new TextDecoder("utf-8"),
  "utf-16le": new TextDecoder("utf-16le"),
  "utf-16be": new TextDecoder("utf-16be"),
} as const;

/**
 * The text without its byte order mark. Invalid bytes become U+FFFD, as in kubectl. Of a file that git-crypt has
 * locked, only the header is returned.
 */
export function decodeText(bytes: Uint8Array): string {
  if (bytes[0] === 0 && Buffer.from(bytes.subarray(0, gitCryptHeader.length)).toString("latin1") === gitCryptHeader)
    return gitCryptHeader;
  return decoders[detectEncoding(bytes)].decode(bytes);
}

/** Whether decoding has replaced bytes of a file, such as a Windows-1252 umlaut, so that `text` cannot restore it. */
export function hasInvalidBytes(bytes: Uint8Array, text: string): boolean {
  return text.includes("\ufffd") && !encodeLikeOriginal(bytes, text).equals(bytes);
}

/** Encodes an edited text with the encoding and byte order mark of the original file. */
export function encodeLikeOriginal(original: Uint8Array, text: string): Buffer {
  const encoding = detectEncoding(original);
  const textWithBom = `\ufeff${text}`;
  if (encoding === "utf-8")
    return Buffer.from(original[0] === 0xef && original[1] === 0xbb && original[2] === 0xbf ? textWithBom : text);
  const littleEndian = Buffer.from(textWithBom, "utf16le");
  return encoding === "utf-16le" ? littleEndian : littleEndian.swap16();
}

function detectEncoding(bytes: Uint8Array): Encoding {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  return bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : "utf-8";
}
