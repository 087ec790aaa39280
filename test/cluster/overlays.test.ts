/**
 * A repository of overlays, applied by the real `kubectl apply -k`: unmodified it has no findings; a manual edit is
 * reported at the line that sets the field, in whichever file; and after each fix the server accepts the apply.
 *
 * @module-tag nightly
 * @module-tag slow
 */

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { FileFinding } from "../../server/applyPlan/types/findings.ts";
import { createCatalog } from "../../server/desiredState/catalog/catalog.ts";
import { listKustomizationFiles } from "../../server/desiredState/catalog/renderings.ts";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import type { Session } from "../../server/editor/session/model.ts";
import { createSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { createWorkspaceFiles } from "../../server/io/files/files.ts";
import { applied } from "../support/check.ts";
import { folderWith } from "../support/folder.ts";
import { editsOf, findApplyLine, listMenu, type MenuEntry } from "../support/menu.ts";
import { waitForCrd } from "./play.ts";
import type { ProgramResult } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const { root } = folderWith();

interface HandEdit {
  readonly kubectl: string;
  /** The line of the finding. */
  readonly at: string;
  /** The resolutions that must be offered with an edit. The server must accept those, and any others. */
  readonly fixes: readonly string[];
}

const scale = (name: string): string =>
  `patch deployment/${name} --subresource=scale --type=merge -p {"spec":{"replicas":9}} --field-manager=kube-controller-manager`;

const overlays: Readonly<Record<string, readonly HandEdit[]>> = {
  dev: [
    {
      kubectl: "scale deployment/dev-store --replicas=4",
      at: "overlays/dev/kustomization.yaml: count: 1",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set image deployment/dev-store web=localhost:5000/store:v9",
      at: "overlays/dev/kustomization.yaml: newTag: latest",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set image deployment/dev-store cache=registry.example.org/cache:8",
      at: "base/store.yaml: image: registry.example.org/cache:7",
      fixes: ["take-theirs"],
    },
    // The annotation is shared by all objects.
    {
      kubectl: "annotate service/dev-store contact=me --overwrite",
      at: "overlays/dev/kustomization.yaml: contact: team-store",
      fixes: [],
    },
    {
      kubectl: `patch promotion/dev-autumn --type=merge -p {"spec":{"percent":50}}`,
      at: "base/access.yaml: percent: 15",
      fixes: ["take-theirs", "leave"],
    },
  ],
  prod: [
    {
      kubectl: scale("store"),
      at: "overlays/prod/bigger.yaml: replicas: 6",
      fixes: ["leave", "take-theirs"],
    },
    {
      kubectl: "set env deployment/store --containers=web MODE=closed",
      at: "base/access.yaml: host: shop.example.org",
      fixes: [],
    },
    {
      kubectl: "set env deployment/store --containers=web REGION=south",
      at: "overlays/prod/bigger.yaml: value: north",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set image deployment/store exporter=registry.example.org/exporter:3",
      at: "components/metrics/kustomization.yaml: image: registry.example.org/exporter:2.1",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set resources deployment/store --containers=web --limits=memory=2Gi",
      at: "overlays/prod/bigger.yaml: memory: 1Gi",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "label service/store stage=test --overwrite",
      at: "overlays/prod/kustomization.yaml: stage: prod",
      fixes: [],
    },
    {
      kubectl: `patch promotion/autumn --type=merge -p {"spec":{"percent":50}}`,
      at: "overlays/prod/kustomization.yaml: value: 5",
      fixes: ["take-theirs"],
    },
    // Without the list a replacement has no target, and the build fails.
    {
      kubectl: `patch promotion/autumn --type=merge -p {"spec":{"steps":[]}}`,
      at: "base/access.yaml: steps:",
      fixes: [],
    },
    {
      kubectl: `patch deployment/store -p {"spec":{"minReadySeconds":1}}`,
      at: `overlays/prod/kustomization.yaml: patch: '[{"op": "add", "path": "/spec/minReadySeconds", "value": 12}]'`,
      fixes: [],
    },
    {
      kubectl: `patch configmap/store-banner -p {"data":{"TEXT":"closed"}}`,
      at: "overlays/prod/kustomization.yaml: - TEXT=welcome",
      fixes: ["take-theirs"],
    },
  ],
  staging: [
    {
      kubectl: "annotate service/store-staging on-call=me --overwrite",
      at: "overlays/staging/transformers.yaml: on-call: nobody",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "scale deployment/store-staging --replicas=9",
      at: "overlays/staging/operations.yaml: value: 3",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set image deployment/store-staging web=registry.example.org/store:1.6.0",
      at: "overlays/staging/operations.yaml: value: registry.example.org/store:1.5.0-rc1",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set env deployment/store-staging --containers=web STAGE=test",
      at: "overlays/staging/operations.yaml: value: staging",
      fixes: ["take-theirs"],
    },
    {
      kubectl: "set resources deployment/store-staging --containers=web --limits=memory=1Gi",
      at: "overlays/staging/smaller.yaml: memory: 64Mi",
      fixes: ["take-theirs"],
    },
  ],
};
const namespaces: Readonly<Record<string, string>> = { dev: "dev", prod: "shop", staging: "staging" };

function inCluster(overlay: string, args: string): Promise<ProgramResult> {
  return cluster.kubectl([...args.split(" "), `--namespace=${namespaces[overlay]}`]);
}

function apply(overlay: string, ...more: readonly string[]): Promise<ProgramResult> {
  return inCluster(
    overlay,
    ["apply --server-side --field-manager=ci -k", path.join(root, "overlays", overlay), ...more].join(" "),
  );
}

beforeAll(async () => {
  cpSync(path.join(import.meta.dirname, "../data/kustomize"), root, { recursive: true });
  vi.stubEnv("PATH", path.dirname(cluster.kubectlPath));
  const { code, stderr } = await cluster.kubectl(["apply", "-f", "-"], definitions);
  expect(code, stderr).toBe(0);
  for (const namespace of Object.values(namespaces)) await cluster.kubectl(["create", "namespace", namespace]);
  for (const name of ["promotions.example.org", "monitors.example.org"]) await waitForCrd(cluster, name);
  for (const overlay of Object.keys(overlays)) {
    const first = await apply(overlay);
    expect(first.code, first.stderr).toBe(0);
  }
}, 300_000);
afterAll(() => vi.unstubAllEnvs());

/** Queries a session about all files of an overlay. */
async function askSession<T>(
  overlay: string,
  ask: (session: Session, files: readonly string[]) => Promise<T>,
): Promise<T> {
  const folder = path.join(root, "overlays", overlay);
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: [] });
  const session = createSession({
    settings: readSettings({
      cluster: { connect: "auto", kubeconfig: cluster.kubeconfig, namespace: namespaces[overlay] },
    }),
    trusted: true,
    files,
    renderings: createCatalog(files, { only: folder }),
    cluster: async () => createCluster(),
    now: Date.now,
    debounceMs: 0,
  });
  try {
    const reached = await listKustomizationFiles(folder, root);
    const names = "files" in reached ? reached.files : [];
    for (const name of names) session.open({ uri: name, path: name, text: readFileSync(name, "utf8"), version: 1 });
    session.setVisible(names);
    for (const name of names) await session.waitForLiveReads(name);
    return await ask(session, names);
  } finally {
    session.dispose();
  }
}

