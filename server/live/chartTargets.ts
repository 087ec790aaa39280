/** What a unit's charts are rendered with: capabilities, namespace and stored values, from flags, saved files or the unit's cluster. */
import { isList, stringAt, textsAt, valueAt } from "../../shared/fieldpath/value.ts";
import { readReleaseAnnotations, releaseNameAnnotation } from "../../shared/manifest/helmMetadata.ts";
import type { ChartTargets } from "../catalog/renderings.ts";
import { getEntryPath } from "../catalog/units.ts";
import type { Capabilities, ClusterTarget, HelmRelease, ReleaseAnswer } from "../cluster/ports.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Targets } from "../documents/targets.ts";
import type { Files } from "../files/files.ts";
import type { Clusters } from "./clusters.ts";
import { describeRelease } from "./releases.ts";

interface TargetSources {
  readonly files: Pick<Files, "getRules" | "findSavedMentioning">;
  readonly targets: Pick<Targets, "resolve">;
  readonly clusters: Pick<Clusters, "loadAllowed">;
  /** `--kube-version` and `--api-versions`. As in Helm, the second adds to the others. */
  readonly given?: Capabilities | undefined;
}

export interface ReleaseRead {
  /** See `describeRelease`. */
  readonly name: string;
  readonly answer: ReleaseAnswer;
}

export interface LastReleaseReader {
  /** Reads a release's Secret with its values, after announcing it. Undefined where there is no cluster to ask. */
  readLastRelease(unit: ApplyUnit, release: HelmRelease, announce: (release: string) => void): Promise<ReleaseRead | undefined>;
}

/** A cluster that hangs must not hold up rendering for long. */
const maxWaitMs = 10_000;

export function createChartTargets({ files, targets, clusters, given }: TargetSources): ChartTargets & LastReleaseReader {
  function resolveTarget(unit: ApplyUnit): { readonly target: ClusterTarget; loadCluster: Clusters["loadAllowed"] } {
    const entry = getEntryPath(unit);
    const rules = (unit.source.kind === "chart" ? unit.source.release.rules : undefined) ?? files.getRules(entry);
    // A broken `.field-ownership.yaml` may have named another cluster.
    return { target: targets.resolve(entry, rules), loadCluster: () => (rules?.error === undefined ? clusters.loadAllowed() : undefined) };
  }

  return {
    async findCapabilities(unit) {
      const { target, loadCluster } = resolveTarget(unit);
      const saved = target.insteadOf === undefined ? readSaved(files) : {};
      const cluster = Object.keys(saved).length > 0 ? undefined : await loadCluster();
      const found = (await cluster?.capabilities(target, AbortSignal.timeout(maxWaitMs))) ?? saved;
      return { ...found, ...given, ...(given?.apiVersions && { apiVersions: [...(found.apiVersions ?? []), ...given.apiVersions] }) };
    },
    async findNamespace(unit, release) {
      const { target, loadCluster } = resolveTarget(unit);
      if (target.namespace !== undefined) return target.namespace;
      const saved = target.insteadOf === undefined ? files.findSavedMentioning(releaseNameAnnotation).map(readReleaseAnnotations) : [];
      const [only, other] = new Set(saved.flatMap((one) => (one?.name === release ? one.namespace : [])));
      if (only !== undefined && other === undefined) return only;
      const description = (await loadCluster())?.describe(target);
      return description === undefined || "problem" in description ? undefined : description.namespace;
    },
    async readLastRelease(unit, { name, namespace }, announce) {
      const { target, loadCluster } = resolveTarget(unit);
      const cluster = await loadCluster();
      const description = cluster?.describe(target);
      if (cluster === undefined || description === undefined || "problem" in description) return undefined;
      const described = describeRelease(name, description.context, namespace);
      announce(described);
      const answer = await cluster.releasedManifest(target, { name, namespace, withValues: true }, new AbortController().signal);
      return { name: described, answer };
    },
  };
}

/** From a document `{kind: Capabilities, kubeVersion, apiVersions}`, or the output of `kubectl version -o yaml`. */
function readSaved(files: TargetSources["files"]): Capabilities {
  const document = files.findSavedMentioning("Capabilities").find((one) => stringAt(one, "kind") === "Capabilities") ?? null;
  const [printed] = files.findSavedMentioning("serverVersion").flatMap((one) => stringAt(one, "serverVersion", "gitVersion") ?? []);
  const kubeVersion = stringAt(document, "kubeVersion") ?? printed;
  return {
    ...(kubeVersion !== undefined && { kubeVersion }),
    ...(isList(valueAt(document, "apiVersions")) && { apiVersions: textsAt(document, "apiVersions") }),
  };
}
