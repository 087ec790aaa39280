/** The view of the disk that the session of one unit gets. The service has read the disk once for all units, so nothing is read again. */
import { printJson } from "../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { CustomKind } from "../../shared/schema/fromCrd.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import { type Crd, createCustomKinds, findKindInCrds, parseCrds } from "../files/customKinds.ts";
import type { Files } from "../files/files.ts";
import type { NamedText } from "../model/plan.ts";

/** `inputs`: the files that are checked together. A Namespace in any of them counts as created. */
export function createUnitFiles(files: Files, inputs: readonly NamedText[]): (rendered: RenderedUnit | undefined) => Files {
  const namedNamespaces = memoize((all: readonly NamedText[]) => namespacesIn(all.flatMap(({ text }) => readNamespaces(text))));
  const searchWorkspace = memoize((all: Files) => all.refreshCustomKinds());
  // Flux and Argo CD apply CRDs and Namespaces by other units of the repository, whether those were named or not.
  const repository = createCustomKinds(() => undefined);
  const searchRepository = memoize((all: Files) =>
    repository.refresh(all.getScope().repositoryRoots, all.getScope().repositoryRoots, undefined),
  );

  return (rendered) => {
    const isDeployed = rendered?.unit.deployer !== undefined;
    const namespaces = namespacesIn(rendered?.rendering.objects.map(({ value }) => value) ?? []);
    const kinds = new Map<string, CustomKind | undefined>();
    return {
      ...files,
      configure: () => undefined,
      refresh: async () => false,
      refreshGitOps: async () => false,
      refreshCustomKinds: async () => (await Promise.all([searchWorkspace(files), isDeployed && searchRepository(files)])).includes(true),
      findCustomKind: async (apiVersion, kind) =>
        (await files.findCustomKind(apiVersion, kind)) ?? (isDeployed ? repository.find(apiVersion, kind) : undefined),
      hasNamespace: (name) =>
        namespaces.has(name) ||
        files.hasNamespace(name) ||
        namedNamespaces(inputs).has(name) ||
        (isDeployed && repository.hasNamespace(name)),
      findGivenKind(apiVersion, kind) {
        const id = `${apiVersion} ${kind}`;
        if (!kinds.has(id))
          kinds.set(id, files.findGivenKind(apiVersion, kind) ?? (rendered && findKindInCrds(listCrds(rendered), apiVersion, kind)));
        return kinds.get(id);
      },
    };
  };
}

/** The CRDs that a unit renders, and those in a chart's crds folder. */
const listCrds = memoize(({ rendering }: RenderedUnit): readonly Crd[] => {
  const rendered = rendering.objects.filter(({ value }) => stringAt(value, "kind") === "CustomResourceDefinition");
  const texts = [...rendered.map(({ value }) => printJson(value)), ...(rendering.crds ?? [])];
  return texts.flatMap((text) => parseCrds(text, undefined).definitions);
});

function readNamespaces(text: string): readonly Value[] {
  const candidates = splitDocuments(text).filter((document) => /\bNamespace\b/.test(document.text));
  return candidates.flatMap((document) => readDocumentsAsKubectl(document.text).documents);
}

function namespacesIn(objects: readonly Value[]): ReadonlySet<string | undefined> {
  return new Set(objects.filter((value) => stringAt(value, "kind") === "Namespace").map((value) => stringAt(value, "metadata", "name")));
}
