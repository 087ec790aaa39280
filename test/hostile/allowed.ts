/** Which files, programs and addresses our programs may use, depending on how far the user trusts the workspace. */
import { realpathSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import type { Sandbox } from "./sandbox.ts";
import type { Access } from "./watched.ts";

export const dist: string = join(import.meta.dirname, "..", "..", "dist");

export type Stage = "untrusted" | "trusted" | "connected";

/** What is allowed in addition once the user connected to a cluster. */
export interface Connected {
  /** Addresses that may be called. */
  readonly clusters?: readonly string[];
  /** Files that may be read. */
  readonly files?: readonly string[];
}

/** Every access that is not allowed, as a sentence with paths relative to the sandbox. */
export function forbidden(
  accesses: readonly Access[],
  sandbox: Sandbox,
  stage: Stage,
  connected: Connected,
): readonly string[] {
  return accesses
    .filter((access) => !isAllowed(access, stage, sandbox, connected))
    .map((access) => describeAccess(access, sandbox));
}

/** The libraries that Node.js is linked with. A newer compiler's may lie outside the system's folders. */
const { sharedObjects } = process.report.getReport() as { readonly sharedObjects: readonly string[] };

/** Every program needs these. */
const system = [
  "/etc/",
  "/lib",
  "/usr/",
  "/proc/",
  "/sys/",
  "/dev/null",
  "/dev/urandom",
  dist,
  join(dist, "..", "package.json"),
  ...[process.execPath, ...sharedObjects.filter((file) => isAbsolute(file))].map((file) => realpathSync(file)),
];

function isAllowed(
  { did, what, waits }: Access,
  stage: Stage,
  sandbox: Sandbox,
  { clusters = [], files = [] }: Connected,
): boolean {
  if (waits) return false;
  const trusted = stage !== "untrusted";
  // A trusted workspace may link to files elsewhere, as repositories often do.
  const own = [
    "outside/",
    ...[".kube/", ".cache/kubernetes-field-ownership/", ".gitconfig", ".config/git/"].map((name) => `home/${name}`),
  ];
  switch (did) {
    case "read":
      return [
        ...system,
        sandbox.workspace,
        ...(trusted ? own.map((name) => join(sandbox.root, name)) : []),
        ...(stage === "connected" ? files : []),
      ].some((start) => what.startsWith(start));
    case "run":
      return trusted && /^\/usr\/(bin\/git$|lib\/git-core\/)/.test(what);
    case "call":
      return stage === "connected" && clusters.includes(what);
  }
}

function describeAccess({ did, what, waits }: Access, { root }: Sandbox): string {
  return `${waits ? "waits for" : { read: "reads", run: "runs", call: "calls" }[did]} ${what.replace(`${root}/`, "")}`;
}
