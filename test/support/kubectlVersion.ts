import { folderWith } from "./folder.ts";

/** Names a kubectl that only tells its version, so that a kuberc counts whichever one is installed. */
export function nameKubectl(minor = 37): { readonly KUBECTL_OWNERSHIP_KUBECTL: string } {
  const script = `#!/bin/sh\necho '{"clientVersion": {"gitVersion": "v1.${minor}.3"}}'\n`;
  return { KUBECTL_OWNERSHIP_KUBECTL: folderWith().write("kubectl", script, 0o755) };
}
