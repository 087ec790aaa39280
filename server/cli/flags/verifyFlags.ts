/** `--verify`, which `check`, `diff` and `resolve` share. */
import { type FlagGroup, UsageError } from "./flags.ts";

export const verifyFlags: FlagGroup<{ readonly verify: boolean }> = {
  flags: [{ name: "verify", description: "also run a server-side dry run (needs the patch permission)" }],
  read(parsedFlags) {
    const verify = parsedFlags.getBoolean("verify");
    if (verify && parsedFlags.getString("live") !== undefined)
      throw new UsageError("--verify asks the cluster, --live compares with a dump: use one of them");
    if (verify && parsedFlags.getString("base") !== undefined)
      throw new UsageError("--verify asks the cluster, --base works without one: use one of them");
    return { verify };
  },
};
