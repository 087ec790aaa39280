/** The flags of `helm upgrade` that have a wrong value, that one major version lacks, or that contradict the method. */
import { isReleaseAbsent, readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import { refusedFlag } from "../../../checks/rules/public.ts";
import { installsCrds } from "../../render/public.ts";
import type { PreflightRequest } from "../preflight.ts";
import type { UnitRuleFinding } from "../unitRuleFinding.ts";
import { findProgramMajor } from "./commandOptions.ts";

/** The flags that only Helm 4 has, each with its Helm 3 equivalent if there is one. */
const helm4OnlyFlags: ReadonlyMap<string, string | undefined> = new Map([
  ["--force-replace", "--force"],
  ["--rollback-on-failure", "--atomic"],
  ["--wait=STRATEGY", "--wait"],
  ["--server-side", undefined],
  ["--server-side=false", undefined],
  ["--server-side=auto", undefined],
  ["--force-conflicts", undefined],
  ["--color", undefined],
  ["--colour", undefined],
  ["--content-cache", undefined],
]);

/** Helm compares `--force-conflicts` with the apply method only when it updates objects or sends the files of `crds/`. */
function checksForceConflicts({ revisions, release, rendering, listLiveObjects }: PreflightRequest): boolean {
  if (revisions === undefined || !isReleaseAbsent(revisions)) return true;
  const adoptsObjects = listLiveObjects().some(
    ({ rendered }) => rendered !== undefined && readHookEvents(rendered) === undefined,
  );
  return adoptsObjects || (rendering.crds !== undefined && installsCrds(release));
}

export function findRefusedFlags(request: PreflightRequest): readonly UnitRuleFinding[] {
  const { upgradeFlags, lastMethod, release, rendering } = request;
  const { passed: flags = [], refusedValue } = upgradeFlags;
  const programMajor = findProgramMajor({ upgradeFlags, helmMajor: rendering.helmMajor });
  const refuse = (detail: string, advice: string, isCertain = true): readonly UnitRuleFinding[] => [
    {
      rule: refusedFlag,
      operation: "Upgrade",
      detail,
      advice,
      ...(isCertain ? { verdict: "fails" } : { verdict: "possiblyFails", severity: "warning" }),
    },
  ];
  if (refusedValue !== undefined)
    return refuse(`Helm takes ${refusedValue.flag} only with ${refusedValue.expected}`, "Correct the flag, or drop it");
  const isChartFolder = release.remote === undefined && !/\.(?:tgz|tar\.gz)$/.test(release.chart);
  if (upgradeFlags.verifiesChart && isChartFolder && !upgradeFlags.isSetByHelmfile)
    return refuse("Helm takes --verify only with a packed chart", "Drop it, or deploy the signed archive");
  const helmMajor = programMajor ?? rendering.helmMajor;
  // Without a command, the local Helm may differ from the pipeline's, which has Helm 4 if it applied server-side. Users
  // also pass the flags that have no equivalent to predict a move to Helm 4.
  const unknownFlag = flags.find((flag) =>
    programMajor === 3
      ? helm4OnlyFlags.has(flag)
      : helmMajor === 3 && lastMethod !== "server-side" && helm4OnlyFlags.get(flag) !== undefined,
  );
  if (unknownFlag !== undefined) {
    const substitute = helm4OnlyFlags.get(unknownFlag);
    const step = substitute === undefined ? "Drop it" : `Pass ${substitute}`;
    return refuse(`Helm 3 has no ${unknownFlag}`, `${step}, or upgrade with Helm 4`);
  }
  if (programMajor === 3) return [];
  const force = flags.find((flag) => flag === "--force" || flag === "--force-replace");
  const forcesConflicts = flags.includes("--force-conflicts");
  const method = flags.includes("--server-side")
    ? "server-side"
    : flags.includes("--server-side=false")
      ? "helm3"
      : lastMethod;
  if (force !== undefined && forcesConflicts)
    return refuse(`Helm refuses ${force} together with --force-conflicts`, `Drop ${force}`);
  if (forcesConflicts && method === "helm3")
    return refuse(
      "--force-conflicts needs server-side apply, and this upgrade is client-side",
      "Pass --server-side=true too, or drop it",
      checksForceConflicts(request),
    );
  // A first install creates its objects, and so has nothing to replace.
  if (force !== undefined && method === "server-side" && lastMethod !== undefined)
    return refuse(
      `Helm 4 refuses ${force} with server-side apply`,
      "Drop it. To overwrite what others have changed, pass --force-conflicts",
      helmMajor === 4 || force !== "--force" || flags.includes("--server-side"),
    );
  if (helmMajor === 4 && flags.includes("--recreate-pods"))
    return refuse(
      "Helm 4 has no --recreate-pods",
      "Drop it, and restart the pods with kubectl rollout restart",
      programMajor === 4 || method === "server-side",
    );
  return [];
}
