/** Encodes text without Node's `Buffer`. */

// Every runtime has these globals, but `shared` is compiled without the types of Node and the DOM.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };
declare function btoa(binaryText: string): string;

const utf8Encoder = new TextEncoder();
const utf8Decoder = new TextDecoder();

/** Bytes are converted in chunks, because a function call can take only a limited number of arguments. */
const bytesPerCall = 8192;

export function encodeUtf8(text: string): Uint8Array {
  return utf8Encoder.encode(text);
}

export function decodeUtf8(bytes: readonly number[]): string {
  return utf8Decoder.decode(Uint8Array.from(bytes));
}

/** The base64 form of a text's UTF-8 bytes. */
export function encodeBase64(text: string): string {
  const bytes = encodeUtf8(text);
  let binaryText = "";
  for (let start = 0; start < bytes.length; start += bytesPerCall)
    binaryText += String.fromCharCode(...bytes.subarray(start, start + bytesPerCall));
  return btoa(binaryText);
}
