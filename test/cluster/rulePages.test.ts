/**
 * The examples of the rules that need Helm and a cluster print the report that their pages show. In an example, `do`
 * and `given` are shell commands, of which the page shows only the former. After rewording, `-u` updates the reports,
 * and `npm run generate` the pages.
 *
 * @module-tag nightly
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { test } from "vitest";
import { readSections } from "../../scripts/ruleDocs.ts";
import { getPostRendererFiles } from "../../server/io/files/public.ts";
import { postRendererScript } from "../../shared/manifest/postRendererTexts.ts";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const folder = path.resolve(import.meta.dirname, "../data/rulesOnServer");

test.for(readdirSync(folder))("%s", async (name, { expect }) => {
  const file = path.join(folder, name);
  const example = readFileSync(file, "utf8");
  const sections = readSections(example);
  const project = createHelmProject(sharedServer(), "helm4");
  const { namespace } = project;
  await project.kubectl(`create namespace ${namespace}`);
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  for (const { name: kind, options, lines } of sections) {
    const text = `${lines.join("\n")}\n`;
    if (kind === "file") project.write(options.join(" "), text);
    // The script is the same for every release, so an example shows only its patches.
    if (kind === "file" && options[0]?.endsWith("/patches.yaml"))
      project.write(getPostRendererFiles(path.dirname(options[0])).script, postRendererScript);
    if (kind === "do" || kind === "given")
      await project.runCommand(`set -e\n${text.replace(/\b(?:helm|kubectl)(?= )/g, `$& -n ${namespace}`)}`);
  }
  const line = sections.at(-1)?.options.slice(1).join(" ") ?? "";
  const { stdout } = await project.printReport(line);
  const report = stdout.replaceAll(project.root, "/repo").replaceAll(namespace, "shop");
  expect((await project.printReport(`--verbose ${line}`)).stdout).toContain(`[${path.basename(name, ".txt")}]`);
  await expect(example.replace(/(^\/\/- run [^\n]*\n).*/ms, (_, command) => command + report)).toMatchFileSnapshot(
    file,
  );
});
