/**
 * Estimates the Secret in which Helm stores a revision: JSON with the manifest, the values and the root chart's files,
 * gzipped and in base64. Subcharts are not stored. Counterpart in Go: `encodeRelease`.
 */
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { parseGlob } from "../../../../shared/manifest/glob.ts";
import type { OversizedRelease } from "../model.ts";
import { getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

const maxReleaseBytes = 1024 * 1024;

/** The estimate's relative error: it lacks some metadata, and Go compresses a little differently. */
const tolerance = 0.02;
/** Flux leaves these files out of what it takes from Git, unless its source says otherwise. */
const fluxIgnoredPattern = /\.(?:jpe?g|gif|png|wmv|flv|tar\.gz|zip)$/;

export async function findOversizedRelease(
  { release, chart, layers }: HelmInputs,
  manifest: string,
): Promise<OversizedRelease | undefined> {
  if (release.operation === "template") return undefined;
  const isFolder = chart.files.get("Chart.yaml")?.isPacked !== true;
  const isPackedByFlux = isFolder && release.deployer !== undefined;
  const ignoreFile = isFolder ? chart.files.get(".helmignore") : undefined;
  const files = [...chart.files].filter(
    ([name]) =>
      !/^(?:charts\/|(?:Chart|values)\.yaml$)/.test(name) && !(isPackedByFlux && fluxIgnoredPattern.test(name)),
  );
  const values = layers
    .filter(({ name }) => !name.startsWith("chart/charts/"))
    .map(({ content }) => content.replace(/^[ \t]*#.*/gm, ""))
    .join("");
  // Skip the compression for a small release. A file is base64-encoded twice, which less than doubles its size, and
  // gzip only shrinks it.
  if (
    files.reduce((sum, [, { content }]) => sum + content.length, manifest.length + values.length) <
    maxReleaseBytes / 2
  )
    return undefined;
  const isIgnored = parseHelmIgnore(ignoreFile === undefined ? "" : getChartFileText(ignoreFile));
  const parts = [
    ...files
      .filter(([name]) => !isIgnored(name))
      .map(([name, { content }]) => ({
        name,
        isFile: true,
        text: JSON.stringify({ name, data: content.toString("base64") }),
      })),
    { name: "the values", isFile: false, text: values },
    { name: "the manifest", isFile: false, text: JSON.stringify(manifest) },
  ];
  const record = parts.map(({ text }) => text).join();
  // Try gzip's fastest level first, which gives an upper bound on the compressed size.
  if ((await measure(record, 1)) < maxReleaseBytes) return undefined;
  const bytes = await measure(record, record.length > 32 * maxReleaseBytes ? 6 : 9);
  if (bytes < maxReleaseBytes) return undefined;
  const candidates = parts.toSorted((a, b) => b.text.length - a.text.length).slice(0, 10);
  const measured = await Promise.all(
    candidates.map(async ({ text, ...part }) => ({ ...part, bytes: await measure(text, 6) })),
  );
  const largestParts = measured
    .sort((a, b) => b.bytes - a.bytes)
    .filter((part, index) => index === 0 || part.bytes > bytes / 50);
  return {
    bytes,
    isCertain: bytes > maxReleaseBytes * (1 + tolerance) && !isPackedByFlux,
    parts: largestParts.slice(0, 3),
  };
}

async function measure(text: string, level: number): Promise<number> {
  return ((await promisify(gzip)(text, { level })).length * 4) / 3;
}

/**
 * Parses .helmignore into a test for a file's name. Unlike in Git, a rule with "!" ignores whatever it does not match.
 * An unsupported rule is assumed to match, so that it cannot cause a false `release-too-large` error.
 */
function parseHelmIgnore(text: string): (name: string) => boolean {
  const lines = ["templates/.?*", ...text.split("\n", 1_000).map((line) => line.trim())].filter((line) =>
    /^[^#]/.test(line),
  );
  const rules = lines.map((line) => {
    const pattern = line.replace(/^!/, "").replace(/\/$/, "");
    const glob = parseGlob(pattern.replace(/^\//, "").replace(/\[[^\]]{1,100}\]/g, "?"));
    return (segments: readonly string[], isFolder: boolean): boolean => {
      const isMatch =
        (isFolder || !line.endsWith("/")) &&
        glob.test(pattern.includes("/") ? segments.join("/") : (segments.at(-1) ?? ""));
      return /[\\{]/.test(pattern) || isMatch !== line.startsWith("!");
    };
  });
  return (name) => {
    const segments = name.split("/");
    return segments.some((_, index) =>
      rules.some((rule) => rule(segments.slice(0, index + 1), index + 1 < segments.length)),
    );
  };
}
