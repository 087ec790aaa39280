/** A new image in an input that was not rendered is listed once, and leaves that input's diff. */
import { expect, test } from "vitest";
import { extractImageChanges } from "../../../../server/cli/reports/imageLines.ts";

function extract(...diff: string[]): Readonly<Record<"images" | "changed", readonly string[]>> {
  const { images, lines } = extractImageChanges(diff);
  return { images, changed: lines.filter((line) => !line.startsWith(" ")) };
}

const digest = (digit: string): string => `sha256:${digit.repeat(64)}`;

test.each<[string, string[], string]>([
  ["a reference", ["-jobs.a.image: jobs:1", "+jobs.a.image: jobs:2"], "jobs:1 → 2"],
  ["a tag", [" web.image.repository: shop/web", "-web.image.tag: 1", "+web.image.tag: 2"], "shop/web:1 → 2"],
  ["a tag of the chart's own image", ["-web.image.tag: 1", "+web.image.tag: 2"], "web.image.tag: 1 → 2"],
  [
    "a Helm parameter",
    ["-helm.parameters[image.tag].value: 1", "+helm.parameters[image.tag].value: 2"],
    "helm.parameters[image.tag].value: 1 → 2",
  ],
  ["a kustomization's tag", ["-images[web].newTag: 1", "+images[web].newTag: 2"], "web:1 → 2"],
  [
    "a kustomization's digest",
    [" images[web].newName: shop/web", `-images[web].digest: ${digest("1")}`, `+images[web].digest: ${digest("2")}`],
    "shop/web@sha256:111111111111… → sha256:222222222222…",
  ],
  [
    "nested values",
    [" image:", "   repository: a", " web:", "   image:", "     repository: b", '-    tag: "1"', '+    tag: "2"'],
    "b:1 → 2",
  ],
  [
    "one of a template's containers",
    [" containers:", "-  - image: web:1", "+  - image: web:2", "     name: {{ .Chart.Name }}", "   - image: proxy:7"],
    "web:1 → 2",
  ],
])("%s is one line", (_, diff, image) => expect(extract(...diff)).toEqual({ images: [image], changed: [] }));

test("the edits beside a new image stay", () => {
  expect(extract("-image: web:1", "-replicas: 1", "+image: web:2", "+replicas: 2")).toEqual({
    images: ["web:1 → 2"],
    changed: ["-replicas: 1", "+replicas: 2"],
  });
});

test.each<[string, string[]]>([
  ["a hidden value", ["-image.tag: (hidden)", "+image.tag: (hidden, changed)"]],
  ["a template's expression", ["-image: web:1", "+image: web:{{ .Values.tag }}"]],
  ["another kind of tag", ["-git.tag: 1", "+git.tag: 2"]],
  ["a comment", ["-# image: web:1", "+# image: web:2"]],
  ["an added image", ["+image: web:1"]],
  ["another repository", ["-image.repository: a", "-image.tag: 1", "+image.repository: b", "+image.tag: 2"]],
  ["two images that become one", ["-- image: a:1", "-- image: b:1", "+- image: c:1"]],
])("%s stays in the diff", (_, diff) => expect(extract(...diff)).toEqual({ images: [], changed: diff }));
