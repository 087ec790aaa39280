/**
 * The edge cases of `spec.ignore`: our prediction, and what Flux's own library then does. test/controllers has the
 * other options.
 */
import { describe, expect, inject, test } from "vitest";
import { parse } from "yaml";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { folderWith } from "../support/folder.ts";
import { editsOf } from "../support/menu.ts";
import { findingsFor } from "./ask.ts";
import type { ClusterObject } from "./connect.ts";
import { openInSession } from "./editorSession.ts";
import { playWrite, readLive } from "./play.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const programs = programsIn(cluster.folder, cluster, inject("deployers"));
const key = "kustomize.toolkit.fluxcd.io";

describe("Kustomization options", () => {
  const findings = async (text: string, spec: object) => {
    const object = {
      apiVersion: `${key}/v1`,
      kind: "Kustomization",
      metadata: { name: "apps", namespace: "flux-system" },
      spec: { sourceRef: { kind: "GitRepository", name: "flux-system" }, ...spec },
    };
    const found = await findingsFor(
      cluster.kubeconfig,
      text,
      { force: "on" },
      { "clusters/apps.yaml": JSON.stringify(object) },
    );
    return found.map(({ severity, code, message }) => `${severity} ${code}: ${message}`);
  };

  test("ignores a field", async () => {
    const text = (name: string, data: string): string =>
      `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: default, annotations: {${key}/ssa: Merge}}\ndata: ${data}\n`;
    const manifest = text("flux-ignored", "{mode: fast, level: a}");
    await flux(manifest);
    await playWrite(cluster, { by: "ops", merge: "data: {mode: slow, level: b}" }, parse(manifest));
    const spec = { ignore: [{ paths: ["/data/mode"], target: { kind: "ConfigMap" } }] };
    expect(await findings(manifest, spec)).toEqual([
      expect.stringContaining('warning takes-over: Apply will overwrite what "ops" set: level b → a'),
    ]);
    await flux(manifest, spec);
    expect(((await live(manifest)) as { readonly data?: object }).data).toEqual({ mode: "slow", level: "a" });
  });

  test("cannot ignore an immutable field", async () => {
    const text = (mode: string): string =>
      `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: flux-immutable, namespace: default}\nimmutable: true\ndata: {mode: ${mode}}\n`;
    const spec = { ignore: [{ paths: ["/data/mode"] }] };
    await flux(text("fast"));
    expect(await findings(text("slow"), spec)).toEqual([expect.stringMatching(/^error /)]);
    await expect(flux(text("slow"), spec)).rejects.toThrow("immutable");
  });

  test("ignores part of an atomic map", async () => {
    const manifest =
      "apiVersion: v1\nkind: Service\nmetadata: {name: flux-rollout, namespace: default}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n";
    await flux(manifest);
    await playWrite(cluster, { by: "rollouts-controller", merge: "spec: {selector: {hash: a}}" }, parse(manifest));
    const spec = { ignore: [{ paths: ["/spec/selector"], target: { kind: "Service" } }] };
    expect(await findings(manifest, {})).toEqual([expect.stringContaining("warning replaces-list")]);
    expect(await findings(manifest, spec)).toEqual([]);
    await flux(manifest.replace("port: 80", "port: 81"), spec);
    expect(((await live(manifest)) as { readonly spec?: object }).spec).toMatchObject({
      selector: { app: "web", hash: "a" },
    });
  });

  test("holds a position, so a new first item gets the live value of the old one", async () => {
    const print = (containers: string): string =>
      `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: flux-moved, namespace: default}\nspec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [${containers}]}}}\n`;
    const web = "{name: web, image: web-1}";
    const spec = { ignore: [{ paths: ["/spec/template/spec/containers/0/image"] }] };
    await flux(print(web), spec);
    const newImage = "spec: {template: {spec: {containers: [{name: web, image: web-2}]}}}";
    await playWrite(cluster, { by: "keel", merge: newImage }, parse(print(web)));
    const changed = print(`{name: proxy, image: proxy-1}, ${web}`);
    expect(await findings(changed, spec)).toEqual([
      expect.stringContaining("containers[proxy].image gets the live value of containers[web].image"),
      expect.stringMatching(/takes-over: Apply will overwrite .*: image web-2 → web-1/),
    ]);

    const declaration = `apiVersion: ${key}/v1\nkind: Kustomization\nmetadata: {name: apps, namespace: flux-system}\nspec:\n  path: ./app\n  sourceRef: {kind: GitRepository, name: flux-system}\n`;
    const text = `${declaration}  ignore:\n    - paths: [${spec.ignore[0]?.paths}]\n`;
    const { root } = folderWith({ "clusters/apps.yaml": text, "app/web.yaml": changed });
    const opened = await openInSession(root, "clusters/apps.yaml", cluster.kubeconfig, {
      KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
    });
    expect(opened.findings.find(({ code }) => code === "unmatched-ignore-rule")?.message).toContain(
      "containers[web] has moved from position 0 to 1",
    );
    const drop = opened.fixes.find(({ id }) => id === "drop-ignore-rule");
    expect(applyEdits(text, editsOf(drop))).toBe(declaration);

    await flux(changed, spec);
    const containers = [
      { name: "proxy", image: "web-2" },
      { name: "web", image: "web-1" },
    ];
    expect(await live(changed)).toMatchObject({ spec: { template: { spec: { containers } } } });
  });

  test.each([
    [
      "a field that Flux set itself",
      "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: flux-unscaled, namespace: default}\nspec: {replicas: 3, minReadySeconds: 1, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: app, image: app}]}}}\n",
      undefined,
      ["replicas: 3, minReadySeconds: 1", "minReadySeconds: 2"],
      "/spec/replicas",
    ],
    [
      "a key of an atomic map",
      "apiVersion: v1\nkind: Service\nmetadata: {name: flux-part, namespace: default}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n",
      "spec: {selector: {hash: a}}",
      ["port: 80", "port: 81"],
      "/spec/selector/hash",
    ],
  ] as const)("cannot ignore a field that the manifest lacks: %s", async (_, manifest, merge, [old, now], path) => {
    const spec = { ignore: [{ paths: [path] }] };
    await flux(manifest, spec);
    if (merge !== undefined) await playWrite(cluster, { by: "rollouts-controller", merge }, parse(manifest));
    const changed = manifest.replace(old, now);
    expect(await findings(changed, spec)).toContainEqual(
      expect.stringMatching(/^error ignored-field: Apply will fail/),
    );
    await expect(flux(changed, spec)).rejects.toThrow("missing");
    // As long as nothing else changes, nothing is applied.
    if (merge !== undefined)
      expect(await findings(manifest, spec)).toEqual([
        expect.stringMatching(/^warning ignored-field: A later apply will fail/),
      ]);
    if (merge !== undefined) await flux(manifest, spec);
  });
});

/** Applies as a Kustomization with this name and spec would. */
async function flux(text: string, spec: object = {}): Promise<void> {
  await programs.must("flux", ["apps", "flux-system", JSON.stringify(spec)], { input: text });
}

async function live(text: string): Promise<ClusterObject> {
  return JSON.parse((await readLive(cluster, text)) ?? "{}") as ClusterObject;
}
