/** However a chart is packed, we render the objects that Helm renders, or both refuse the archive. */
import { execFileSync, spawnSync } from "node:child_process";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { createChartRenderer } from "../../server/desiredState/render/helm/renderer.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { folderWith } from "../support/folder.ts";
import { sampleInShortRun } from "../support/shortRun.ts";

const listing = `apiVersion: v1
kind: ConfigMap
metadata: {name: files}
data:
{{- range $name, $content := .Files }}
  {{ $name | quote }}: {{ $content | toString | sha256sum | quote }}
{{- end }}
`;

/** A chart with a subchart, a long path, both kinds of links, and a file with more holes than one header lists. */
function createChart(): string {
  const { root } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/LICENSE": "Free\n",
    "shop/templates/files.yaml": listing,
    [`shop/files/${"long/".repeat(25)}ä.txt`]: "text\n",
    "shop/charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
    "shop/charts/db/templates/pvc.yaml": "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n",
  });
  const setup = `ln -s LICENSE COPYING && ln LICENSE NOTICE && truncate -s 500K holes
    for n in 1 2 3 4 5 6; do printf $n | dd of=holes bs=64K seek=$n conv=notrunc status=none; done
    cd .. && git init -q && git add . && git -c user.name=dev -c user.email=dev@example.test commit -qm chart`;
  execFileSync("sh", ["-ec", setup], { cwd: path.join(root, "shop") });
  return root;
}

const tars = ["tar", "tar --sparse", "tar --sparse --format=posix", "bsdtar"];
type Packing = readonly [command: string, outcome: "renders" | "refuses"];
const packings: readonly Packing[] = [
  ...tars.flatMap((tar): readonly Packing[] => [
    [`${tar} -czf shop.tgz shop`, "renders"],
    [`${tar} -C shop -czf shop.tgz .`, "renders"],
    [`${tar} -czf shop.tgz ./shop`, "refuses"],
    [`cd shop && ${tar} -czf ../shop.tgz *`, "refuses"],
  ]),
  ["git archive -o shop.tgz HEAD shop", "renders"],
  ["cd shop && git archive --prefix=shop/ -o ../shop.tgz HEAD", "renders"],
  ["cd shop && git archive -o ../shop.tgz HEAD", "refuses"],
  ['"$HELM" package shop && mv shop-1.0.0.tgz shop.tgz', "renders"],
  ['cd shop && "$HELM" package . -d .. && mv ../shop-1.0.0.tgz ../shop.tgz', "renders"],
];
const cases = ["helm3", "helm4"].flatMap((helm) => packings.map((packing) => [helm, ...packing] as const));

test.each(sampleInShortRun("packed charts", cases, 5))("%s after %s: %s", async (name, command, outcome) => {
  const root = createChart();
  const helm = path.join(inject("deployers"), name);
  execFileSync("sh", ["-ec", command], { cwd: root, env: { ...process.env, HELM: helm }, stdio: "pipe" });
  const real = spawnSync(helm, ["template", "shop", "shop.tgz"], { cwd: root, encoding: "utf8" });
  const { objects, refusal } = await createChartRenderer().render(
    { chart: path.join(root, "shop.tgz"), values: [], flags: [], name: "shop", namespace: "default" },
    { top: root, roots: [], trusted: true, trace: "objects", env: { KUBECTL_OWNERSHIP_HELM: helm } },
  );
  expect(real.status === 0 ? "renders" : "refuses").toBe(outcome);
  expect(refusal?.failure === undefined ? "renders" : "refuses").toBe(outcome);
  expect(objects.map(({ value }) => value)).toEqual(readDocumentsAsKubectl(real.stdout).documents.filter(Boolean));
  expect(objects).toHaveLength(outcome === "renders" ? 2 : 0);
});
