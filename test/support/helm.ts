/** A stub for Helm: it substitutes JSON values into templates, and accepts only some for `dns`. */
import path from "node:path";
import { folderWith } from "./folder.ts";

export const helmText = `const { readdirSync, readFileSync } = require("node:fs");
if (process.argv.at(-1).endsWith(".tgz")) require("node:child_process").execSync("tar xzf chart.tgz", { env: { PATH: "/usr/bin:/bin" } });
const read = (name) => JSON.parse(readFileSync(name, "utf8"));
const given = process.argv.filter((one) => one.startsWith("--values=")).map((one) => read(one === "--values=-" ? 0 : one.slice(9)));
const values = Object.assign(read("chart/values.yaml"), ...given);
if (!["Default", "None"].includes(values.dns)) {
  console.error("Error: execution error at (shop/templates/web.yaml:12:9): no such dns: " + values.dns);
  process.exit(1);
}
for (const name of readdirSync("chart/templates")) {
  const text = readFileSync("chart/templates/" + name, "utf8").replaceAll("{{ .Release.Name }}", process.argv.at(-2));
  console.log("---\\n# Source: shop/templates/" + name);
  console.log(text.replace(/{{ .Values.([.\\w]+) }}/g, (_, names) => names.split(".").reduce((at, one) => at[one], values)));
}
`;

/** A PATH on which the stub, or another program, is `helm`. */
export function pathWithHelm(program: string = helmText): string {
  const { write } = folderWith();
  return path.dirname(write("helm", `#!${process.execPath}\n${program}`, 0o755));
}
