/**
 * Downloads one file over HTTPS. A redirect to another origin is checked against the mirrors and allowed hosts again.
 */

import { getErrorCode } from "../files/readErrors.ts";
import { readStream } from "../files/readStream.ts";
import { writeFiles } from "../files/temporaryFolder.ts";
import { parseSourceAddress, type SourceAddress } from "./address.ts";
import { FetchError, HostNotAllowedError, networkAdvice, vendorSourceAdvice } from "./fetchError.ts";
import {
  createTooLargeError,
  type FetchContext,
  type FetchResult,
  readOnlyFileMode,
  sha256,
  sumDiskUsage,
  toSafeFileName,
} from "./fetcher.ts";
import { authorizeAddress } from "./policy.ts";

const maxRedirects = 5;

export async function fetchFile({ url }: SourceAddress, context: FetchContext): Promise<FetchResult> {
  const timeoutSignal = AbortSignal.timeout(context.limits.maxMs);
  const content = await download(url, { ...context, signal: AbortSignal.any([context.signal, timeoutSignal]) }).catch(
    (error: unknown) => {
      if (error instanceof FetchError || error instanceof HostNotAllowedError) throw error;
      if (getErrorCode(error) === "EFBIG") throw createTooLargeError(context.limits.maxFileBytes);
      throw new FetchError(
        `the download from ${url.host} failed (${timeoutSignal.aborted ? "timeout" : getErrorCode(error)})`,
        networkAdvice,
      );
    },
  );
  const name = toSafeFileName(url);
  await writeFiles(new Map([[name, content]]), context.destination, readOnlyFileMode);
  const digest = sha256(content);
  return { name, digest, resolved: `sha256:${digest.slice(0, 12)}`, bytes: sumDiskUsage([content.length]) };
}

async function download(url: URL, context: FetchContext, redirectCount = 0): Promise<Buffer> {
  // Imported lazily, because loading TLS is slow and few runs download a file.
  const { getAnonymously } = await import("../cluster/transport/anonymousGet.ts");
  const response = await getAnonymously(url, context.env, context.signal);
  const { statusCode = 0, headers } = response;
  if (statusCode === 200) return readStream(response, context.limits.maxFileBytes);
  response.destroy();
  if (statusCode < 300 || statusCode >= 400 || headers.location === undefined || redirectCount >= maxRedirects)
    throw new FetchError(
      `${url.host} answered HTTP ${statusCode}`,
      statusCode === 401 || statusCode === 403 ? vendorSourceAdvice : networkAdvice,
    );
  const redirectUrl = new URL(headers.location, url);
  if (redirectUrl.host !== url.host) context.onRedirect?.(redirectUrl.host);
  const authorizedUrl =
    redirectUrl.origin === url.origin
      ? redirectUrl
      : authorizeAddress(context.policy, parseSourceAddress({ kind: "file", url: redirectUrl.href })).url;
  return download(authorizedUrl, context, redirectCount + 1);
}
