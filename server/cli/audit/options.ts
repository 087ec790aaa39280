/** The flags of `audit`. */
import type { CheckOptions, ClusterFlags } from "../flags/arguments.ts";
import { clusterFlags, colorFlags, createOutputFlags, selectorFlags } from "../flags/flagGroups.ts";
import { combineFlags, type FlagGroup, type ParsedFlags, requireChoice, UsageError } from "../flags/flags.ts";

export type FailureCondition = "edited-by-hand" | "two-deployers" | "gone-version" | "unknown-manager";

const findingNames: readonly FailureCondition[] = ["edited-by-hand", "two-deployers", "gone-version"];
const failOnChoices: readonly (FailureCondition | "any" | "never")[] = [
  ...findingNames,
  "unknown-manager",
  "any",
  "never",
];

interface SelectionOptions {
  /** The resource types to audit. An empty list selects every kind. */
  readonly types: readonly string[];
  readonly isClusterWide: boolean;
  readonly since: { readonly ageMs: number } | { readonly time: number } | undefined;
  readonly failOn: readonly FailureCondition[];
  readonly outOfScope: readonly string[];
  /** How many items each list of the text report shows. */
  readonly limit: number;
}

export interface AuditOptions extends SelectionOptions, ClusterFlags, Pick<CheckOptions, "color"> {
  readonly selector: string | undefined;
  readonly output: "text" | "json" | "roles";
}

const defaultLimit = 10;

const selectionFlags: FlagGroup<SelectionOptions> = {
  flags: [
    {
      name: "namespace",
      short: "n",
      value: "NAME",
      completion: "namespaces",
      description: "the namespace to audit (default: that of the context)",
    },
    { name: "all-namespaces", short: "A", description: "audit all namespaces, and cluster-scoped objects" },
    {
      name: "since",
      value: "TIME",
      description: "only edits by hand since then: 90m, 24h, 7d, or a date such as 2026-03-31",
    },
    {
      name: "fail-on",
      value: "LIST",
      section: "ci",
      completion: failOnChoices,
      description: `exit with 1 on ${findingNames.join(", ")}, any (these three), or unknown-manager`,
    },
    {
      name: "out-of-scope",
      value: "LIST",
      section: "ci",
      description: "kinds, API groups or causes that need not be checked",
    },
    {
      name: "limit",
      value: "N",
      section: "report",
      description: `how many items each list of the text shows; 0 for all (default: ${defaultLimit})`,
    },
  ],
  read: (parsedFlags) => ({
    types: readTypes(parsedFlags),
    isClusterWide: parsedFlags.getBoolean("all-namespaces"),
    since: parseSince(parsedFlags.getString("since")),
    failOn: splitAtCommas(parsedFlags.list("fail-on")).flatMap(parseFailureCondition),
    outOfScope: splitAtCommas(parsedFlags.list("out-of-scope")),
    limit: parseLimit(parsedFlags.getString("limit")),
  }),
};

/**
 * The shared cluster flags that `audit` does not take. An audit reads no files, and it defines its own `--namespace`,
 * which selects the objects to audit.
 */
const inapplicableClusterFlags = ["namespace", "use-file-context", "live", "crds"];

export const auditFlags: FlagGroup<AuditOptions> = combineFlags(
  selectionFlags,
  selectorFlags,
  createOutputFlags("text", "json", "roles"),
  { ...clusterFlags, flags: clusterFlags.flags.filter(({ name }) => !inapplicableClusterFlags.includes(name)) },
  colorFlags,
);

function splitAtCommas(texts: readonly string[]): readonly string[] {
  return texts.flatMap((text) => text.split(",").map((item) => item.trim())).filter((item) => item !== "");
}

function readTypes({ positionals }: ParsedFlags): readonly string[] {
  const types = splitAtCommas(positionals);
  const reference = types.find((type) => type.includes("/"));
  if (reference !== undefined)
    throw new UsageError(`audit takes types, not objects: try "kubectl ownership blame ${reference}"`);
  return types.includes("all") ? [] : types;
}

function parseFailureCondition(text: string): readonly FailureCondition[] {
  const choice = requireChoice("--fail-on", text, failOnChoices);
  if (choice === "any") return findingNames;
  return choice === "never" ? [] : [choice];
}

function parseLimit(text: string | undefined): number {
  if (text === undefined) return defaultLimit;
  if (!/^\d{1,9}$/.test(text)) throw new UsageError(`invalid value "${text}" for --limit: use a number, or 0 for all`);
  return Number(text) === 0 ? Number.POSITIVE_INFINITY : Number(text);
}

const msPerUnit: Readonly<Record<string, number>> = {
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};

function parseSince(text: string | undefined): SelectionOptions["since"] {
  if (text === undefined) return undefined;
  if (/^(?:\d{1,6}[smhdw]){1,5}$/.test(text)) {
    const segments = [...text.matchAll(/(\d{1,6})([smhdw])/g)];
    return { ageMs: segments.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (msPerUnit[unit] ?? 0), 0) };
  }
  const time = /^\d{4}-\d\d-\d\d(?:T|$)/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(time))
    throw new UsageError(
      `invalid value "${text}" for --since: use a duration such as 24h or 7d, or a date such as 2026-03-31`,
    );
  return { time };
}
