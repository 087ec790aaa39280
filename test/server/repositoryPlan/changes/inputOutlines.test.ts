/** The outlines of inputs that are not YAML name what changed, and show nothing that may be secret. */
import { expect, test } from "vitest";
import {
  outlineDefinitions,
  outlineJsonnet,
  outlineVariables,
} from "../../../../server/repositoryPlan/changes/inputOutlines.ts";

test.each([
  ["plain variables", "# planted\nexport A=planted\r\nimage = planted\n", "A: (hidden)\nimage: (hidden)\n"],
  [
    "a quoted value of several lines",
    'KEY="first\nplanted=x\nplanted=\\"\nlast"\nB="b" # c\nC=c',
    "KEY: (hidden)\nB: (hidden)\nC: (hidden)\n",
  ],
  ["pasted base64", "KEY=-----BEGIN\nplanted\nplanted=\nplanted==\n", "KEY: (hidden)\n(other lines): (hidden)\n"],
  ["SOPS's metadata", "A=ENC[planted]\nsops_mac=ENC[planted]\n", "A: (hidden)\n"],
])("the outline of an env file with %s hides its values", (_, text, outline) =>
  expect(outlineVariables("", text).after).toBe(outline),
);

test("a helper file has an entry for the text before its first definition", () =>
  expect(outlineDefinitions("", 'planted\n{{ define "a.b" -}}planted{{ end }}').after).toBe(
    '(other lines): (hidden)\ndefine "a.b": (hidden)\n',
  ));

test.each([
  [
    "lists",
    "{ containers: [{ image: 'a:1' }, { 'image': \"b:2\" }] }",
    "containers[0].image: a:1\ncontainers[1].image: b:2\n",
  ],
  [
    "locals and code",
    "local tag = 'v1'; f(x) + { image: 'a:' + planted }",
    "tag: v1\n(top level): (hidden)\nimage: (hidden)\n",
  ],
  ["comments", "{ // planted: 1,\n /* , planted: 1 */ # , planted: 1\n port: 80 }", "port: 80\n"],
  [
    "strings",
    "{ a: 'x\\', planted: 1', b: @'x\\', c: |||\n  x ||| , planted: 1\n|||, port: 80 }",
    "a: (hidden)\nb: (hidden)\nc: (hidden)\nport: 80\n",
  ],
  [
    "an assertion",
    "{ assert 'planted': 'planted', a: b['planted':] }",
    "(top level): (hidden)\na: (hidden)\na[0]: (hidden)\n",
  ],
  ["a Secret", "k.secret.new({ port: 'planted' })", "(top level): (hidden)\nport: (hidden)\n"],
])("the outline of Jsonnet with %s shows no secret", (_, text, outline) =>
  expect(outlineJsonnet("", text)?.after).toBe(outline),
);

test("Jsonnet that is nested too deeply has no outline", () =>
  expect(outlineJsonnet("", "[".repeat(100_000))).toBeUndefined());
