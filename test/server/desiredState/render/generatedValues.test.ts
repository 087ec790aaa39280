/** YAML that a generator reads from a file keeps the positions that it has in that file. */
import { expect, test } from "vitest";
import { fieldAt, parseEmbeddedYaml } from "../../../../server/desiredState/deployers/locatedFields.ts";
import { toLocatedValue } from "../../../../server/desiredState/render/kustomize/sources.ts";
import { locateValue } from "../../../../server/desiredState/render/locatedValues.ts";
import type { FieldSource } from "../../../../server/desiredState/render/model.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";

const variable = "$" + "{HOST}";

/** The text at which `size` is located, and whether a fix may edit it. */
function locateSize(written: string, built: string): readonly [string, boolean] | undefined {
  const source: FieldSource = {
    file: "values.yaml",
    value: { start: 0, end: written.length },
    key: undefined,
    isText: true,
    around: undefined,
  };
  const object = { value: fromPlainJson({ data: { values: built } }), sources: new Map([["/data/values", source]]) };
  const data = fieldAt(toLocatedValue(object, new Map([["values.yaml", written]])), "data", "values");
  const size = data && fieldAt(parseEmbeddedYaml(data)[0], "size");
  const range = size && locateValue(size).value;
  return range && [written.slice(range.start, range.end), size.text.isSingleRange !== true];
}

test.each([
  ["as written", "host: a\r\nsize: 3\r\n", "host: a\r\nsize: 3\r\n", ["3", true]],
  ["below a variable", `host: ${variable}\nsize: 3\n`, "host: a\nsize: 3\n", ["3", true]],
  ["from a variable", `host: a\nsize: ${variable}\n`, "host: a\nsize: 3\n", [variable, false]],
  ["in a text that is YAML only once substituted", `{size: ${variable}}`, "{size: 3}", [`{size: ${variable}}`, false]],
])("locates a value %s", (_, written, built, expected) => {
  expect(locateSize(written, built)).toEqual(expected);
});
