import type { ConfiguredRelease } from "../../files/projectConfig.ts";
import type { ReleaseRequest } from "../applyUnit.ts";

/** The release that an entry of `.field-ownership.yaml` describes. */
export function toReleaseRequest({ name, chart, remote, values, rules, text }: ConfiguredRelease): ReleaseRequest {
  const release = { name, chart, values, flags: [], namespace: rules.namespace, rules };
  if (remote === undefined) return release;
  const { range, ...source } = remote;
  return { ...release, remote: { source: { kind: "chart", ...source }, declaredAt: { file: rules.file, range, text } } };
}
