import type { Release, ValuesSource } from "./helm/release.ts";
import type { RenderProblem } from "./model.ts";

/** What is known of a Helm release without its chart. Its values may be secret, and are not for output. */
export interface DeclaredRelease {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly values: readonly ValuesSource[];
  /** Set if the chart is a folder of this repository. */
  readonly chartFolder: string | undefined;
  /** Differs between two versions of a remote chart. */
  readonly chartId: string | undefined;
  /** Why the chart or one of its dependencies is unknown; undefined if they are known. */
  readonly problem: RenderProblem | undefined;
}

/** `refusal` says why the release was not rendered. A local chart's templates can still be read then. */
export function toDeclaredRelease(
  {
    name,
    namespace,
    values,
    chart,
    remote,
  }: Pick<Release, "name" | "values" | "chart" | "remote"> & Pick<DeclaredRelease, "namespace">,
  refusal: RenderProblem | undefined,
): DeclaredRelease {
  const isLocal = remote === undefined && chart !== "";
  const isUnknown = refusal?.failure === undefined && (!isLocal || refusal?.code === "remote");
  return {
    name,
    namespace,
    values,
    chartFolder: isLocal ? chart : undefined,
    chartId: remote && JSON.stringify(remote.source),
    problem: isUnknown ? refusal : undefined,
  };
}
