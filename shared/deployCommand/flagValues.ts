/** Finds a flag whose value Helm or kubectl refuses, although it would change no object. */

import type { DeployCommand, GivenFlag } from "./command.ts";
import { findWord, isOn, readCommonFields } from "./fields.ts";
import { parseFlagBoolean } from "./flagSyntax.ts";

export interface RefusedValue {
  /** With its dashes. The value is left out, since it may be a misplaced secret. */
  readonly flag: string;
  /** Follows "takes FLAG only with". */
  readonly expected: string;
}

interface ValueFormat {
  readonly expected: string;
  accepts(text: string): boolean;
}

/** Counterpart in Go: `time.ParseDuration`. */
const duration: ValueFormat = {
  expected: "a duration that has a unit, such as 300s",
  accepts: (text) => /^[-+]?(?:0|(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[nuµμm]?s|m|h))+)$/.test(text),
};

const integer: ValueFormat = {
  expected: "a whole number",
  accepts: (text) => /^[-+]?(?:\d[\d_]*|0[box][\da-f_]+)$/i.test(text),
};

const decimal: ValueFormat = { expected: "a number", accepts: (text) => text !== "" && !Number.isNaN(Number(text)) };

/** Counterpart in Go: `systemLabels` of Helm's storage drivers. */
const reservedLabels: readonly string[] = ["name", "owner", "status", "version", "createdAt", "modifiedAt"];

const releaseLabels: ValueFormat = {
  expected: `KEY=VALUE, and reserves the keys ${reservedLabels.join(", ")}`,
  accepts: (text) =>
    text.split(",").every((pair) => pair.includes("=") && !reservedLabels.some((key) => pair.startsWith(`${key}=`))),
};

function acceptOneOf(...choices: readonly string[]): ValueFormat {
  return { expected: `one of ${choices.join(", ")}`, accepts: (text) => choices.includes(text) };
}

/** For a flag that was once a boolean, and still works as one. */
function acceptModes(...modes: readonly string[]): ValueFormat {
  const { expected, accepts } = acceptOneOf(...modes);
  return { expected, accepts: (text) => text === "" || parseFlagBoolean(text) !== undefined || accepts(text) };
}

const kubectlOutput: ValueFormat = {
  expected: "name, json, yaml, kyaml or a template",
  accepts: (text) => /^(?:(?:|name|json|k?yaml)$|jsonpath|(?:go-)?template)/i.test(text),
};

const commonFormats = { timeout: duration, v: integer, "dry-run": acceptModes("none", "client", "server") };
const colorMode = acceptOneOf("never", "auto", "always");

const formatsByTool: Readonly<Record<DeployCommand["tool"], Readonly<Record<string, ValueFormat>>>> = {
  helm: {
    ...commonFormats,
    "history-max": integer,
    "burst-limit": integer,
    qps: decimal,
    labels: releaseLabels,
    wait: acceptModes("watcher", "legacy", "hookOnly"),
    output: acceptOneOf("table", "json", "yaml"),
    color: colorMode,
    colour: colorMode,
  },
  kubectl: {
    ...commonFormats,
    output: kubectlOutput,
    profile: acceptOneOf("none", "cpu", "heap", "goroutine", "threadcreate", "block", "mutex", "allocs", "trace"),
    "log-flush-frequency": duration,
    "grace-period": integer,
    cascade: acceptModes("background", "foreground", "orphan"),
    validate: acceptModes("strict", "warn", "ignore"),
  },
};

export function findRefusedValue(tool: DeployCommand["tool"], flags: readonly GivenFlag[]): RefusedValue | undefined {
  for (const { flag, value } of flags) {
    const format = formatsByTool[tool][flag.name];
    if (format !== undefined && !value.isUnknown && !format.accepts(value.text))
      return { flag: `--${flag.name}`, expected: format.expected };
  }
  if (isOn(flags, "hide-secret") && !readCommonFields(flags).isDryRun)
    return { flag: "--hide-secret", expected: "--dry-run" };
  if (tool === "kubectl" && isOn(flags, "server-side") && findWord(flags, "dry-run")?.text === "client")
    return { flag: "--dry-run=client", expected: "a client-side apply" };
  return undefined;
}
