/**
 * How often `resolve` renders a large chart for one changed image, and what its shortcuts must still notice.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { createChart, type Files, installProject, printDeployment } from "./chartProject.ts";

const setImage = "set image deploy/web app=mirror.test/fork/app:v2";
const otherImages = ["metrics", "setup", "proxy"]
  .map((name) => `${name}:\n  image: {registry: example.test, repository: shop/${name}, tag: "1.0"}\n`)
  .join("");
const sharedImage = 'image: {registry: example.test, repository: shop/app, tag: "1.0"}\n';
const printSharedImage =
  "{{ .Values.global.imageRegistry | default .Values.image.registry }}/{{ .Values.image.repository }}:{{ .Values.image.tag }}";
const printSettings = (data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  mode: {{ .Values.mode }}\n${data}\n`;

/** Adds what costs runs of Helm in public charts: a compared value, a lookup, and a random value that is switched off. */
function createLargeChart(defaults: string, image: string): Files {
  return {
    ...createChart(`global: {imageRegistry: ""}\nmode: plain\n${otherImages}${defaults}`, { image }),
    "templates/settings.yaml": printSettings(`  known: "{{ empty (lookup "v1" "ConfigMap" .Release.Namespace "peer") }}"
  {{- if eq .Values.mode "signed" }}
  salt: {{ randAlphaNum 16 }}
  {{- end }}`),
  };
}

test.each([
  {
    name: "a section that inherits each part from another",
    chart: createLargeChart(
      `${sharedImage}web:\n  image: {registry: "", repository: "", tag: ""}\n`,
      ["registry", "repository", "tag"]
        .map((part, index) => `${["", "/", ":"][index]}{{ .Values.web.image.${part} | default .Values.image.${part} }}`)
        .join(""),
    ),
    offer: /write the live value of containers\[app\]\.image\n/,
  },
  {
    name: "a registry with a default of its own",
    chart: createLargeChart(
      "image: {registry: null, defaultRegistry: example.test, repository: shop/app, tag: null}\n",
      "{{ .Values.image.registry | default .Values.image.defaultRegistry }}/{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}",
    ),
    offer: /write the live value of containers\[app\]\.image\n/,
  },
  {
    name: "an image that two workloads share",
    chart: {
      ...createLargeChart(sharedImage, printSharedImage),
      "templates/worker.yaml": printDeployment({ name: "worker", image: printSharedImage }),
    },
    offer: /the edit also changes .*Deployment worker/,
  },
  {
    name: "a chart that rejects foreign images",
    chart: {
      ...createLargeChart(sharedImage, printSharedImage),
      "templates/NOTES.txt": '{{ if ne .Values.image.repository "shop/app" }}{{ fail "unknown image" }}{{ end }}',
    },
    offer: /the chart rejects the edit.*will conflict again/s,
  },
])("another repository and tag take at most eight renderings: $name", async ({ chart, offer }) => {
  const { kubectl, run, countRenderings } = await installProject({ chart });
  await kubectl(setImage);
  expect((await run("resolve")).stdout).toMatch(offer);
  expect(countRenderings()).toBeLessThanOrEqual(8);
});

test("a random value that only the edit switches on is not taken for a known one", async () => {
  const { kubectl, run } = await installProject({
    chart: {
      ...createChart(`${sharedImage}global: {}\nmode: plain\n`, { image: printSharedImage }),
      "templates/settings.yaml": printSettings(
        '  salt: {{ if eq .Values.image.tag "v2" }}salt{{ randAlphaNum 16 }}{{ else }}none{{ end }}',
      ),
    },
  });
  await kubectl(setImage);
  const { stdout } = await run("resolve --choose image=take-theirs -o json");
  expect(stdout).toContain("data.salt");
  expect(stdout).not.toMatch(/salt\w{16}/);
});

test("a lookup that only the edit reaches is answered", async () => {
  const { kubectl, run } = await installProject({
    chart: {
      ...createChart(`${sharedImage}global: {}\nmode: plain\n`, { image: printSharedImage }),
      "templates/settings.yaml": printSettings(
        '  peer: {{ dig "data" "host" "none" (lookup "v1" "ConfigMap" .Release.Namespace (print "peer-" .Values.image.tag)) }}',
      ),
    },
  });
  await kubectl("create configmap peer-v2 --from-literal=host=second.test");
  await kubectl(setImage);
  expect((await run("resolve --choose image=take-theirs")).stdout).toContain("second.test");
});
