/** Applies a part of a repository as its deployer does: by the real kubectl, Helm 3, Helm 4 and Flux's libraries. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { ClusterObject } from "../connect.ts";
import type { Programs } from "./programs.ts";
import { manifestsIn } from "./repository.ts";

/** One step of a deployment; paths are relative to the repository. */
export type Step =
  | { readonly kubectl: readonly string[] }
  /** The name of the Flux Kustomization for this path. */
  | { readonly flux: string; readonly path: string }
  | { readonly argocd: string; readonly path: string; readonly serverSide?: true }
  | HelmStep;

interface HelmStep {
  readonly helm: 3 | 4;
  readonly release: string;
  readonly namespace: string;
  readonly values: string;
  /** A folder with the output of `helm template`, one file for each template. */
  readonly renderedTo: string;
}

/** Deploys, and returns the applied objects as the deployer sent them, without its tracking labels and annotations. */
export function deploy(step: Step, folder: string, programs: Programs): Promise<readonly ClusterObject[]> {
  if ("kubectl" in step) return byKubectl(step.kubectl, folder, programs);
  if ("flux" in step) return byFlux(step.flux, step.path, folder, programs);
  if ("argocd" in step)
    return applyAsArgo(programs, textsBelow(join(folder, step.path)), {
      name: step.argocd,
      serverSide: step.serverSide === true,
    });
  return byHelm(step, folder, programs);
}

async function byKubectl(
  args: readonly string[],
  folder: string,
  programs: Programs,
): Promise<readonly ClusterObject[]> {
  await programs.must("kubectl", args);
  const path = args.at(-1) ?? "";
  if (args[0] !== "apply") return [];
  return objectsIn(
    args.includes("-k") ? await programs.must("kubectl", ["kustomize", path]) : textsBelow(join(folder, path)),
  );
}

/** What Flux does before it applies: it builds kustomizations, decrypts, and substitutes variables. */
async function byFlux(
  name: string,
  path: string,
  folder: string,
  programs: Programs,
): Promise<readonly ClusterObject[]> {
  const spec = { path, postBuild: { substitute: { cluster: "production" } } };
  const objects = objectsIn(await programs.must("fluxBuild", [folder], { input: JSON.stringify({ spec }) })).map(
    decrypt,
  );
  await programs.must("flux", [name, "flux-system"], { input: textOf(objects) });
  return objects;
}

function decrypt(object: ClusterObject): ClusterObject {
  const { sops, ...rest } = object;
  return sops === undefined ? object : JSON.parse(JSON.stringify(rest).replaceAll(/ENC\[[^\]]*\]/g, "decrypted"));
}

/**
 * Leaves objects as a sync does, which calls kubectl's code. It runs no hooks and prunes nothing: test/controllers has
 * the real Argo CD. Returns the objects without their tracking annotation.
 */
export async function applyAsArgo(
  programs: Programs,
  manifests: string,
  { name = "shop", namespace, serverSide = false }: { name?: string; namespace?: string; serverSide?: boolean } = {},
): Promise<readonly ClusterObject[]> {
  const synced = objectsIn(manifests).filter(
    ({ metadata }) => !JSON.stringify(metadata).includes("argocd.argoproj.io/hook"),
  );
  const tracked = synced.map(({ metadata, ...rest }) => {
    const group = rest.apiVersion.replace(/\/?[^/]*$/, "");
    const id = `${name}:${group}/${rest.kind}:${metadata.namespace ?? namespace ?? ""}/${metadata.name}`;
    return {
      ...rest,
      metadata: {
        ...metadata,
        annotations: { ...(metadata.annotations as object), "argocd.argoproj.io/tracking-id": id },
      },
    };
  });
  const flags = [
    ...(serverSide ? ["--server-side", "--force-conflicts"] : []),
    ...(namespace ? [`--namespace=${namespace}`] : []),
  ];
  const input = textOf(tracked.toSorted((a, b) => Number(b.kind === "Namespace") - Number(a.kind === "Namespace")));
  await programs.must("kubectl", ["apply", "--field-manager=argocd-controller", ...flags, "-f", "-"], { input });
  return synced;
}

async function byHelm(step: HelmStep, folder: string, programs: Programs): Promise<readonly ClusterObject[]> {
  const program = step.helm === 3 ? "helm3" : "helm4";
  const chart = [step.release, "chart", "--namespace", step.namespace, "-f", step.values];
  const rendered = await programs.must(program, ["template", ...chart]);
  rmSync(join(folder, step.renderedTo), { recursive: true, force: true });
  for (const text of rendered.split(/^---\n/m)) {
    const [, source] = /^# Source: (.*)$/m.exec(text) ?? [];
    if (source === undefined) continue;
    const file = join(folder, step.renderedTo, source);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `---\n${text}`, { flag: "a" });
  }
  await programs.must(program, ["upgrade", "--install", "--create-namespace", ...chart]);
  return objectsIn(rendered)
    .filter(({ metadata }) => !JSON.stringify(metadata).includes("helm.sh/hook"))
    .map((object) => ({ ...object, metadata: { namespace: step.namespace, ...object.metadata } }));
}

/** The texts of all files below a folder, sorted by name. */
function textsBelow(folder: string): string {
  return manifestsIn(folder)
    .map((name) => readFileSync(join(folder, name), "utf8"))
    .join("\n---\n");
}

function objectsIn(text: string): readonly ClusterObject[] {
  return parseAllDocuments(text, { version: "1.1" }).flatMap((document) => {
    const value = document.toJS() as (ClusterObject & { readonly items?: readonly ClusterObject[] }) | null;
    if (value === null) return [];
    return value.kind === "List" ? (value.items ?? []) : value;
  });
}

function textOf(objects: readonly ClusterObject[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
}
