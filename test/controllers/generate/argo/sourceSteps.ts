/** Applications whose files are not those of the working tree, or whose cluster is not this one. */
import { hashCommit } from "../../gitRepository.ts";
import { merge } from "../../manifest.ts";
import type { Files } from "../../model.ts";
import { createApplicationSpec, createArgoObject, printSources, toRepositoryUrl } from "../../tools/argoRepository.ts";
import { type Draft, defineChange, defineSetup, type Step, takeObject } from "../draft.ts";
import { createConfigMap, createDeployment } from "../objects.ts";
import { printObjects, printYaml } from "../print.ts";
import { editSpec } from "./edits.ts";

/** Prints the sources with an edit that the draft does not keep. */
function printRelease(draft: Draft, edit: (copy: Draft) => void): Files {
  const copy = structuredClone({ ...draft, disturbances: [], rewrites: [] });
  edit(copy);
  return printSources(copy);
}

function declareApplication({ id, namespace, argo }: Draft, name: string, patch: Parameters<typeof merge>[1]): void {
  const spec = createApplicationSpec(id, namespace);
  merge(spec, { syncPolicy: { syncOptions: ["CreateNamespace=true"] } });
  merge(spec, patch);
  argo.declarations.push(createArgoObject("Application", `${id}-${name}`, spec));
}

/** These come after all other setups, since a tag holds what those have made. */
export const sourceSetups: readonly Step[] = [
  defineSetup("pinned-tag", 3, (draft) => {
    merge(draft.argo.tags, {
      "v0.9.0": printRelease(draft, (copy) => {
        takeObject(copy, "PersistentVolumeClaim");
        copy.defaults.level = "debug";
      }),
      "v1.0.0": printSources(draft),
      "v1.1.0": printRelease(draft, ({ objects }) => void objects.push(createConfigMap("released"))),
    });
    editSpec(draft, { source: { targetRevision: "v1.0.0" } });
  }),
  defineSetup("other-cluster", 1, (draft) => {
    const deployment = createDeployment();
    merge(deployment, {
      spec: { selector: { matchLabels: { app: "prod" } }, template: { metadata: { labels: { app: "prod" } } } },
    });
    merge(
      draft.argo.files,
      printObjects("prod", [deployment], (name) => String(draft.defaults[name])),
    );
    declareApplication(draft, "prod", { source: { path: "prod" }, destination: { server: null, name: "prod-eu" } });
  }),
  defineSetup("other-owner", 1, (draft) => {
    const repoURL = toRepositoryUrl(draft.id, "vendor");
    draft.argo.otherRepositories[repoURL] = printObjects("deploy", [createConfigMap("theirs")], String);
    draft.argo.files["deploy/ours.yaml"] = printYaml(createConfigMap("ours"));
    declareApplication(draft, "vendor", { source: { repoURL, path: "deploy" } });
  }),
  defineSetup("submodule", 1, (draft) => {
    const url = toRepositoryUrl(`${draft.id}-common`);
    const files = { "shared.yaml": printYaml(createConfigMap("shared")) };
    draft.argo.otherRepositories[url] = files;
    draft.argo.submodules["platform/common"] = hashCommit(files);
    draft.argo.files[".gitmodules"] = `[submodule "common"]\n\tpath = platform/common\n\turl = ${url}\n`;
    draft.argo.files["platform/own.yaml"] = printYaml(createConfigMap("own"));
    declareApplication(draft, "platform", { source: { path: "platform", directory: { recurse: true } } });
  }),
];

function pin(name: string, weight: number, choose: (tags: Draft["argo"]["tags"]) => string): Step {
  return defineChange(name, { weight, needs: ["pinned-tag"], isAlone: true }, (draft) =>
    editSpec(draft, { source: { targetRevision: choose(draft.argo.tags) } }),
  );
}

export const sourceChanges: readonly Step[] = [
  pin("pin-next-tag", 2, () => "v1.1.0"),
  pin("pin-earlier-tag", 2, () => "v0.9.0"),
  pin("pin-commit", 1, (tags) => hashCommit(tags["v0.9.0"] ?? {})),
  pin("unpin", 1, () => "main"),
];
