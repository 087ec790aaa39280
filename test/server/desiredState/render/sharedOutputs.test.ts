import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createKustomizeRenderer } from "../../../../server/desiredState/render/kustomize/renderer.ts";
import { createSharedKustomizeOutputs } from "../../../../server/desiredState/render/kustomize/sharedOutputs.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { folderWith } from "../../../support/folder.ts";

test("two revisions share a run of kustomize only if they read the same files", async () => {
  const { root: bin, write } = folderWith();
  const log = write("runs", "");
  write("kubectl", `#!/bin/sh\necho >>${log}\n/bin/cat */object*.yaml\n`, 0o755);
  const sharedOutputs = createSharedKustomizeOutputs();

  async function renderRevision(mode: string): Promise<unknown> {
    const { root } = folderWith({
      "app/kustomization.yaml": "resources: [settings.yaml]\nnameSuffix: -a\n",
      "app/settings.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {mode: ${mode}}\n`,
    });
    const options = {
      top: root,
      roots: [root],
      trusted: true,
      env: { PATH: bin },
      trace: "objects",
      sharedOutputs,
    } as const;
    const [object] = (await createKustomizeRenderer().render(path.join(root, "app"), options)).objects;
    expect(object?.sources.get("")?.file).toBe(path.join(root, "app", "settings.yaml"));
    return { mode: stringAt(object?.value, "data", "mode"), runs: readFileSync(log, "utf8").length };
  }

  expect(await renderRevision("fast")).toEqual({ mode: "fast", runs: 1 });
  expect(await renderRevision("fast")).toEqual({ mode: "fast", runs: 1 });
  expect(await renderRevision("slow")).toEqual({ mode: "slow", runs: 2 });
});
