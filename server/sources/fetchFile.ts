/** Downloads one file over HTTPS. Every redirect is subject to the mirrors and the allowed hosts again. */
import type { IncomingMessage } from "node:http";
import { getErrorCode } from "../files/regularFile.ts";
import { writeFiles } from "../files/temporaryFolder.ts";
import { type Address, parseAddress } from "./address.ts";
import { ConsentError, FetchError, networkAdvice, vendorAdvice } from "./fetchError.ts";
import { describeTooLarge, type FetchContext, type Fetched, readOnlyMode, sha256, sumDiskUsage, toFileName } from "./fetcher.ts";
import { authorize } from "./policy.ts";

const maxRedirects = 5;

export async function fetchFile({ url }: Address, context: FetchContext): Promise<Fetched> {
  const timeout = AbortSignal.timeout(context.limits.maxMs);
  const content = await download(url, { ...context, signal: AbortSignal.any([context.signal, timeout]) }).catch((error: unknown) => {
    if (error instanceof FetchError || error instanceof ConsentError) throw error;
    throw new FetchError(`the download from ${url.host} failed (${timeout.aborted ? "timeout" : getErrorCode(error)})`, networkAdvice);
  });
  const name = toFileName(url);
  await writeFiles(new Map([[name, content]]), context.destination, readOnlyMode);
  const digest = sha256(content);
  return { name, digest, resolved: `sha256:${digest.slice(0, 12)}`, bytes: sumDiskUsage([content.length]) };
}

async function download(url: URL, context: FetchContext, redirects = 0): Promise<Buffer> {
  // Loading TLS is slow, and few runs download a file.
  const { getAnonymously } = await import("../cluster/anonymousGet.ts");
  const response = await getAnonymously(url, context.env, context.signal);
  const { statusCode = 0, headers } = response;
  if (statusCode === 200) return readContent(response, context.limits.fileBytes);
  response.destroy();
  if (statusCode < 300 || statusCode >= 400 || headers.location === undefined || redirects >= maxRedirects)
    throw new FetchError(
      `${url.host} answered HTTP ${statusCode}`,
      statusCode === 401 || statusCode === 403 ? vendorAdvice : networkAdvice,
    );
  const next = new URL(headers.location, url);
  const target = next.origin === url.origin ? next : authorize(context.policy, parseAddress({ kind: "file", url: next.href })).url;
  return download(target, context, redirects + 1);
}

async function readContent(response: IncomingMessage, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) throw describeTooLarge(maxBytes);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
