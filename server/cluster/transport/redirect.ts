import type { IncomingMessage } from "node:http";
import type { ApiRequest } from "../model.ts";

/**
 * Returns the URL of a redirect that is safe to follow. It must have the same origin, to protect the credentials, and must not turn a dry
 * run into a different request.
 */
export function findSafeRedirectUrl(
  { statusCode = 0, headers }: IncomingMessage,
  requestUrl: URL,
  { method = "GET", path }: ApiRequest,
): URL | undefined {
  const redirectCodes = method === "GET" ? [301, 302, 303, 307, 308] : [307, 308];
  if (!redirectCodes.includes(statusCode) || headers.location === undefined || !URL.canParse(headers.location, requestUrl.href))
    return undefined;
  const redirectUrl = new URL(headers.location, requestUrl);
  if (redirectUrl.origin !== requestUrl.origin || redirectUrl.username !== "" || redirectUrl.password !== "") return undefined;
  const isSameRequest = redirectUrl.search === requestUrl.search && redirectUrl.pathname.endsWith(new URL(path, requestUrl).pathname);
  return method === "GET" || isSameRequest ? redirectUrl : undefined;
}
