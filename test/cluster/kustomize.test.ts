/**
 * Kustomizations built by the real kubectl: we must render the same objects, and trace each field to its source, so
 * that editing that text changes that field and no other.
 *
 * @module-tag nightly
 */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { createKustomizeRenderer } from "../../server/desiredState/render/kustomize/renderer.ts";
import type { FieldSource, RenderedObject } from "../../server/desiredState/render/model.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { folderWith } from "../support/folder.ts";
import { runProgram } from "./runProgram.ts";

const repository = path.join(import.meta.dirname, "../data/kustomize");
const kubectl = inject("clusterAddress").kubectlPath;
const kustomizations = ["base", "overlays/dev", "overlays/staging", "overlays/prod", "pages", "previews/pages"];

interface Field {
  readonly at: string;
  readonly value: Value;
  readonly source: FieldSource | undefined;
}

/** kubectl runs several times, on a machine that may be busy. */
const timeout = 600_000;

test.each(kustomizations)("%s", { timeout }, async (folder) => {
  const { root } = folderWith();
  cpSync(repository, root, { recursive: true });
  const rendered = await createKustomizeRenderer().render(path.join(root, folder), {
    top: root,
    roots: [root],
    trusted: true,
    env: { PATH: path.dirname(kubectl) },
    maxMs: 600_000,
  });
  expect(rendered.refusal).toBeUndefined();
  const before = await built(path.join(root, folder));
  expect(rendered.objects.map(({ value }) => printJson(value)).sort()).toEqual(
    before.map((value) => printJson(value)).sort(),
  );

  const fields = rendered.objects.flatMap((object) => fieldsIn(object, object.value, ""));
  expect(fields.filter(({ source }) => source === undefined)).toEqual([]);
  const places = new Map<string, Field[]>();
  for (const field of fields) {
    const { source, value, at } = field;
    if (source?.around === undefined || isMap(value) || isList(value) || findsOthers.test(at)) continue;
    const place = `${source.file} ${source.value.start}`;
    places.set(place, [...(places.get(place) ?? []), field]);
  }
  expect(places.size).toBeGreaterThan(5);
  for (const half of [0, 1]) {
    const changed = [...places.values()].filter((_, index) => index % 2 === half);
    const expected = new Map(fields.map(({ at, value }) => [at, value]));
    const texts = new Map<string, string>();
    // Edit from the end of each file, so that earlier offsets stay valid.
    const edits = changed.flatMap(([field]) =>
      field?.source === undefined ? [] : [{ ...field, source: field.source }],
    );
    for (const { source, value } of edits.sort((a, b) => b.source.value.start - a.source.value.start)) {
      const text = texts.get(source.file) ?? readFileSync(source.file, "utf8");
      texts.set(source.file, editValue(text, source, value));
    }
    for (const field of changed.flat()) expected.set(field.at, changedValue(field));
    for (const [file, text] of texts) writeFileSync(file, text);
    const after = (await built(path.join(root, folder))).flatMap((value) =>
      fieldsIn({ value, sources: new Map() }, value, ""),
    );
    expect(new Map(after.map(({ at, value }) => [at, value]))).toEqual(expected);
    for (const file of texts.keys()) cpSync(path.join(repository, path.relative(root, file)), file);
  }
});

test.each(kustomizations)(
  "%s has the same objects and origins without tracing its fields",
  { timeout },
  async (folder) => {
    const renderer = createKustomizeRenderer();
    const options = { top: repository, roots: [repository], trusted: true, env: { PATH: path.dirname(kubectl) } };
    const originsBy = async (trace: "objects" | "fields") => {
      const { objects } = await renderer.render(path.join(repository, folder), { ...options, trace });
      return objects.map(({ value, sources }) => [
        printJson(value),
        sources.get("")?.file,
        sources.get("")?.value.start,
      ]);
    };
    const untraced = await originsBy("objects");
    expect(untraced.length).toBeGreaterThan(0);
    expect(untraced).toEqual(await originsBy("fields"));
  },
);

