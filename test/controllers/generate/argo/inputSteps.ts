/** Commits that delete a claim through a file that no manifest names. Each is played only where it is named. */

import { type Json, merge } from "../../manifest.ts";
import { createApplicationSpec, createArgoObject, toRepositoryUrl } from "../../tools/argoRepository.ts";
import { type Draft, defineChange, defineSetup, type Step } from "../draft.ts";
import { createClaim } from "../objects.ts";
import { printYaml } from "../print.ts";

function createSpec({ id, namespace }: Draft, source: Json): Json {
  const spec = createApplicationSpec(id, namespace);
  merge(spec, { source, syncPolicy: { syncOptions: ["CreateNamespace=true"] } });
  return spec;
}

export const inputSteps: readonly Step[] = [
  defineSetup("tenants", 0, (draft) => {
    const { id, argo } = draft;
    const parameters = [{ name: "tenant", value: "{{ .path.basename }}" }];
    const helm = { parameters, ignoreMissingValueFiles: true, valueFiles: ["/envs/.{{ .path.basename }}.yaml"] };
    argo.declarations.push(
      createArgoObject("ApplicationSet", `${id}-tenants`, {
        goTemplate: true,
        generators: [{ git: { repoURL: toRepositoryUrl(id), revision: "main", directories: [{ path: "tenants/*" }] } }],
        template: {
          metadata: { name: `${id}-{{ .path.basename }}` },
          spec: createSpec(draft, { path: "tenant", helm }),
        },
      }),
    );
    Object.assign(argo.files, {
      "tenant/Chart.yaml": printYaml({ apiVersion: "v2", name: "tenant", version: "1.0.0" }),
      "tenant/values.yaml": printYaml({ claim: "data" }),
      "tenant/templates/claim.yaml": printYaml(createClaim("NAME", "1Gi")).replace(
        "NAME",
        "{{ .Values.tenant }}-{{ .Values.claim }}",
      ),
      "tenants/ash/README.md": "Has values of its own.\n",
      "tenants/birch/README.md": "Uses the default values.\n",
      "envs/.ash.yaml": printYaml({ claim: "orders" }),
    });
  }),
  defineSetup("jsonnet", 0, (draft) => {
    const { id, argo } = draft;
    argo.declarations.push(createArgoObject("Application", `${id}-archive`, createSpec(draft, { path: "archive" })));
    argo.files["archive/main.jsonnet"] = JSON.stringify(createClaim("NAME", "1Gi")).replace(
      '"NAME"',
      "importstr '../names/claim.txt'",
    );
    argo.files["names/claim.txt"] = "archive";
  }),
  defineChange("remove-readme-folder", { weight: 0, needs: ["tenants"] }, ({ argo }) => {
    delete argo.files["tenants/birch/README.md"];
  }),
  defineChange("edit-hidden-values", { weight: 0, needs: ["tenants"] }, ({ argo }) => {
    argo.files["envs/.ash.yaml"] = printYaml({ claim: "sales" });
  }),
  defineChange("edit-jsonnet-import", { weight: 0, needs: ["jsonnet"] }, ({ argo }) => {
    argo.files["names/claim.txt"] = "attic";
  }),
];
