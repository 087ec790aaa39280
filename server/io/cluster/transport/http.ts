/**
 * Sends one HTTP request and reads its decompressed body, with size limits on bodies and stream lines. Rejects with raw
 * errors, which the caller turns into messages.
 */
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { StringDecoder } from "node:string_decoder";
import { createGunzip } from "node:zlib";
import type { RequestCredentials } from "../config/credentials.ts";

export interface HttpRequest extends RequestCredentials {
  readonly method: string;
  readonly url: URL;
  readonly body: string | undefined;
}

/** Resolves when the response headers arrive. Retries once if the server had closed the keep-alive connection. */
export async function sendRequest(request: HttpRequest, signal: AbortSignal): Promise<IncomingMessage> {
  try {
    return await sendOnce(request, signal);
  } catch (error) {
    if (error instanceof StaleConnectionError) return sendOnce(request, signal);
    throw error;
  }
}

/** Thrown when a reused keep-alive connection fails before any response. */
class StaleConnectionError extends Error {}

/** Thrown when a response exceeds its size limit. */
export class ResponseTooLargeError extends Error {}

function sendOnce({ url, body, ...options }: HttpRequest, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const httpModule = url.protocol === "http:" ? http : https;
    const request = httpModule.request(url, { ...options, signal }, resolve);
    request.on("error", (error) => {
      const isStaleConnection =
        request.reusedSocket &&
        !signal.aborted &&
        ["ECONNRESET", "EPIPE"].includes((error as NodeJS.ErrnoException).code ?? "");
      reject(isStaleConnection ? new StaleConnectionError("the connection was closed", { cause: error }) : error);
    });
    // With a text as the body, Node would encode the headers in UTF-8 once more.
    request.end(body && Buffer.from(body));
  });
}

/** Reads the whole response body as text. Rejects if it exceeds `maxBytes`. */
export async function readBody(response: IncomingMessage, maxBytes: number): Promise<string> {
  const decoder = new StringDecoder("utf8");
  let text = "";
  let receivedBytes = 0;
  await readChunks(response, (chunk) => {
    receivedBytes += chunk.length;
    if (receivedBytes > maxBytes)
      throw new ResponseTooLargeError(`the answer is larger than ${Math.round(maxBytes / 1024 / 1024)} MB`);
    text += decoder.write(chunk);
  });
  return text + decoder.end();
}

/** Streams the body line by line, dropping an incomplete last line. */
export async function readLines(
  response: IncomingMessage,
  maxBytes: number,
  onLine: (line: string) => void,
): Promise<void> {
  const decoder = new StringDecoder("utf8");
  let lineFragments: string[] = [];
  let lineLength = 0;
  await readChunks(response, (chunk) => {
    const [firstFragment = "", ...laterFragments] = decoder.write(chunk).split("\n");
    lineFragments.push(firstFragment);
    lineLength += firstFragment.length;
    for (const fragment of laterFragments) {
      const line = lineFragments.join("");
      if (line.trim() !== "") onLine(line);
      lineFragments = [fragment];
      lineLength = fragment.length;
    }
    if (lineLength > maxBytes)
      throw new ResponseTooLargeError(`a line of the answer is longer than ${Math.round(maxBytes / 1024 / 1024)} MB`);
  });
}

function readChunks(response: IncomingMessage, onChunk: (chunk: Buffer) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const body = response.headers["content-encoding"] === "gzip" ? response.pipe(createGunzip()) : response;
    const rejectAndDestroy = (error: Error): void => {
      reject(error);
      response.destroy();
      // Stop decompressing: data already received could still expand a thousandfold.
      body.destroy();
    };
    response.on("aborted", () => rejectAndDestroy(new Error("the answer broke off")));
    response.on("error", rejectAndDestroy);
    if (body !== response) body.on("error", rejectAndDestroy);
    body.on("data", (chunk: Buffer) => {
      try {
        onChunk(chunk);
      } catch (error) {
        rejectAndDestroy(error as Error);
      }
    });
    body.on("end", resolve);
  });
}
