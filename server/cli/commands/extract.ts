/** `extract`: a manifest of one manager's fields. */
import { extractManifest } from "../../features/extractManifest.ts";
import type { CliCommand } from "../command.ts";
import { UsageError } from "../flags.ts";
import { type ObjectOptions, objectFlags, readLiveObjects } from "../liveObjects.ts";
import { exitCodes } from "../model.ts";
import { printLine } from "../printable.ts";

export const extractCommand: CliCommand<ObjectOptions & { readonly manager: string }> = {
  name: "extract",
  summary: "Print a manifest of the fields that one manager owns",
  usage: "(TYPE/NAME | -f FILE) --field-manager NAME [flags]",
  examples: { "Recover what a pipeline applied": "deployment/web -n shop --field-manager team-cd" },
  notes: "Exit codes: 0 done, 1 nothing could be extracted from an object, 2 bad usage or input, 3 cluster unreachable.",
  flags: [{ name: "field-manager", value: "NAME", description: "the manager whose fields are printed" }, ...objectFlags.flags],
  read(given) {
    const manager = given.string("field-manager");
    if (manager === undefined) throw new UsageError("give --field-manager NAME; the blame command lists the names");
    return { ...objectFlags.read(given), manager };
  },
  async run(options, environment) {
    const { objects, exitCode } = await readLiveObjects(options, environment);
    const texts = objects.flatMap((described) => {
      const manifest = extractManifest(described, options.manager);
      if ("text" in manifest) return manifest.text;
      printLine(environment.stderr, `error: ${described.object.kind} ${described.object.name}: ${manifest.problem}`);
      return [];
    });
    environment.stdout(texts.join("---\n"));
    return texts.length < objects.length ? Math.max(exitCode, exitCodes.findings) : exitCode;
  },
};
