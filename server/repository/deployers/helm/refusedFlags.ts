/** The flags of `helm upgrade` that one major version lacks, or that contradict how the release is applied. */
import { refusedFlag } from "../../../checks/rules/public.ts";
import type { PreflightRequest } from "../preflight.ts";
import type { UnitRuleFinding } from "../unitRuleFinding.ts";

/** The flags that only Helm 4 has, each with its Helm 3 equivalent if there is one. */
const helm4OnlyFlags: ReadonlyMap<string, string | undefined> = new Map([
  ["--force-replace", "--force"],
  ["--rollback-on-failure", "--atomic"],
  ["--wait=STRATEGY", "--wait"],
  ["--server-side", undefined],
  ["--force-conflicts", undefined],
]);

export function findRefusedFlags({
  passedFlags: flags,
  lastMethod,
  rendering: { helmMajor },
}: PreflightRequest): readonly UnitRuleFinding[] {
  const refuse = (detail: string, advice: string, isCertain = true): readonly UnitRuleFinding[] => [
    {
      rule: refusedFlag,
      operation: "Upgrade",
      detail,
      advice,
      ...(isCertain ? { verdict: "fails" } : { verdict: "possiblyFails", severity: "warning" }),
    },
  ];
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
      method === "server-side",
    );
  // The local Helm may differ from the pipeline's. If the release was last applied server-side, the pipeline has Helm 4
  // and accepts these flags.
  const unknownFlag =
    helmMajor === 3 && lastMethod !== "server-side" ? flags.find((flag) => helm4OnlyFlags.has(flag)) : undefined;
  if (unknownFlag === undefined) return [];
  const substitute = helm4OnlyFlags.get(unknownFlag);
  // `--server-side` and `--force-conflicts` are not reported, since users also pass them to predict a move to Helm 4.
  if (substitute === undefined) return [];
  return refuse(`Helm 3 has no ${unknownFlag}`, `Pass ${substitute}, or upgrade with Helm 4`);
}
