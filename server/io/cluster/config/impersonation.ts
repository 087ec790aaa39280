/**
 * Applies `--as`, `--as-uid` and `--as-group` to the user of a kubeconfig.
 * Counterpart in Go: client-go clientcmd.DirectClientConfig.getAuthInfo.
 */

import type { ValueOrErrorMessage } from "../model.ts";
import { parseUserEntry, type UserEntry } from "./kubeconfigFile.ts";

/** The values of `--as`, `--as-uid` and `--as-group`. If a value is empty, the kubeconfig's setting is kept. */
export interface Impersonation {
  readonly user: string;
  readonly uid: string;
  readonly groups: readonly string[];
}

/**
 * Returns a kubeconfig user entry with the impersonation flags applied. `entry` is undefined if the context has no
 * user. An empty entry is then created and attributed to `kubeconfigFile`, the file that defines the context.
 */
export function impersonate(
  entry: UserEntry | undefined,
  { user, uid, groups }: Impersonation,
  kubeconfigFile: string,
): ValueOrErrorMessage<UserEntry> {
  const signedInUser = entry ?? parseUserEntry("", new Map(), kubeconfigFile, []);
  const as = user || signedInUser.as;
  if (as === "") return { problem: "--as-group and --as-uid need a user to impersonate: add --as USER" };
  return {
    value: {
      ...signedInUser,
      as,
      asUid: uid || signedInUser.asUid,
      asGroups: groups.length > 0 ? groups : signedInUser.asGroups,
    },
  };
}
