import { expect, test } from "vitest";
import { setValueInYamlText } from "../../../shared/manifest/setValue.ts";

const value = new Map([["options", [new Map([["name", "ndots"]])]]]);

test.each([
  [
    "lists not indented, as kubectl prints them",
    "spec:\n  containers:\n  - name: web\n",
    "  dnsConfig:\n    options:\n    - name: ndots\n",
  ],
  [
    "four spaces, with indented lists",
    "spec:\n    containers:\n        - name: web\n",
    "    dnsConfig:\n        options:\n            - name: ndots\n",
  ],
  [
    "CRLF line endings",
    "spec:\r\n  containers:\r\n    - name: web\r\n",
    "  dnsConfig:\r\n    options:\r\n      - name: ndots\r\n",
  ],
  [
    "brackets",
    "spec: {containers: [{name: web}]}\n",
    "spec: {containers: [{name: web}], dnsConfig: {options: [{name: ndots}]}}\n",
  ],
])("new values follow the surrounding layout: %s", (_, spec, written) => {
  const text = `apiVersion: v1\nkind: Pod\nmetadata: {name: web}\n${spec}`;
  expect(setValueInYamlText(text, 0, ["spec", "dnsConfig"], value)).toBe(
    written.startsWith("spec") ? text.replace(spec, written) : `${text}${written}`,
  );
});
