/** The flags by which a pipeline selects units, and all flags that `check` and `diff` share. */

import { isScopeName, scopeNameHint } from "../../../shared/manifest/gapCause.ts";
import type { CheckOptions } from "./arguments.ts";
import {
  applyMethodFlags,
  clusterFlags,
  colorFlags,
  createOutputFlags,
  inputFlags,
  managerFlags,
  strictFlags,
} from "./flagGroups.ts";
import { combineFlags, type FlagGroup, type ParsedFlags, putInSection, UsageError } from "./flags.ts";
import { maskingFlags } from "./maskingFlags.ts";

const failOnLevels = ["error", "data-loss", "warning", "information", "hint", "never"] as const;

export const scopeFlags: FlagGroup<Pick<CheckOptions, "outOfScope">> = {
  flags: [
    {
      name: "out-of-scope",
      value: "KIND|CAUSE",
      description: "accept that these are not checked, such as Secret,encrypted",
    },
  ],
  read: (parsedFlags) => ({
    outOfScope: parsedFlags
      .list("out-of-scope")
      .flatMap((names) => names.split(","))
      .map(parseScopeName),
  }),
};

const ciFlags: FlagGroup<Pick<CheckOptions, "changedSince" | "base" | "shard" | "failOn" | "outOfScope">> = {
  flags: putInSection("ci", [
    {
      name: "changed-since",
      value: "REF",
      description: "only what the changes since this Git revision affect",
    },
    { name: "base", value: "REF", description: "compare with what this Git revision deploys, without a cluster" },
    { name: "shard", value: "I/N", description: "only the I-th of N shares of the work, counted from 1" },
    {
      name: "fail-on",
      value: "SEVERITY",
      completion: failOnLevels,
      description: `${failOnLevels.join(", ")} (default: data-loss; for diff, error)`,
    },
    ...scopeFlags.flags,
  ]),
  read: (parsedFlags) => ({
    changedSince: parsedFlags.getString("changed-since"),
    base: readBase(parsedFlags),
    shard: parsedFlags.list("shard").map(parseShard).at(-1),
    failOn: parsedFlags.getChoice("fail-on", failOnLevels),
    ...scopeFlags.read(parsedFlags),
  }),
};

function readBase(parsedFlags: ParsedFlags): string | undefined {
  const base = parsedFlags.getString("base");
  const changedSince = parsedFlags.getString("changed-since");
  if (base === undefined) return undefined;
  if (changedSince !== undefined && changedSince !== base)
    throw new UsageError("--base and --changed-since must name the same revision");
  const otherSource = ["live", "released"].find((name) => parsedFlags.getString(name) !== undefined);
  if (otherSource !== undefined)
    throw new UsageError(`--base and --${otherSource} both say what is deployed: use one of them`);
  return base;
}

function parseScopeName(name: string): string {
  if (!isScopeName(name)) throw new UsageError(`invalid value "${name}" for --out-of-scope: write ${scopeNameHint}`);
  return name;
}

function parseShard(text: string): CheckOptions["shard"] {
  const [, index = 0, count = 0] = /^(\d{1,6})\/(\d{1,6})$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count)
    throw new UsageError(`invalid value "${text}" for --shard: write I/N with I from 1 to N, such as 2/4`);
  return { index, count };
}

const fullCommandFlags: FlagGroup<Pick<CheckOptions, "printsFullCommands">> = {
  flags: [
    {
      name: "full-commands",
      section: "report",
      description: "print the patches and long commands that the plan leaves out",
    },
  ],
  read: (parsedFlags) => (parsedFlags.getBoolean("full-commands") ? { printsFullCommands: true } : {}),
};

export const verboseFlags: FlagGroup<Pick<CheckOptions, "isVerbose">> = {
  flags: [
    {
      name: "verbose",
      section: "report",
      description: "print every change and conflict in full, and fold nothing",
    },
  ],
  read: (parsedFlags) => (parsedFlags.getBoolean("verbose") ? { isVerbose: true } : {}),
};

export const reportFormats = ["plan", "text", "json", "markdown", "github", "gitlab", "sarif"] as const;

const reportFlags: FlagGroup<Pick<CheckOptions, "output">> = {
  flags: createOutputFlags(...reportFormats).flags.map((flag) => ({
    ...flag,
    description: `${reportFormats.join(", ")} (default: plan; text is the same)`,
  })),
  read(parsedFlags) {
    const output = parsedFlags.getChoice("output", reportFormats) ?? "plan";
    return { output: output === "text" ? "plan" : output };
  },
};

export const planFlags: FlagGroup<Omit<CheckOptions, "verify">> = combineFlags(
  inputFlags,
  clusterFlags,
  managerFlags,
  applyMethodFlags,
  reportFlags,
  colorFlags,
  fullCommandFlags,
  verboseFlags,
  maskingFlags,
  strictFlags,
  ciFlags,
);