test("files give the same objects in our copy, where most of them are joined", { timeout }, async () => {
  const script = (name: string, end: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n  run: |+\n    ls${end}`;
  const oneLine = (name: string): string =>
    `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "${name}"}}`;
  const shapes: readonly ((name: string) => string)[] = [
    ...["", "\n", "\n\n", "\n---\n", "\n---", "\n...\n", "\n# the end\n"].map(
      (end) => (name: string) => script(name, end),
    ),
    ...["---\n", "--- # the first\n", "\uFEFF"].map((start) => (name: string) => `${start}${script(name, "\n")}`),
    (name) => script(name, "\n").replaceAll("\n", "\r\n"),
    (name) => `${oneLine(name)}\n`,
    (name) => `apiVersion: v1\nkind: List\nitems: [${oneLine(name)}]\n`,
    () => "# nothing yet\n",
  ];
  const { root, write } = folderWith();
  const resources = shapes
    .flatMap((first) => shapes.flatMap((second) => [first, second]))
    .map((shape, index) => path.basename(write(`${index}.yaml`, shape(`map-${index}`))));
  write("kustomization.yaml", JSON.stringify({ resources, namePrefix: "dev-" }));
  const options = { top: root, roots: [root], trusted: true, env: { PATH: path.dirname(kubectl) }, maxMs: 600_000 };
  const { objects, refusal } = await createKustomizeRenderer().render(root, options);
  expect(refusal).toBeUndefined();
  expect(objects.map(({ value }) => value)).toEqual(await built(root));
  const namesByFile = objects.map(({ sources }) => `dev-map-${path.basename(sources.get("")?.file ?? "", ".yaml")}`);
  expect(namesByFile).toEqual(objects.map(({ value }) => stringAt(value, "metadata", "name")));
});

test("where a marked copy can't be built, kustomize says from which files the objects come", { timeout }, async () => {
  const { root } = folderWith();
  cpSync(repository, root, { recursive: true });
  const program = folderWith().write(
    "kubectl",
    `#!/bin/sh\n/bin/grep -qr ownsource . && exit 1\nexec '${kubectl}' "$@"\n`,
    0o755,
  );
  const options = { top: root, roots: [root], trusted: true, env: { PATH: path.dirname(program) }, maxMs: 600_000 };
  const { objects } = await createKustomizeRenderer().render(path.join(root, "overlays/dev"), options);
  const placesOf = (kind: string) => {
    const { sources = new Map<string, FieldSource>() } =
      objects.find(({ value }) => isMap(value) && value.get("kind") === kind) ?? {};
    return (at: string) => {
      const { file = "", value: { start, end } = { start: 0, end: 0 } } = sources.get(at) ?? {};
      return file === "" ? undefined : `${path.relative(root, file)}: ${readFileSync(file, "utf8").slice(start, end)}`;
    };
  };
  const deployment = placesOf("Deployment");
  expect(deployment("/spec/template/spec/containers/1/image")).toBe("base/store.yaml: registry.example.org/cache:7");
  expect(deployment("/spec/replicas")).toBeUndefined();
  expect(placesOf("ConfigMap")("")).toBe("base/kustomization.yaml: ");
});

/** kustomize or the cluster uses these as references, so changing one changes several fields. */
const findsOthers =
  /\/(?:apiVersion|kind|apiGroup|name|namespace|containerPort|port|mountPath|key|serviceAccountName|tier)$/;

async function built(folder: string): Promise<readonly Value[]> {
  const { code, stdout, stderr } = await runProgram(kubectl, ["kustomize", folder]);
  expect(code, stderr).toBe(0);
  return readDocumentsAsKubectl(stdout).documents;
}

/** All leaf fields, by object and pointer. Name hash suffixes change with every value. */
function fieldsIn(object: RenderedObject, value: Value, at: string): readonly Field[] {
  const name = `${printJson(identityOf(object.value))}${at}`;
  if (isMap(value) && value.size > 0)
    return [...value].flatMap(([key, below]) =>
      fieldsIn(object, below, `${at}/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`),
    );
  if (isList(value) && value.length > 0)
    return value.flatMap((item, index) => fieldsIn(object, item, `${at}/${index}`));
  return [{ at: name, value: withoutHash(value), source: object.sources.get(at) }];
}

function identityOf(object: Value): Value {
  const metadata = isMap(object) ? object.get("metadata") : undefined;
  return isMap(object) && isMap(metadata) ? [object.get("kind") ?? "", withoutHash(metadata.get("name") ?? "")] : [];
}

function withoutHash(value: Value): Value {
  return typeof value === "string" ? value.replace(/-[a-z0-9]{10}$/, "") : value;
}

/** Appends two letters to a string, and changes a number or a boolean. */
function editValue(text: string, { value: { start, end } }: FieldSource, value: Value): string {
  const written = text.slice(start, end);
  const quote = /["']$/.exec(written)?.[0] ?? "";
  const next =
    typeof value === "string"
      ? `${written.slice(0, written.length - quote.length)}xx${quote}`
      : String(changedScalar(value));
  return text.slice(0, start) + next + text.slice(end);
}

function changedValue({ value, source }: Field): Value {
  if (typeof value !== "string") return changedScalar(value);
  const after = source?.around?.after ?? "";
  return `${value.slice(0, value.length - after.length)}xx${after}`;
}

function changedScalar(value: Value): Value {
  return typeof value === "boolean" ? !value : Number(value) + 1;
}
