/** Loads the chart of an entry with `chart: installed` from the last release. */

import path from "node:path";
import { RenderError } from "../model.ts";
import type { RenderContext } from "../renderer.ts";
import type { ChartFiles } from "./chartFiles.ts";
import type { DeclarationLocation, Release } from "./release.ts";

interface InstalledChart {
  readonly files: ChartFiles;
  /** No such folder exists. It only gives the files their names. */
  readonly location: string;
  readonly unknownDefaults: readonly (readonly string[])[];
  readonly note: string;
}

/** Throws `RenderError`. */
export async function readInstalledChart(
  release: Release,
  declaredAt: DeclarationLocation,
  readLastRelease: RenderContext["readLastRelease"],
): Promise<InstalledChart> {
  const { answer } = (await readLastRelease?.(release)) ?? {};
  if (answer !== undefined && "problem" in answer)
    throw new RenderError("remote", answer.problem, declaredAt, { nextStep: "Name the chart's repository" });
  const chart = answer?.chart;
  if (chart === undefined)
    throw new RenderError("remote", `its chart is in release ${release.name}, which was not read`, declaredAt, {
      nextStep: { text: "Pass --read-release, or name the chart's repository", flag: "read-release" },
    });
  if (chart.unpack === undefined)
    throw new RenderError("remote", `release ${release.name} holds only a part of its chart`, declaredAt, {
      nextStep: "Name the chart's repository",
    });
  const { files, unknownDefaults } = chart.unpack();
  const location = path.join(declaredAt.file, release.name);
  return {
    files: new Map(
      [...files].map(([name, content]) => [name, { file: path.join(location, name), content, isPacked: true }]),
    ),
    location,
    unknownDefaults,
    note: `rendered with the installed chart, ${chart.name} ${chart.version}`,
  };
}
