import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const map = "x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name]";
const atomic = "x-kubernetes-list-type: atomic";
const items = "items: {type: object, required: [name], properties: {name: {type: string}, port: {type: integer}}}";
const list = (type: string): string => `{type: array, ${type === "" ? "" : `${type}, `}${items}}`;

interface Version {
  readonly name?: string;
  readonly served?: boolean;
  readonly properties?: readonly string[];
  /** Expected findings below lines of the version, by the line's first word. */
  readonly marks?: Readonly<Record<string, string>>;
}

/** A CRD, with the findings expected at its lines. */
function definition(versions: readonly Version[], marks: Readonly<Record<string, string>> = {}): string {
  const marked = (line: string, mark: string | undefined): string => {
    const key = /^ *(?:- )?/.exec(line)?.[0].length ?? 0;
    const word = /^[\w-]+/.exec(line.slice(key))?.[0] ?? "";
    return mark === undefined ? line : `${line}\n${" ".repeat(key)}${"^".repeat(word.length)} ${mark}`;
  };
  const lines = versions.flatMap(({ name = "v1", served = true, properties = [], marks: own = {} }) =>
    [
      `    - name: ${name}`,
      `      served: ${served}`,
      "      storage: true",
      "      schema:",
      "        openAPIV3Schema:",
      "          type: object",
      "          properties:",
      ...properties.map((property) => `            ${property}`),
    ].map((line) => marked(line, own[/[\w-]+(?=:)/.exec(line)?.[0] ?? ""])),
  );
  return `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: proxies.shop.example.org
spec:
  group: shop.example.org
  scope: Namespaced
  names: {plural: proxies, singular: proxy, kind: Proxy}
${marked("  versions:", marks.versions)}
${lines.join("\n")}
`;
}

const live = (versions: readonly Version[], more = ""): string => `//- live
${definition(versions)
  .slice(definition(versions).indexOf("spec:"))
  .replace(/^( {2}\w+:.*)$/gm, "$1 # @ci")}${more}`;

const against = (manifest: string, current: string, options = "manager=ci"): void =>
  checkDiagnostics(`\n//- manifest ${options}\n${manifest}${current}`);
const hint = "hint crd-list-type";
const warning = "warning crd-ownership-change";

describe("a list of named objects without a list type", () => {
  test("in a new CRD", () =>
    against(
      definition([
        { properties: [`servers: ${list("")}`], marks: { servers: `${hint} all of servers … the key name` } },
      ]),
      "",
    ));
  test("when the live CRD cannot be read", () =>
    against(
      definition([{ properties: [`servers: ${list("")}`], marks: { servers: hint } }]),
      "//- live state=denied\n",
    ));
  test("newly added to an existing CRD", () =>
    against(
      definition([{ properties: [`old: ${list("")}`, `servers: ${list("")}`], marks: { servers: hint } }]),
      live([{ properties: [`old: ${list("")}`] }]),
    ));
  test("in each version", () =>
    against(
      definition(
        ["v1", "v2"].map((name) => ({ name, properties: [`servers: ${list("")}`], marks: { servers: hint } })),
      ),
      "",
    ));
  test("below additionalProperties", () =>
    against(
      definition([
        {
          properties: [`zones: {type: object, additionalProperties: {type: object, properties: {a: ${list("")}}}}`],
          marks: {},
        },
      ]).replace(
        /(\n {12})(zones: .*)\{a: (.*)\}\}\}\n/,
        `$1$2{\n              a: $3}}}\n              ^ ${hint} zones[*].a\n`,
      ),
      "",
    ));
  test("many lists give one finding", () => {
    const properties = Array.from({ length: 300 }, (_, number) => `list${number}: ${list("")}`);
    const words = "300 of them … (list0, list1, list2, list3 and 296 more)";
    against(definition([{ properties, marks: { openAPIV3Schema: `${hint} ${words}` } }]), "");
  });
});

describe("no finding about a missing list type", () => {
  const quiet: Readonly<Record<string, string>> = {
    "the list type is declared": list(atomic),
    "the items have no name":
      "{type: array, items: {type: object, required: [port], properties: {port: {type: integer}}}}",
    "the name is optional": "{type: array, items: {type: object, properties: {name: {type: string}}}}",
    "of scalars": "{type: array, items: {type: string}}",
    "inside a list that is atomic": `{type: array, ${atomic}, items: {type: object, properties: {a: ${list("")}}}}`,
    "inside a map that is atomic": `{type: object, x-kubernetes-map-type: atomic, properties: {a: ${list("")}}}`,
    "an invalid schema": "[1, {type: array}]",
  };
  test.each(Object.entries(quiet))("%s", (_, property) => {
    const manifest = `\n//- manifest manager=ci\n${definition([{ properties: [`servers: ${property}`] }])}`;
    const codes = readFixture(manifest).snapshots.flatMap((one) => checkSnapshot(one).map(({ code }) => code));
    expect(codes.filter((code) => code.startsWith("crd-"))).toEqual([]);
  });
  test("the live CRD has none either", () =>
    against(definition([{ properties: [`servers: ${list("")}`] }]), live([{ properties: [`servers: ${list("")}`] }])));
  test("text that does not parse", () =>
    against(`${definition([{ properties: [`servers: ${list("")}`] }])}  x: [\n`, ""));
  test("a kind other than CustomResourceDefinition", () =>
    checkDiagnostics(`
//- manifest manager=ci
kind: ConfigMap
data: {versions: "[{name: v1}]"}
`));
});

