/**
 * Lets several catalogs share what Helm and kustomize have printed, as when `resolve` plans the same inputs again. Each
 * catalog still reads the files and the cluster itself, and a result is reused only for the same content.
 */

import { type ChartRenderer, createChartRenderer } from "../render/helm/renderer.ts";
import { createSharedHelmRuns } from "../render/helm/sharedRuns.ts";
import { createSharedKustomizeOutputs } from "../render/kustomize/sharedOutputs.ts";
import type { RenderContext } from "../render/renderer.ts";

export interface RenderCaches extends Pick<RenderContext, "sharedOutputs" | "sharedHelmRuns"> {
  readonly chartRenderer?: ChartRenderer;
}

export function createRenderCaches(): RenderCaches {
  return {
    sharedOutputs: createSharedKustomizeOutputs(),
    sharedHelmRuns: createSharedHelmRuns(),
    chartRenderer: createChartRenderer(),
  };
}
