import { createErrorWithCode } from "./fileCalls.ts";

/** Reads a stream to its end. Like `readRegularFile`, fails with EFBIG beyond `maxBytes`. */
export async function readStream(stream: AsyncIterable<Buffer>, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > maxBytes) throw createErrorWithCode("EFBIG");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
