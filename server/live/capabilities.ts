/** The capabilities that a unit's charts are rendered with: from flags, else from saved files, else from the unit's cluster. */
import { isList, stringAt, textsAt, valueAt } from "../../shared/fieldpath/value.ts";
import { entryPathOf } from "../catalog/units.ts";
import type { Capabilities } from "../cluster/ports.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Targets } from "../documents/targets.ts";
import type { Files } from "../files/files.ts";
import type { Clusters } from "./clusters.ts";

export interface CapabilitySources {
  readonly files: Pick<Files, "rulesOf" | "savedMentioning">;
  readonly targets: Pick<Targets, "of">;
  readonly clusters: Pick<Clusters, "loadAllowed">;
  /** `--kube-version` and `--api-versions`. As in Helm, the second adds to the others. */
  readonly given?: Capabilities | undefined;
}

/** A cluster that hangs must not hold up rendering for long. */
const maxWaitMs = 10_000;

export async function findCapabilities({ files, targets, clusters, given }: CapabilitySources, unit: ApplyUnit): Promise<Capabilities> {
  const { source } = unit;
  const entry = entryPathOf(unit);
  const rules = (source.kind === "chart" ? source.release.rules : undefined) ?? files.rulesOf(entry);
  const target = targets.of(entry, rules);
  const saved = target.insteadOf === undefined ? readSaved(files) : {};
  // A broken `.field-ownership.yaml` may have named another cluster.
  const cluster = Object.keys(saved).length > 0 || rules?.error !== undefined ? undefined : await clusters.loadAllowed();
  const found = (await cluster?.capabilities(target, AbortSignal.timeout(maxWaitMs))) ?? saved;
  return { ...found, ...given, ...(given?.apiVersions && { apiVersions: [...(found.apiVersions ?? []), ...given.apiVersions] }) };
}

/** From a document `{kind: Capabilities, kubeVersion, apiVersions}`, or the output of `kubectl version -o yaml`. */
function readSaved(files: CapabilitySources["files"]): Capabilities {
  const document = files.savedMentioning("Capabilities").find((one) => stringAt(one, "kind") === "Capabilities") ?? null;
  const [printed] = files.savedMentioning("serverVersion").flatMap((one) => stringAt(one, "serverVersion", "gitVersion") ?? []);
  const kubeVersion = stringAt(document, "kubeVersion") ?? printed;
  return {
    ...(kubeVersion !== undefined && { kubeVersion }),
    ...(isList(valueAt(document, "apiVersions")) && { apiVersions: textsAt(document, "apiVersions") }),
  };
}
