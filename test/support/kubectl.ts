/** A stub for `kubectl kustomize`: it prints the resources of its copy, with a sed script in place of the patches. */
import path from "node:path";
import { folderWith } from "./folder.ts";

export function pathWithKubectl(sedScript = ""): string {
  const script = `#!/bin/sh\nfor file in */object*.yaml; do echo ---; PATH=/usr/bin:/bin sed '${sedScript}' "$file"; echo; done\n`;
  return path.dirname(folderWith().write("kubectl", script, 0o755));
}
