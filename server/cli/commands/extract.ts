/** The `extract` command: prints a manifest of the fields that one field manager owns in a live object. */
import type { MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import { createLiveObjectHider } from "../../applyPlan/masking/public.ts";
import { extractManifestOfManager } from "../../checks/printers/public.ts";
import { type CliCommand, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { exitCodes } from "../model.ts";
import { withClusterRecords } from "../objects/clusterRecords.ts";
import { type LiveObjectOptions, liveObjectFlags, readLiveObjects } from "../objects/liveObjects.ts";
import { type ReleaseReadFlags, releaseReadFlags } from "../objects/namedObjects.ts";
import { printLine } from "../terminal/printable.ts";

export const extractCommand: CliCommand<
  LiveObjectOptions & ReleaseReadFlags & MaskingOptions & { readonly manager: string }
> = {
  name: "extract",
  summary: "Print a manifest of the fields that one manager owns",
  usage: "(TYPE/NAME… | TYPE [NAME… | -l SELECTOR] | -f FILE) --field-manager NAME [flags]",
  completion: "objects",
  examples: { "Recover what a pipeline applied": "deployment/web -n shop --field-manager team-cd" },
  notes:
    "A hidden value reads REPLACE. Exit codes: 0 done, 1 nothing could be extracted from an object, 2 bad usage or input, 3 no answer or no permission.",
  flags: [
    { name: "field-manager", value: "NAME", description: "the manager whose fields are printed" },
    ...liveObjectFlags.flags,
    ...releaseReadFlags.flags,
    ...maskingFlags.flags,
  ],
  read(parsedFlags) {
    const manager = parsedFlags.getString("field-manager");
    if (manager === undefined) throw new UsageError("give --field-manager NAME; the blame command lists the names");
    return {
      ...liveObjectFlags.read(parsedFlags),
      ...releaseReadFlags.read(parsedFlags),
      ...maskingFlags.read(parsedFlags),
      manager,
    };
  },
  async run(options, environment) {
    const { objects, exitCode, secrets } = await readLiveObjects(options, environment);
    // A release's stored values may hold a credential that no Secret has.
    const deployed = await withClusterRecords(objects, { ...options, readsRollouts: false }, environment);
    const hider = createLiveObjectHider(deployed, { ...options, secrets });
    const manifestTexts = objects.flatMap((liveObject) => {
      const manifest = extractManifestOfManager(liveObject, options.manager, hider);
      if ("text" in manifest) return manifest.text;
      printLine(environment.stderr, `error: ${liveObject.object.kind} ${liveObject.object.name}: ${manifest.problem}`);
      return [];
    });
    environment.stdout(manifestTexts.join("---\n"));
    return manifestTexts.length < objects.length ? Math.max(exitCode, exitCodes.findings) : exitCode;
  },
};
