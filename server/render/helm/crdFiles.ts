/** Takes the files of `crds/` out of Helm's output. Only Helm knows which subcharts are enabled, and parsing the files can take seconds. */
import { type Chart, findTemplate } from "./chart.ts";
import { getText } from "./chartFiles.ts";
import type { HelmResult } from "./model.ts";

const byteOrderMark = Buffer.from("\uFEFF");

/** Helm prints these files first and verbatim. They are skipped by their length, since they may hold Source comments of their own. */
export function separateCrdFiles(output: Buffer, chart: Chart): HelmResult {
  const crds = new Set<string>();
  let rest = output;
  for (;;) {
    const [header = "", printed = ""] = /^---\n# Source: (.*)\n/.exec(rest.toString("utf8", 0, 4096)) ?? [];
    const found = findTemplate(chart, printed.replaceAll("\\", "/"));
    const file = found?.name.startsWith(`${found.scope.folder}crds/`) ? chart.files.get(found.name) : undefined;
    if (file === undefined) return { output: rest.toString("utf8"), crds: [...crds] };
    crds.add(getText(file));
    const skipped = file.content.subarray(0, byteOrderMark.length).equals(byteOrderMark) ? byteOrderMark.length : 0;
    rest = rest.subarray(Buffer.byteLength(header) + file.content.length - skipped + 1);
  }
}
