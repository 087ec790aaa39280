/** Errors that say why a remote source is unavailable and what the user can do about it. */

import { stripVTControlCharacters } from "node:util";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";

export class FetchError extends Error {
  readonly nextStep: NextStep;

  constructor(reason: string, nextStep: NextStep) {
    super(reason);
    this.nextStep = nextStep;
  }
}

/** Thrown when the server answers that it has no such ref or version, or none that can be pulled as asked. */
export class VersionGoneError extends FetchError {}

/** Thrown when a fetch needs a host that the user has not allowed. */
export class HostNotAllowedError extends Error {
  readonly host: string;

  constructor(host: string) {
    super(`fetching from ${host} is not allowed`);
    this.host = host;
  }
}

export const networkAdvice = "Check the address, your network and your proxy, or configure a mirror";
export const vendorSourceAdvice = "If you trust this source, copy what you need into the repository";

const loginFailurePattern =
  /\b40[13] |: 40[13]\b|unauthorized|denied|authenticat|authoriz|credential|could not read (?:username|password)|host key/i;
const missingVersionPattern =
  /not found|\b404\b|no chart (?:version|name)|could not locate|couldn't find remote ref|not our ref|constraint|unable to locate/i;

/** Classifies the error output of helm or git. */
export function parseFetchToolError(stderr: string, loginAdvice: string): FetchError {
  const lines = stripVTControlCharacters(stderr).trim().split("\n");
  const errorLine =
    lines.find((candidate) => /^(?:error|fatal|ssh):|Permission denied|^Host key|^\t\S/i.test(candidate)) ??
    lines.at(-1) ??
    "";
  const message = errorLine
    .replace(/^(?:error|fatal): /i, "")
    // Addresses may carry a password or a signed query.
    .replace(/\/\/[^\s/@]{1,500}@/g, "//")
    .replace(/\?[^\s"']+/g, "")
    .trim()
    .slice(0, 400);
  if (loginFailurePattern.test(message)) return new FetchError(`the login was refused (${message})`, loginAdvice);
  if (/couldn't find remote ref|no chart version/i.test(message))
    return new VersionGoneError(message, "Correct the name or the version");
  return new FetchError(
    message || "no error message",
    missingVersionPattern.test(message) ? "Correct the name or the version" : networkAdvice,
  );
}
