import { expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { replaceFormerSecrets } from "../../../shared/masking/formerSecrets.ts";

const hook = { name: "HOOK", valueFrom: { secretKeyRef: { name: "web", key: "hook" } } };
const url = (value: string) => ({ name: "URL", value });

test.each([
  ["a part of a variable", { env: [url("a/old/b")] }, { env: [hook, url("a/$(HOOK)/b")] }, { env: [url("a/*/b")] }],
  ["a whole variable", { env: [url("c/old")] }, { env: [hook, url("a/$(HOOK)")] }, { env: [url("*")] }],
  [
    "the Secret's variable",
    { env: [{ name: "HOOK", value: "old" }] },
    { env: [hook] },
    { env: [{ name: "HOOK", value: "*" }] },
  ],
  [
    "an argument, by way of another variable",
    { args: ["--level=info", "--to=old"] },
    { env: [hook, url("$(HOOK)")], args: ["--to=$(URL)", "--level=debug"] },
    { args: ["--level=info", "--to=*"] },
  ],
  [
    "the argument after a flag",
    { args: ["-a", "old", "ping"] },
    { envFrom: [{ secretRef: { name: "web" } }], args: ["-v", "-a", "$(WORD)", "pong"] },
    { args: ["-a", "*", "ping"] },
  ],
  [
    "a script's line",
    { args: ["cd a\nrun old"] },
    { env: [hook], args: ["cd b\nrun $HOOK"] },
    { args: ["cd a\nrun *"] },
  ],
  ["no variable of a Secret", { args: ["old"] }, { env: [hook, url("a")], args: ["$(URL)"] }, { args: ["old"] }],
  [
    "no field that had it already",
    { args: ["a/$(HOOK)"] },
    { env: [hook], args: ["b/$(HOOK)"] },
    { args: ["a/$(HOOK)"] },
  ],
])("hides %s", (_, former, current, expected) => {
  const replaced = replaceFormerSecrets(fromPlainJson(former), fromPlainJson(current), () => "*");
  expect(JSON.parse(printJson(replaced))).toEqual(expected);
});
