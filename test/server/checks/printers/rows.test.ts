/** The words of a plan's rows, and what is folded. */
import { describe, expect, test } from "vitest";
import { describeValues, foldRows } from "../../../../server/checks/printers/public.ts";
import type { PlanRow } from "../../../../server/checks/rules/public.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";

function createRow(before: unknown, after: unknown, base?: unknown, path = "data/file"): PlanRow {
  const toValue = (value: unknown) => (value === undefined ? undefined : fromPlainJson(value));
  const effect = base === undefined ? "changes" : "conflicts";
  return {
    path: fieldPath(...path.split("/")),
    effect,
    before: toValue(before),
    after: toValue(after),
    base: toValue(base),
  };
}

function print(...versions: Parameters<typeof createRow>): string {
  const { text, lines, foldedCount } = describeValues(createRow(...versions));
  const diff = lines.map((line) => `${line.sign} ${line.text}${line.remark ? ` <${line.remark}>` : ""}`);
  return [text, ...diff, foldedCount > 0 && `folded ${foldedCount}`].filter(Boolean).join("\n");
}

const numberLines = (length: number, stem: string) => Array.from({ length }, (_, at) => `${stem}${at}\n`).join("");

describe("a changed line stands under", () => {
  test.each([
    ["its section", "[a]\nx = 1\n[b]\nname = n\nx = @\n", "  [b]\n- x = 1\n+ x = 2"],
    ["its parent keys", "a:\n  b: 0\n  c:\n    d: 0\n    e: @\n", "  a:\n    c:\n-     e: 1\n+     e: 2"],
    [
      "its list item's name",
      "jobs:\n- every: 5s\n  job_name: a\n- every: 6s\n  depth: @\n  job_name: b\n",
      "  jobs:\n  - every: 6s\n-   depth: 1\n+   depth: 2\n    job_name: b",
    ],
    ["the name of a repeated section", "[OUT]\n  Name es\n  Port @\n", "  [OUT]\n    Name es\n-   Port 1\n+   Port 2"],
    ["its block", "http {\n  gzip on;\n  workers @;\n}\n", "  http {\n-   workers 1;\n+   workers 2;"],
  ])("%s", (_, text, expected) => expect(print(text.replace("@", "1"), text.replace("@", "2"))).toBe(expected));

  test("its flag", () => {
    expect(print(["--a", "x", "--level", "info"], ["--a", "x", "--level", "warn"])).toBe("  --level\n- info\n+ warn");
  });

  test("its script's block", () => {
    const command = (pause: number) => ["sh", "-c", `set -e\nsleep ${pause}\n`];
    expect(print(command(1), command(2))).toBe("  -c\n  |\n-   sleep 1\n+   sleep 2");
  });
});

describe("an access rule", () => {
  const rule = (resources: string[], verbs: string[]) => ({ verbs, apiGroups: [""], resources });
  const pods = rule(["pods"], ["get"]);

  test("is whole when it is added", () => {
    expect(print([pods], [pods, rule(["nodes", "nodes/proxy"], ["*"])])).toBe(
      '+ apiGroups: [""]\n+ resources: [nodes, nodes/proxy]\n+ verbs: ["*"]',
    );
  });

  test("keeps its verbs when it gains a resource", () => {
    expect(print([pods], [rule(["pods", "secrets"], ["get"])])).toBe(
      '  apiGroups: [""]\n- resources: [pods]\n+ resources: [pods, secrets]\n  verbs: [get]',
    );
  });

  test("has a dash if another one changes too", () => {
    expect(print([pods], [rule(["pods"], ["get", "list"]), rule(["nodes"], ["get"])])).toBe(
      '  - apiGroups: [""]\n    resources: [pods]\n-   verbs: [get]\n+   verbs: [get, list]\n' +
        '+ - apiGroups: [""]\n+   resources: [nodes]\n+   verbs: [get]',
    );
  });
});

describe("a conflict shows what force does to their", () => {
  test("line, before the user's change of the next one", () => {
    expect(print("size: 64\nrate: 32\n", "size: 128\nrate: 8\n", "size: 64\nrate: 8\n")).toBe(
      "- rate: 32 <theirs>\n+ rate: 8\n- size: 64\n+ size: 128",
    );
  });

  test("deletion", () => {
    expect(print("a\nc\n", "a\nb\nc\n", "a\nb\nc\n")).toBe("+ b <they removed it>");
  });

  test("item", () => {
    const routes = (path: string, weight: number) => [
      { name: "a", path },
      { name: "b", weight },
    ];
    expect(print(routes("/old", 20), routes("/new", 0), routes("/old", 0))).toBe(
      "  - name: b\n-   weight: 20 <theirs>\n+   weight: 0\n  - name: a\n-   path: /old\n+   path: /new",
    );
  });

  test("line, however many the user has changed above it", () => {
    const [mine, old] = [numberLines(30, "new"), numberLines(30, "old")];
    expect(print(`${old}rate = 32\n`, `${mine}rate = 8\n`, `${old}rate = 8\n`)).toMatch(
      /^- rate = 32 <theirs>\n\+ rate = 8\n- old0\n.*\+ new4\nfolded 50$/s,
    );
  });
});

