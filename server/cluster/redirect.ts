import type { IncomingMessage } from "node:http";
import type { ApiRequest } from "./model.ts";

/** Where to repeat a redirected request. Credentials never leave the server's origin, and a dry run never becomes another request. */
export function findRedirect(
  { statusCode = 0, headers }: IncomingMessage,
  from: URL,
  { method = "GET", path }: ApiRequest,
): URL | undefined {
  const codes = method === "GET" ? [301, 302, 303, 307, 308] : [307, 308];
  if (!codes.includes(statusCode) || headers.location === undefined || !URL.canParse(headers.location, from.href)) return undefined;
  const to = new URL(headers.location, from);
  if (to.origin !== from.origin || to.username !== "" || to.password !== "") return undefined;
  const isSameRequest = to.search === from.search && to.pathname.endsWith(new URL(path, from).pathname);
  return method === "GET" || isSameRequest ? to : undefined;
}