describe("CRD changes that affect existing managedFields", () => {
  const change = (was: string, is: string, keyword: string, words: string) =>
    against(
      definition([
        {
          properties: ["servers:", ...is.split("\n").map((line) => `  ${line}`)],
          marks: { [keyword]: `${warning} ${words}` },
        },
      ]),
      live([{ properties: ["servers:", ...was.split("\n").map((line) => `  ${line}`)] }]),
    );
  const typed = (...keywords: readonly string[]): string => ["type: array", ...keywords, items].join("\n");
  const keyed = (...keys: readonly string[]): string =>
    typed("x-kubernetes-list-type: map", `x-kubernetes-list-map-keys: [${keys.join(", ")}]`);

  test("a keyed list becomes atomic", () =>
    change(
      keyed("name"),
      typed(atomic),
      "x-kubernetes-list-type",
      "servers … live merged by name, file atomic … set an item … fail",
    ));
  test("a keyed list loses its type: one finding only", () =>
    change(keyed("name"), typed(), "servers", "live merged by name, file atomic"));
  test("an atomic list becomes keyed", () =>
    change(
      typed(atomic),
      keyed("name"),
      "x-kubernetes-list-type",
      "live atomic, file merged by name … will stay in the list",
    ));
  test("the list's keys change", () =>
    change(
      keyed("name"),
      keyed("name", "port"),
      "x-kubernetes-list-map-keys",
      "live merged by name, file merged by name and port … old managedFields entries",
    ));
  test("a map becomes atomic", () =>
    change(
      "type: object\nadditionalProperties: {type: string}",
      "type: object\nx-kubernetes-map-type: atomic\nadditionalProperties: {type: string}",
      "x-kubernetes-map-type",
      "live granular, file atomic … set a key",
    ));
  test("many changes give one finding", () => {
    const properties = (type: string) => Array.from({ length: 40 }, (_, number) => `list${number}: ${list(type)}`);
    const words = "40 lists and maps of version v1 … (list0, list1, list2, list3 and 36 more)";
    against(
      definition([{ properties: properties(atomic), marks: { openAPIV3Schema: `${warning} ${words}` } }]),
      live([{ properties: properties(map) }]),
    );
  });

  test("a version is removed", () =>
    against(
      definition([{}], { versions: `${warning} remove shop.example.org/v1beta1 … served: false` }),
      live([{}, { name: "v1beta1" }]),
    ));
  test("a stored version is removed", () =>
    against(
      definition([{}], {
        versions: "error crd-ownership-change Apply will fail: v1beta1 … storedVersions … rewrite the stored objects",
      }),
      live([{}, { name: "v1beta1" }], "status: {storedVersions: [v1beta1, v1]}\n"),
    ));
  test("a version is not served any more", () =>
    against(
      definition([
        {},
        { name: "v1beta1", served: false, marks: { served: `${warning} stop serving shop.example.org/v1beta1` } },
      ]),
      live([{}, { name: "v1beta1" }]),
    ));
});

describe("no finding about existing managedFields", () => {
  const keyed = [{ properties: [`servers: ${list(map)}`] }];
  const other = [{ properties: [`servers: ${list(atomic)}`] }];
  test("nothing changes", () => against(definition(keyed), live(keyed)));
  test("a version is added", () => against(definition([{}, { name: "v2" }]), live([{}])));
  test("an implicitly atomic list is declared atomic", () =>
    against(definition(other), live([{ properties: [`servers: ${list("")}`] }])));
  test("a change inside an atomic list", () => {
    const outer = (inner: string): Version[] => [
      { properties: [`a: {type: array, ${atomic}, items: {type: object, properties: {b: ${list(inner)}}}}`] },
    ];
    against(definition(outer(map)), live(outer(atomic)));
  });
  test("the live CRD is stale", () =>
    against(definition(other), live(keyed).replace("//- live", "//- live state=stale")));
  test("the live CRD cannot be read", () => against(definition(other), "//- live state=denied\n"));
  test("the version name is a placeholder", () => against(definition([{ name: "<VERSION>" }]), live([{}])));
  test("text that does not parse", () => against(`${definition(other)}  x: [\n`, live(keyed)));
});
