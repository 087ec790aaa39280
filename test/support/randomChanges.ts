/** Random manifests in block and flow style, each with one change and the object that it must result in. */
import * as fc from "fast-check";
import { Document, isCollection, isScalar, visit } from "yaml";
import type { FieldChange } from "../../server/checks/resolutions/public.ts";
import { type FieldPath, fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { fromPlainJson, type Value } from "../../shared/fieldpath/value.ts";

export interface RandomChange {
  readonly text: string;
  readonly change: FieldChange;
  readonly expected: Value;
}

const word = fc.constantFrom<string>(
  "a",
  "b",
  "on",
  "1.10",
  "x: y",
  "# z",
  "it's",
  "[q]",
  "one\ntwo\n",
  "one\ntwo",
  " in\ndent\n",
  "end\n\n",
);
const names = fc.shuffledSubarray(["A", "B", "C", "D"], { minLength: 1 });
const toleration = fc.record(
  { key: word, value: word, effect: word },
  { requiredKeys: ["key"], noNullPrototype: true },
);
const parts = fc.record({
  annotations: names
    .chain((keys) => fc.tuple(...keys.map((key) => word.map((value) => [key, value] as const))))
    .map(Object.fromEntries),
  args: fc.array(word, { minLength: 1, maxLength: 4 }),
  env: names.chain((keys) => fc.tuple(...keys.map((name) => word.map((value) => ({ name, value }))))),
  tolerations: fc.array(toleration, { minLength: 1, maxLength: 3 }),
});
type Parts = Partial<typeof parts extends fc.Arbitrary<infer Generated> ? Generated : never>;

const itemPath = (name: string): FieldPath => [{ kind: "key", keys: [{ name: "name", value: name }] }];
const containerPath = [...fieldPath("spec", "containers"), ...itemPath("app")];
const pathsByPart: Readonly<Record<keyof Parts, FieldPath>> = {
  annotations: fieldPath("metadata", "annotations"),
  args: [...containerPath, ...fieldPath("args")],
  env: [...containerPath, ...fieldPath("env")],
  tolerations: fieldPath("spec", "tolerations"),
};

function toPod({ annotations, args, env, tolerations }: Parts): unknown {
  const containers = [{ name: "app", args, image: "app:1", env }];
  return JSON.parse(
    JSON.stringify({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "web", annotations },
      spec: { containers, tolerations },
    }),
  );
}

/** The changes of one part, each with the part's new value. */
function listChanges(
  before: Parts,
  other: Required<Parts>,
  name: keyof Parts,
  position: number,
): readonly [FieldChange, unknown][] {
  const path = pathsByPart[name];
  const { annotations = {}, env = [] } = before;
  const changes: [FieldChange, unknown][] = [
    [{ path, live: fromPlainJson(other[name]) }, other[name]],
    [{ path, live: undefined }, undefined],
  ];
  const value = other.args[0] ?? "";
  if (name === "annotations") {
    const keyPath = [...path, ...fieldPath("A")];
    const { A: _, ...rest } = annotations;
    changes.push([
      { path: keyPath, live: value },
      { ...annotations, A: value },
    ]);
    changes.push([{ path: keyPath, live: undefined }, Object.keys(rest).length === 0 ? undefined : rest]);
  }
  if (name === "env") {
    const item = { name: "NEW", value };
    const rest = env.filter((variable) => variable.name !== "A");
    changes.push([
      { path: [...path, ...itemPath("NEW")], live: fromPlainJson(item) },
      env.toSpliced(position % (env.length + 1), 0, item),
    ]);
    changes.push([{ path: [...path, ...itemPath("A")], live: undefined }, rest.length === 0 ? undefined : rest]);
  }
  const items = name === "args" || name === "tolerations" ? before[name] : undefined;
  if (items !== undefined) {
    const index = position % items.length;
    const rest = items.filter((_, itemIndex) => itemIndex !== index);
    changes.push([
      { path: [...path, { kind: "index", index }], live: undefined },
      rest.length === 0 ? undefined : rest,
    ]);
  }
  return changes;
}

function printInRandomStyle(object: unknown, choices: readonly number[]): string {
  let count = 0;
  const choose = (options: number): number => (choices[count++ % choices.length] ?? 0) % options;
  const document = new Document(object, { version: "1.1" });
  visit(document, (key, node, ancestors) => {
    const isInFlow = ancestors.some((ancestor) => isCollection(ancestor) && ancestor.flow);
    if (isCollection(node) && ancestors.length > 1) node.flow = choose(5) === 0;
    if (!isScalar(node) || key === "key") return;
    const isMultiLine = String(node.value).includes("\n");
    if (choose(4) === 0 || (isInFlow && isMultiLine) || /^ |\n\n/.test(String(node.value))) node.type = "QUOTE_DOUBLE";
    if (node.value === "app:1" && !isInFlow) node.comment = " stays";
    else if (choose(5) === 0 && !isInFlow && !isMultiLine) node.comment = " note";
  });
  const text = `# top\n${document.toString({ directives: false, indentSeq: choose(2) === 0, indent: 2 + 2 * choose(2), lineWidth: 0 })}# end\n`;
  return choose(6) === 0 ? text.replaceAll("\n", "\r\n") : text;
}

export const randomChange: fc.Arbitrary<RandomChange> = fc
  .record({
    all: parts,
    other: parts,
    name: fc.constantFrom<keyof Parts>("annotations", "args", "env", "tolerations"),
    isMissing: fc.nat(5).map((number) => number === 3),
    pick: fc.nat(11),
    position: fc.nat(11),
    choices: fc.array(fc.nat(59), { minLength: 23, maxLength: 23 }),
  })
  .map(({ all, other, name, isMissing, pick, position, choices }) => {
    const before: Parts = isMissing ? { ...all, [name]: undefined } : all;
    const changes = listChanges(before, other, name, position);
    const [change, value] = changes[pick % changes.length] as [FieldChange, unknown];
    return {
      text: printInRandomStyle(toPod(before), choices),
      change,
      expected: fromPlainJson(toPod({ ...before, [name]: value })),
    };
  });
