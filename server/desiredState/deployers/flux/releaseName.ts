/** The name of the Helm release that a HelmRelease installs. */

import { createHash } from "node:crypto";

const maxReleaseNameLength = 53;

/**
 * Names a HelmRelease's release. A name of more than 53 characters is truncated and gets a hash.
 * Counterpart in Go: `GetReleaseName` and `ShortenName` of helm-controller.
 */
export function composeReleaseName(
  objectName: string,
  releaseName: string | undefined,
  targetNamespace: string | undefined,
): string {
  const name = releaseName || (targetNamespace === undefined ? objectName : `${targetNamespace}-${objectName}`);
  const hash = createHash("sha256").update(name).digest("hex").slice(0, 12);
  return name.length <= maxReleaseNameLength
    ? name
    : `${name.slice(0, maxReleaseNameLength - hash.length - 1)}-${hash}`;
}
