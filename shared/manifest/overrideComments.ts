/**
 * The comments that mark an override which we wrote, in a post-renderer or an overlay. Invariant: a released spelling is
 * always recognized.
 */

/** What an override hides the value of. */
export type OverriddenSource = "chart" | "base";

/** The first comment of a patch. `writers` are field managers, and `time` is that of their write. */
export function composePatchOrigin(writers: readonly string[], time: string | undefined): string {
  const names = writers.map((name) => name.replace(/[^\w.-]/g, "_").slice(0, 60)).join(", ");
  const date = /^\d{4}-\d\d-\d\d/.exec(time ?? "")?.[0];
  return `# Keeps a change ${names === "" ? "made in the cluster" : `by ${names}`}${date ? `, since ${date}` : ""}.`;
}

const digestLinePattern = /^( *# Digest of the (?:chart|base)'s own value: )([\da-f]{8})(?=\r?$)/m;

/** The comment that records the values which an override hides. */
export function composeDigestComment(source: OverriddenSource, digest: string): string {
  return `# Digest of the ${source}'s own value: ${digest}`;
}

/** The first recorded digest in a text, with the offset of its line. */
export function findDigest(text: string): { readonly digest: string; readonly offset: number } | undefined {
  const match = digestLinePattern.exec(text);
  return match === null ? undefined : { digest: match[2] ?? "", offset: match.index };
}

/** Records the digest in place of an earlier one, or else below the comments at the start of a patch. */
export function withDigest(text: string, source: OverriddenSource, digest: string): string {
  return digestLinePattern.test(text)
    ? text.replace(digestLinePattern, (_, lead: string) => lead + digest)
    : text.replace(/^(?:#.*\n)*/, `$&${composeDigestComment(source, digest)}\n`);
}

export function withoutOverrideComments(text: string): string {
  return text.replace(/^ *# (?:Keeps a change|Digest of the base's own value:) .*\r?\n/gm, "");
}

/** What a chart value hides: the same key in an earlier values file, or what the template falls back to without it. */
export type HiddenSource = "the default" | "appVersion" | "version" | `.Values.${string}`;

export interface HiddenDigest {
  readonly source: HiddenSource;
  readonly digest: string;
}

/** Has several entries if each of them may have given the field its value. */
export type OverrideMark = readonly HiddenDigest[];

const hiddenDigestPattern = / of (the default|appVersion|version|\.Values\.[\w./-]+): ([\da-f]{8})/g;
const markPattern = new RegExp(
  String.raw`# Keeps a live change\. Digest${hiddenDigestPattern.source}(?:,${hiddenDigestPattern.source})*(?=\r?$)`,
  "m",
);

/** The comment at the end of a chart value's line, where it goes if the line is deleted. */
export function composeOverrideMark(mark: OverrideMark): string {
  return `# Keeps a live change. Digest ${mark.map(({ source, digest }) => `of ${source}: ${digest}`).join(", ")}`;
}

/** The first such comment in a text. */
export function findOverrideMark(text: string): OverrideMark | undefined {
  return markPattern
    .exec(text)?.[0]
    .matchAll(hiddenDigestPattern)
    .map(([, source, digest = ""]) => ({ source: source as HiddenSource, digest }))
    .toArray();
}
