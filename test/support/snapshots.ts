/**
 * Snapshots for tests: a manifest's text and a live object, put together as the session does, without files or cluster.
 */

import type { DeployerConfig } from "../../server/desiredState/deployers/deployer.ts";
import { resolveApplyPolicy } from "../../server/desiredState/deployers/policy.ts";
import { getResetFields } from "../../shared/apply/resetFields.ts";
import { isList, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import type { ManifestDocument, ManifestObject } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { declaredByUser } from "../../shared/ownership/model/confidence.ts";
import {
  type Applier,
  decodeLiveObject,
  type KindInfo,
  type LiveLookupResult,
  type Snapshot,
} from "../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { deducedType } from "../../shared/schema/deduced.ts";
import type { SchemaType } from "../../shared/schema/model.ts";

/** The fixed current time of all tests. */
export const now: number = Date.UTC(2026, 0, 5, 12);

/** The kind as the session would know it offline; `type`: as a cluster would publish it. */
export function kindOf(apiVersion: string, kind: string, type?: SchemaType): KindInfo {
  const bundled = findBundledKind(apiVersion, kind);
  const subresources = bundled?.subresources ?? ["status"];
  return {
    type: type ?? bundled?.type ?? deducedType,
    schemaSource: type !== undefined ? "server" : bundled !== undefined ? "bundled" : "deduced",
    typeAt: (version) => (version === apiVersion ? type : undefined) ?? findBundledKind(version, kind)?.type,
    resetFields: getResetFields(apiVersion, kind, "", subresources.includes("status")),
    namespaced: bundled?.namespaced ?? true,
    subresources,
  };
}

/** The live object as a saved file; without managedFields its owners are unknown. */
export function savedLive(object: Value): LiveLookupResult {
  const live = decodeLiveObject(object);
  const recorded = isList(valueAt(object, "metadata", "managedFields"));
  return { state: recorded ? "live" : "ownersUnknown", live, source: { from: "file", file: "live.yaml" }, readAt: now };
}

export function snapshot(
  document: ManifestDocument,
  object: ManifestObject,
  live: LiveLookupResult,
  applier: Applier,
  kind?: KindInfo,
  config: DeployerConfig = {},
): Snapshot {
  return {
    document,
    object,
    live,
    applier,
    policy: resolveApplyPolicy(applier, {
      ...config,
      manifest: object.value,
      live: "live" in live ? live.live : undefined,
    }),
    now,
    levels: {},
    ignores: [],
    names: { aliases: {}, us: [] },
    kind: kind ?? kindOf(object.apiVersion, object.kind),
  };
}

/** An applier, by default server-side and without force. */
export function applier(manager: string, change: Partial<Applier & { readonly decided: true }> = {}): Applier {
  return {
    decided: true,
    manager,
    with: "server-side",
    force: false,
    confidence: declaredByUser,
    evidence: "by the test",
    ...change,
  };
}

/** Every document of a text, parsed. */
export function documentsOf(text: string): readonly ManifestDocument[] {
  return splitDocuments(text).map((document) => parseDocument(document.text));
}

/** The one object of a text that holds one. */
export function objectOf(text: string): Value {
  const [object] = documentsOf(text).flatMap((document) => document.objects);
  if (object === undefined) throw new Error(`no object in:\n${text}`);
  return object.value;
}

/** Whether a manifest names the live object; an omitted namespace matches the live one. */
export function names(object: ManifestObject, live: Value): boolean {
  return (
    object.kind === stringAt(live, "kind") &&
    object.name === stringAt(live, "metadata", "name") &&
    [undefined, stringAt(live, "metadata", "namespace")].includes(object.namespace)
  );
}

/** The configuration of a unit whose Kustomization, HelmRelease or Application has this text. */
export function configOf(text: string): DeployerConfig {
  const value = objectOf(text);
  return {
    controller: {
      name: stringAt(value, "metadata", "name") ?? "",
      namespace: stringAt(value, "metadata", "namespace"),
      value,
    },
  };
}
