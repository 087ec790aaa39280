import { expect, test } from "vitest";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { setValueInYamlText } from "../../../shared/manifest/setValue.ts";

const toleration = { effect: "NoSchedule", key: "spot", operator: "Exists" };

test.each<[string, string, unknown, string]>([
  [
    "a flow map",
    "- {key: a, operator: Equal, effect: B}\n",
    toleration,
    "- {key: spot, operator: Exists, effect: NoSchedule}\n",
  ],
  [
    "a padded flow map",
    "- { key: a, effect: B }\n",
    toleration,
    "- { key: spot, effect: NoSchedule, operator: Exists }\n",
  ],
  [
    "a block map",
    "- key: a\n  operator: Equal\n  effect: B\n",
    toleration,
    "- key: spot\n  operator: Exists\n  effect: NoSchedule\n",
  ],
  [
    "a flow list in a block map",
    "- from: [{pods: {app: a}}]\n",
    { from: [{ pods: { app: "b" } }] },
    "- from: [{pods: {app: b}}]\n",
  ],
  ["chosen quotes", "- name: 'a'\n  value: \"b\"\n", { name: "c", value: "d" }, "- name: 'c'\n  value: \"d\"\n"],
  ["necessary quotes, which are no style", '- value: "1"\n', { value: "on-call" }, "- value: on-call\n"],
  ["quotes that only a flow list would need", '- "--hosts=a,b"\n', "--v=2", '- "--v=2"\n'],
  ["a sibling that needs its quotes", '- "8080"\n', "debug", '- "debug"\n'],
  ["the kind of quotes, where it needs some", "- value: '1'\n", { value: "2" }, "- value: '2'\n"],
  ["an empty map, which is no style", "- pods: {}\n", { pods: { app: "b" } }, "- pods:\n    app: b\n"],
  ["a flow map, with a line break in the value", "- {run: a}\n", { run: "b\nc" }, '- {run: "b\\nc"}\n'],
])("a new item follows %s", (_, neighbour, item, expected) => {
  const text = `items:\n${neighbour}`;
  expect(setValueInYamlText(text, 0, ["items", 1], fromPlainJson(item))).toBe(text + expected);
});

test("a new item of a flow list follows its neighbour's key order and quotes", () => {
  const item = fromPlainJson({ name: "b", port: 2 });
  expect(setValueInYamlText('items: [{port: 1, name: "a"}]\n', 0, ["items", 1], item)).toBe(
    'items: [{port: 1, name: "a"}, {port: 2, name: "b"}]\n',
  );
});
