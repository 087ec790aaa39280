import type { UnitRule } from "../rule.ts";

/**
 * The last revision of the Helm release is still pending or being uninstalled, so Helm refuses to upgrade it: "another
 * operation (install/upgrade/rollback) is in progress", or "has no deployed releases". Usually a pipeline was cancelled
 * while Helm waited. The state is read from the labels of the release's Secrets, never from their data.
 *
 * A [deploy command](../command-line.md#your-deploy-command) is also blocked if it is `helm install` and the release
 * exists, or `helm upgrade` without `--install` and it does not.
 *
 * A chart can block an upgrade too, by calling `fail` on what it finds with `lookup`. The finding then has the chart's
 * message. Helm also fails on a `lookup` in an API version that the cluster does not serve.
 *
 * What to do: wait if the operation is still running. Otherwise roll back, which ends the pending state. A rollback
 * deletes the objects that the pending revision added and restores the old replica counts, so its command is withheld
 * if that is known to lose data or an injected certificate, or to cut replicas.
 */
export const releaseBlocked: UnitRule = { code: "release-blocked", severity: "error" };

/**
 * The manifest that Helm stored for the last release has an API version that the cluster no longer serves. Helm reads
 * that manifest before each upgrade and stops with "unable to build kubernetes objects from current release manifest",
 * even if the chart is already corrected.
 *
 * This needs the release's Secret, or `--released FILE`.
 *
 * What to do: rewrite the stored manifest with the `helm mapkubeapis` plugin. For a custom resource, serve the old
 * version for one more upgrade, or give the plugin a `--mapfile`.
 */
export const removedApi: UnitRule = { code: "removed-api", severity: "error" };

/**
 * The last release has values that this upgrade does not pass. As soon as `helm upgrade` gets any `--values` or
 * `--set`, it discards the stored values, and those fields return to the chart's defaults. The finding names the keys,
 * never their values. It is only a hint if Git shows that your files had that very value, and that you have removed it
 * since the last upgrade. A fresh clone cannot tell that from moving the value to `--set`, deploying, and committing
 * afterwards. To be warned of both, set this rule to `warning`.
 *
 * This needs the permission to read the release's Secret.
 *
 * What to do: add the values to your values file, or pass `--reset-then-reuse-values` to Helm and to the check. If the
 * values should go, pass `--reset-values`.
 */
export const dropsValues: UnitRule = { code: "drops-values", severity: "warning" };

/**
 * A file in the chart's `crds/` folder is new or differs from the cluster. Helm applies that folder only on the first
 * install, so after the upgrade the new version runs against old or missing CRDs. A CRD that another release, Flux or
 * Argo CD applies is not reported.
 *
 * A first install with `--skip-crds` gets **information** that names the CRDs which the cluster then lacks.
 *
 * What to do: apply the CRDs before the upgrade, with the command of the finding. It is withheld if the chart's CRDs
 * lack a version that the cluster's have, or a field that existing objects would lose. To rule the latter out, the check
 * lists the objects of that kind.
 */
export const skippedCrds: UnitRule = { code: "skipped-crds", severity: "warning" };

/**
 * A hook of the chart has the name of an object that exists. By default Helm deletes that object and creates the hook
 * again, which is reported only if data is lost, as with a PersistentVolumeClaim or a Namespace.
 * `helm.sh/resource-policy: keep` does not prevent it.
 *
 * If `helm.sh/hook-delete-policy` lacks `before-hook-creation`, a client-side upgrade fails with "already exists"
 * instead. That is an error. It typically follows a hook Job that failed and was left in place.
 *
 * Argo CD deletes and recreates a hook at every sync, also one that a chart means only for its install.
 *
 * What to do: delete the old Job. An object that holds data should be a hook of the first install at most.
 */
export const existingHook: UnitRule = { code: "existing-hook", severity: "warning" };

/**
 * Helm stores each revision in one Secret, which holds at most 1 MiB. That record has the manifest, the values and
 * every file of the chart outside `charts/`, compressed. The upgrade fails with "data: Too long", although Helm's own
 * dry run passes.
 *
 * It is a warning close to the limit, and for a chart that Flux packs from Git. With `HELM_DRIVER=sql` it is not
 * reported. `.git` and `node_modules` in the chart's folder are not counted here, but Helm stores them too.
 *
 * What to do: list the files that the templates do not need in `.helmignore`. Move large CRDs or dashboards to a
 * subchart or another release.
 */
export const releaseTooLarge: UnitRule = { code: "release-too-large", severity: "error" };

/**
 * Helm refuses a flag that was given to the check. Helm 4 refuses `--force` with server-side apply, which it keeps
 * using once a release was applied that way, and `--force-conflicts` without it. Helm 3 lacks Helm 4's new flags, and
 * Helm 4 lacks `--recreate-pods`. Both refuse a malformed value such as `--timeout 300`, a reserved key in `--labels`,
 * `--hide-secret` without a dry run, and `--verify` with a chart's folder.
 *
 * It is a warning where the pipeline may have another Helm than the check. A command after `--` names its Helm.
 * `--force-conflicts` without server-side apply is also a warning for an install that adopts no object and sends no
 * `crds/`: Helm accepts it there, and refuses it at the next upgrade.
 *
 * What to do: drop the flag, or pass the one that the message names.
 */
export const refusedFlag: UnitRule = { code: "refused-flag", severity: "error" };
