/**
 * The files of the post-renderer that `resolve` writes. Invariant: a released text never changes, because repositories
 * hold copies that are recognized by their content.
 */

/**
 * The value of `--post-renderer`: a program for Helm 3, and a plugin that runs the same program for Helm 4. Both thus
 * take the same flags, the script needs no executable bit, and an installed plugin is tied to no release's patches.
 */
export const postRendererProgram = "sh";

/** Helm 3 installs the objects in the order in which it gets them back, so kustomize must not sort them. */
export const postRendererScript = `#!/bin/sh
# A Helm post-renderer that applies patches.yaml to the chart's output. It needs kubectl 1.27 or newer.
# Use it with: --post-renderer=sh --post-renderer-args=PATH/post-render.sh
# kubectl ownership recognizes this file by its content, and does not check the release once it is edited.
set -eu
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
cat >"$build/chart.yaml"
cat -- "$(dirname -- "$0")/patches.yaml" >"$build/kustomization.yaml"
printf '\\nresources: [chart.yaml]\\nsortOptions: {order: fifo}\\n' >>"$build/kustomization.yaml"
kubectl kustomize "$build"
`;

export const postRendererPlugin = `# Helm 4 runs only plugins as post-renderers. This one runs the script that --post-renderer-args names.
apiVersion: v1
type: postrenderer/v1
name: sh
version: 1.0.0
runtime: subprocess
runtimeConfig:
  platformCommand:
    - command: sh
`;

/** `sh` cannot run a script that Git has checked out with CRLF line ends. */
export const postRendererAttributes = "* text eol=lf\n";

export const emptyPostRendererPatches = `# Kustomize patches that post-render.sh applies to the chart's output.
patches:
`;

export function listPostRendererFlags(script: string): readonly string[] {
  return [`--post-renderer=${postRendererProgram}`, `--post-renderer-args=${script}`];
}
