import type { ConfiguredRelease } from "../../files/projectConfig.ts";
import type { Release } from "../../render/helm/release.ts";

/** The release that an entry of `.field-ownership.yaml` describes. */
export function toRelease({ name, chart, remote, values, rules, text }: ConfiguredRelease): Release {
  const release = { name, chart, values, flags: [], namespace: rules.namespace ?? "default", rules };
  if (remote === undefined) return release;
  const { range, ...source } = remote;
  return { ...release, remote: { source: { kind: "chart", ...source }, declaredAt: { file: rules.file, range, text } } };
}
