/** Encodes text without Node's `Buffer`. */

// Every runtime has these two globals, but `shared` is compiled without the types of Node and the DOM.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare function btoa(binaryText: string): string;

const utf8Encoder = new TextEncoder();

/** Bytes are converted in chunks, because a function call can take only a limited number of arguments. */
const bytesPerCall = 8192;

export function encodeUtf8(text: string): Uint8Array {
  return utf8Encoder.encode(text);
}

/** The base64 form of a text's UTF-8 bytes. */
export function encodeBase64(text: string): string {
  const bytes = encodeUtf8(text);
  let binaryText = "";
  for (let start = 0; start < bytes.length; start += bytesPerCall)
    binaryText += String.fromCharCode(...bytes.subarray(start, start + bytesPerCall));
  return btoa(binaryText);
}
