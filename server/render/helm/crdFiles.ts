/**
 * Separates the files of `crds/` from Helm's output. They are taken from the output because only Helm knows which subcharts are enabled,
 * and are not parsed because that can take seconds.
 */
import { type Chart, findTemplate } from "./chart.ts";
import { getChartFileText } from "./chartFiles.ts";
import type { HelmResult } from "./model.ts";

const byteOrderMark = Buffer.from("\uFEFF");

/**
 * Splits off the `crds/` files, which Helm prints first and verbatim. Each is skipped by its byte length, since it may contain `# Source:`
 * comments of its own.
 */
export function separateCrdFiles(output: Buffer, chart: Chart): HelmResult {
  const crds = new Set<string>();
  let remainingOutput = output;
  for (;;) {
    const [header = "", printedName = ""] = /^---\n# Source: (.*)\n/.exec(remainingOutput.toString("utf8", 0, 4096)) ?? [];
    const { name, scope, file } = findTemplate(chart, printedName.replaceAll("\\", "/")) ?? {};
    if (file === undefined || !name?.startsWith(`${scope?.folder}crds/`))
      return { output: remainingOutput.toString("utf8"), crds: [...crds] };
    crds.add(getChartFileText(file));
    const bomLength = file.content.subarray(0, byteOrderMark.length).equals(byteOrderMark) ? byteOrderMark.length : 0;
    remainingOutput = remainingOutput.subarray(Buffer.byteLength(header) + file.content.length - bomLength + 1);
  }
}
