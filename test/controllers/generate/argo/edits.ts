/** Edits of a draft that the steps for Argo CD share. */
import { getAt, type Json, type Manifest, merge } from "../../manifest.ts";
import { type Draft, findObject } from "../draft.ts";

export function editSpec({ units }: Draft, spec: Json): void {
  merge(units.apps.spec, structuredClone(spec));
}

/** Replaces the sync option of the same name. */
export function setSyncOption(draft: Draft, option: string): void {
  const options = (getAt(draft.units.apps.spec, "syncPolicy.syncOptions") ?? []) as readonly string[];
  const others = options.filter((other) => other.split("=")[0] !== option.split("=")[0]);
  editSpec(draft, { syncPolicy: { syncOptions: [...others, option] } });
}

export function annotate(object: Json | undefined, annotations: Readonly<Record<string, string>>): void {
  const entries = Object.entries(annotations).map(([key, value]) => [`argocd.argoproj.io/${key}`, value]);
  merge(object, { metadata: { annotations: Object.fromEntries(entries) } });
}

export function annotateApplication({ argo }: Draft, annotations: Readonly<Record<string, string>>): void {
  annotate({ metadata: argo.metadata }, annotations);
}

export function raiseTag({ overrides }: Draft): void {
  merge(overrides, { tag: "1.2.0" });
}

export function findProject({ argo }: Draft): Manifest | undefined {
  return argo.declarations.find(({ kind }) => kind === "AppProject");
}

export function setObjectOption(draft: Draft, kind: string, options: string): void {
  annotate(findObject(draft, kind), { "sync-options": options });
}

export function findNamed({ objects }: Draft, name: string): Manifest | undefined {
  return objects.find(({ metadata }) => metadata.name === name);
}

export function ignoreDifferences(draft: Draft, rule: Json): void {
  const rules = (draft.units.apps.spec.ignoreDifferences ?? []) as readonly Json[];
  editSpec(draft, { ignoreDifferences: [...rules, { group: "apps", kind: "Deployment", ...rule }] });
}
