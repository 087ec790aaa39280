/** The generation of Applications by ApplicationSets. */

import { stringAt } from "../../../../../shared/fieldpath/value.ts";
import { isSameRepository } from "../../../../io/files/public.ts";
import type { UnitGeneration } from "../../unitGeneration.ts";
import { hasInClusterDestination, isApplicationSet } from "../cascade.ts";
import { isRegistrySource, listSources } from "../sources/source.ts";
import { findNoLongerGeneratedApps, getSetPrunePolicy } from "./ungenerated.ts";

export const applicationGeneration: UnitGeneration = {
  tool: "argo",
  resource: {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    plural: "applications",
    usualNamespace: "argocd",
  },
  previewCommand: "argocd appset generate",
  isGenerator: isApplicationSet,
  deploysFromRepository(application, { remoteUrls }) {
    const urls = listSources(application)
      .filter((source) => !isRegistrySource(source))
      .map((source) => stringAt(source, "repoURL") ?? "");
    return (
      hasInClusterDestination(application) &&
      urls.some((url) => remoteUrls.some((remoteUrl) => isSameRepository(remoteUrl, url)))
    );
  },
  getPrunePolicy: getSetPrunePolicy,
  findUngenerated: findNoLongerGeneratedApps,
};