interface Found {
  readonly file: string;
  readonly finding: FileFinding;
  readonly fixes: readonly MenuEntry[];
  readonly applyLine: string | undefined;
}

function findings(overlay: string): Promise<readonly Found[]> {
  return askSession(overlay, async (session, files) => {
    const found: Found[] = [];
    for (const file of files) {
      for (const finding of await session.getDiagnostics(file))
        found.push({
          file,
          finding,
          fixes: await listMenu(session, file, finding.range),
          applyLine: await findApplyLine(session, file, finding),
        });
    }
    return found;
  });
}

/** "overlays/prod/bigger.yaml: replicas: 6" */
function lineOf({ file, finding }: Found): string {
  const text = readFileSync(file, "utf8");
  const start = text.lastIndexOf("\n", finding.range.start) + 1;
  return `${path.relative(root, file)}: ${text.slice(start).split("\n", 1)[0]?.trim()}`;
}

describe.each(Object.keys(overlays))(
  "%s",
  (overlay) => {
    test("has no findings while unmodified", async () => {
      expect((await findings(overlay)).map(({ finding }) => finding.message)).toEqual([]);
    });

    test.each(overlays[overlay] ?? [])("$kubectl", async ({ kubectl, at, fixes }) => {
      const edit = await inCluster(overlay, kubectl);
      expect(edit.code, edit.stderr).toBe(0);
      const refused = await apply(overlay, "--dry-run=server");
      const found = await findings(overlay);
      expect(found.map(lineOf)).toEqual([at]);
      const offered = found.flatMap((one) => one.fixes.flatMap((fix) => (editsOf(fix).length === 0 ? [] : fix)));
      expect.soft(offered.map(({ id }) => id)).toEqual(expect.arrayContaining([...fixes]));
      expect(refused.stderr).toContain("conflict");
      for (const { title, resolution } of offered) {
        const files = resolution?.files ?? [];
        for (const file of files) writeFileSync(file.path, applied(file.text, file.edits));
        const after = await apply(overlay, "--dry-run=server");
        for (const file of files) writeFileSync(file.path, file.text);
        expect.soft(after.code, `${title}: ${after.stderr}`).toBe(0);
      }
      // The alternative is the same apply with force.
      const forced = await cluster.kubectl(found[0]?.applyLine?.split(" ").slice(1) ?? expect.unreachable());
      expect(forced.code, forced.stderr).toBe(0);
      expect(await findings(overlay)).toEqual([]);
    });
  },
  600_000,
);

test.each([
  ["overlays/prod/bigger.yaml", "      priorityClassName: high\n"],
  ["base/store.yaml", "              cpu: 100m\n"],
])("a line removed from %s is reported there, and the fix restores it", { timeout: 600_000 }, async (name, line) => {
  const file = path.join(root, name);
  const text = readFileSync(file, "utf8");
  const shorter = text.replace(line, "");
  const [fix] = await askSession("prod", async (session) => {
    session.change(file, shorter, 2);
    await session.waitForLiveReads(file);
    expect((await session.getDiagnostics(file)).map(({ code }) => code)).toEqual(["removes-field"]);
    return session.fixesAt(file, { start: 0, end: shorter.length });
  });
  writeFileSync(file, applied(shorter, editsOf(fix)));
  const build = (): Promise<ProgramResult> => cluster.kubectl(["kustomize", path.join(root, "overlays/prod")]);
  const fixed = await build();
  writeFileSync(file, text);
  expect(fixed).toMatchObject({ code: 0, stdout: (await build()).stdout });
});

const definitions = ["Promotion", "Monitor"]
  .map((kind) =>
    JSON.stringify({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `${kind.toLowerCase()}s.example.org` },
      spec: {
        group: "example.org",
        scope: "Namespaced",
        names: { kind, plural: `${kind.toLowerCase()}s` },
        versions: [
          {
            name: "v1",
            served: true,
            storage: true,
            schema: {
              openAPIV3Schema: {
                type: "object",
                properties: { spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
              },
            },
          },
        ],
      },
    }),
  )
  .join("\n---\n");
