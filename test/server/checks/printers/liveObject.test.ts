/**
 * Compares the owner notes in a live object's document, read as a user would, with the owners that the core computes.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { printLiveObjectWithOwners } from "../../../../server/checks/printers/liveObject.ts";
import { hashWithProcessKey } from "../../../../server/io/files/processDigest.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";
import { findFieldLocations } from "../../../../shared/manifest/locate.ts";
import type { ManifestObject } from "../../../../shared/manifest/model.ts";
import { maskSecret } from "../../../../shared/masking/maskSecret.ts";
import { decodeLiveObject, type LiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { describeMergeStrategy, findFieldOwners } from "../../../../shared/ownership/owners/owners.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { listValueChildren } from "../../../../shared/typed/atPath.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { documentsOf, kindOf } from "../../../support/snapshots.ts";

const names = { aliases: {}, us: [] };
const folder = path.resolve(import.meta.dirname, "../../../data/applies");
const saved = readdirSync(folder)
  .map((name) => path.join(folder, name, "live.yaml"))
  .filter((file) => existsSync(file))
  .flatMap((file) =>
    documentsOf(readFileSync(file, "utf8")).flatMap(({ objects }) => objects.map((object) => ({ file, object }))),
  );

function documentOf(object: ManifestObject, asked: FieldPath = []) {
  const live = decodeLiveObject(maskSecret(object.value, hashWithProcessKey));
  const answer = { state: "live", live, source: { from: "file", file: "live.yaml" }, readAt: 0 } as const;
  const shown = printLiveObjectWithOwners(
    { object, kind: kindOf(object.apiVersion, object.kind), names, live: answer },
    asked,
  );
  if (shown === undefined) throw new Error(`${object.kind} ${object.name} is too large`);
  return { live, ...shown };
}

/** The note on the line, or on its nearest enclosing line. */
function noteOn(lines: readonly string[], line: number): string {
  let indent = Number.POSITIVE_INFINITY;
  for (let at = line; at >= 0; at--) {
    const text = lines[at] ?? "";
    const own = text.search(/\S/);
    if (own >= indent || text.startsWith("#")) continue;
    indent = own;
    const note = / {2}# (.+)$/.exec(text)?.[1];
    if (note !== undefined) return note;
  }
  return "";
}

function leavesOf(value: Value, type: SchemaType | undefined, at: FieldPath): FieldPath[] {
  const parts = describeMergeStrategy(type, value)?.startsWith("atomic") ? [] : listValueChildren(value, type);
  return parts.length === 0 ? [at] : parts.flatMap((part) => leavesOf(part.value, part.type, [...at, part.element]));
}

/** Undefined: no owner. */
function ownersOf(live: LiveObject, at: FieldPath, { kind }: ManifestObject, type: SchemaType): string | undefined {
  const [first, ...rest] = at;
  const asData =
    kind === "Secret" && first?.kind === "field" && first.name === "data"
      ? findFieldOwners(live, [field("stringData"), ...rest], type)
      : undefined;
  const owners = [...findFieldOwners(live, at, type).owners, ...(asData?.owners ?? [])];
  return owners.length === 0
    ? undefined
    : formatList([...new Set(owners.map((entry) => getManagerDisplayName(entry, names)))], owners.length);
}

test("each value is annotated with its owners", () => {
  let compared = 0;
  for (const { file, object } of saved) {
    const { live, text } = documentOf(object);
    const { type } = kindOf(object.apiVersion, object.kind);
    const [shown] = documentsOf(text).flatMap(({ objects }) => objects);
    const { positionAt } = createLineIndex(text);
    const lines = text.split("\n");
    for (const leaf of shown === undefined ? [] : leavesOf(shown.value, type, [])) {
      const owners = ownersOf(live, leaf, object, type);
      const note = noteOn(
        lines,
        positionAt(findFieldLocations(shown as ManifestObject, leaf, type)[0]?.entry.start ?? 0).line,
      );
      const nobody = ["", "default", "not recorded"];
      expect(owners === undefined ? nobody : [owners], `${file}: ${printPath(leaf)}`).toContain(note);
      if (owners !== undefined) compared++;
    }
  }
  expect(saved.length).toBeGreaterThan(60);
  expect(compared).toBeGreaterThan(2_000);
});

test("the whole object is shown, except managedFields", () => {
  for (const { file, object } of saved.filter((one) => one.object.kind !== "Secret")) {
    const [shown] = documentsOf(documentOf(object).text).flatMap(({ objects }) => objects);
    const metadata = new Map(object.value instanceof Map ? (object.value.get("metadata") as Map<string, Value>) : []);
    metadata.delete("managedFields");
    const expected = new Map(object.value as Map<string, Value>).set("metadata", metadata);
    expect(shown !== undefined && equalValues(shown.value, expected), file).toBe(true);
  }
});

test("the requested field is located, and status is folded", () => {
  const text = readFileSync(path.resolve(import.meta.dirname, "../../../../examples/live/deployment.yaml"), "utf8");
  const [object] = documentsOf(text).flatMap(({ objects }) => objects);
  const shown = documentOf(object as ManifestObject, fieldPath("spec", "replicas"));
  const lines = shown.text.split("\n");
  expect(lines[shown.line]).toMatch(/^ {2}replicas: 5 +# the HPA$/);
  expect(shown.folded.map((line) => lines[line]?.replace(/ .*/, ""))).toEqual(["status:"]);
});

test("a huge object is not shown", () => {
  const data = new Map(Array.from({ length: 200_000 }, (_, index) => [`key${index}`, "value"]));
  const object = new Map<string, Value>([
    ["apiVersion", "v1"],
    ["kind", "ConfigMap"],
    ["data", data],
  ]);
  const live = {
    state: "live",
    live: decodeLiveObject(object),
    source: { from: "file", file: "live.yaml" },
    readAt: 0,
  } as const;
  const known = {
    object: { apiVersion: "v1", kind: "ConfigMap", name: "large", namespace: undefined },
    kind: kindOf("v1", "ConfigMap"),
    names,
    live,
  };
  expect(printLiveObjectWithOwners(known, [])).toBeUndefined();
});