test.each([
  [80, "80", '80 → "80"'],
  ["a ", "a", '"a " → a'],
  ["a\u200b", "a\u200e", "- a\u200b\n+ a\u200e <differs in invisible characters>"],
  [["a"], ["a"], "[a] (equal)"],
  ["a\nb", "a\nb\n", "~ (only the last line break differs)"],
  ["a\nb\n", "a\nb \n", "- b\n+ b  <differs in invisible characters>"],
  ["a\nb\r\n", "a\nb\n", "- b\n+ b <differs in invisible characters>"],
  [[{ name: "a" }, { name: "b" }], [{ name: "b" }, { name: "a" }], "~ (new order)"],
])("%j and %j never look alike without a remark", (before, after, expected) =>
  expect(print(before, after)).toBe(expected),
);

describe("what is counted", () => {
  test("the lines after the twelfth, comments first", () => {
    const text = print("a\nb\n", `a\nb\n${numberLines(20, "# ")}${numberLines(12, "x")}`);
    expect(text).toBe(`${numberLines(12, "+ x")}folded 20`);
  });

  test("a line of data, which keeps its key and its difference", () => {
    const line = (last: string) => `--feature-gates=${"Gate=true,".repeat(80)}Last=${last}`;
    expect(print([line("on")], [line("off")])).toMatch(
      /^- --feature-gates=….*Last=on\n\+ --feature-gates=….*Last=off\nfolded 2$/,
    );
  });

  test("the digest of an image with another tag", () => {
    expect(print("web:1@sha256:aa", "web:2@sha256:bb", undefined, "spec/image")).toBe("1 → 2\nfolded 1");
  });

  const fold = (kind: string, rows: PlanRow[], hasOnlyOwnChanges = false) => {
    const folded = foldRows([{ kind, name: "web", restartsPods: kind === "Deployment", hasOnlyOwnChanges, rows }], {});
    return { ...folded, sections: folded.sections.flatMap((section) => section.rows.map(({ name }) => name)) };
  };

  test("a checksum and a version label, unless the chart's version stays", () => {
    const rows = [
      createRow("0a1b2c3d", "4e5f6a7b", undefined, "spec/template/metadata/annotations/checksum"),
      createRow("ring", "maglev", undefined, "spec/template/metadata/annotations/hash-policy"),
      createRow("web-1", "web-2", undefined, "metadata/labels/chart"),
    ];
    expect(fold("Deployment", rows)).toMatchObject({ sections: ["template.annotations.hash-policy"], foldedCount: 2 });
    expect(fold("Deployment", rows, true)).toMatchObject({ sections: { length: 3 }, foldedCount: 0 });
  });

  test("a checksum that restarts nothing", () => {
    const row = createRow("0a1b2c3d", "4e5f6a7b", undefined, "metadata/annotations/checksum");
    expect(fold("Service", [row])).toEqual({ sections: [], counts: ["Service web: checksums change"], foldedCount: 1 });
  });

  test("the schema in a CRD's conflict, whose row stays", () => {
    const versions = (type: string) => [{ name: "v1", schema: { type } }];
    const row = createRow(versions("a"), versions("b"), null, "spec/versions");
    expect(fold("CustomResourceDefinition", [row])).toEqual({ sections: ["versions"], counts: [], foldedCount: 1 });
  });

  test("a CRD's schema, and not which versions it serves", () => {
    const versions = (type: string, served: boolean) => [{ name: "v1", served, schema: { type } }];
    const foldCrd = (served: boolean) =>
      fold("CustomResourceDefinition", [
        createRow(versions("a", true), versions("b", served), undefined, "spec/versions"),
      ]);
    expect(foldCrd(true)).toEqual({ sections: [], counts: ["CRD web: its schema changes"], foldedCount: 1 });
    expect(foldCrd(false)).toMatchObject({ sections: ["versions"], foldedCount: 1 });
  });
});

test.each([
  ["data/metadata", "metadata"],
  ["metadata/labels/metadata", "labels.metadata"],
  ["spec/template/metadata/labels/app", "template.labels.app"],
  ["spec/jobTemplate/metadata/labels/app", "jobTemplate.labels.app"],
  ["spec/service/metadata/labels/app", "service.metadata.labels.app"],
  ["spec/containers/limits/memory", "containers.limits.memory"],
])("%s is named %s", (path, name) => expect(nameFieldBriefly(fieldPath(...path.split("/")))).toBe(name));
