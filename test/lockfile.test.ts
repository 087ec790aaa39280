/** `npm ci` must work on each platform that we support, although the lockfile is written on one. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";

interface LockedPackage {
  readonly version?: string;
  readonly integrity?: string;
  readonly os?: string | readonly string[];
  readonly cpu?: string | readonly string[];
  readonly dev?: true;
  readonly optional?: true;
  readonly hasInstallScript?: true;
  readonly bin?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

const readJson = (name: string) => JSON.parse(readFileSync(path.join(import.meta.dirname, "..", name), "utf8"));
const packages: Readonly<Record<string, LockedPackage>> = readJson("package-lock.json").packages;
const locations = Object.keys(packages);

/** Finds a dependency as Node does: in the nearest node_modules above its user. */
function resolve(from: string, name: string): LockedPackage | undefined {
  return (
    packages[path.posix.join(from, "node_modules", name)] ??
    (from === "." ? undefined : resolve(path.posix.dirname(from), name))
  );
}

/** These add a feature on one platform, and are no builds of their user. */
const platformExtras = ["fsevents", "napi-windows-process-start-time"];

/** The packages that choose a native program among their optional dependencies, with all of their builds. */
const nativeBuilds = locations.flatMap((location) => {
  const names = Object.keys(packages[location]?.optionalDependencies ?? {}).filter(
    (name) => !platformExtras.includes(name),
  );
  return names.length > 0 ? { location, builds: names.map((name) => resolve(location, name)) } : [];
});

test("each native build is locked with a checksum", () => {
  expect(nativeBuilds.map(({ location }) => location)).toEqual(
    expect.arrayContaining(["scripts/node", "node_modules/esbuild"]),
  );
  expect(nativeBuilds.filter(({ builds }) => builds.some((build) => build?.integrity === undefined))).toEqual([]);
});

test("no other install script can download what the lockfile does not show", () => {
  const withScript = locations.filter((location) => packages[location]?.hasInstallScript);
  // These use a locked build if there is one for the platform.
  expect(withScript.map((location) => path.posix.basename(location))).toEqual(["vsce-sign", "esbuild"]);
});

describe.each(["linux x64", "linux arm64", "darwin arm64", "darwin x64", "win32 x64"])("%s", (platform) => {
  const [os = "", cpu = ""] = platform.split(" ");
  const fits = (locked: LockedPackage | undefined): boolean =>
    locked !== undefined && [locked.os ?? os].flat().includes(os) && [locked.cpu ?? cpu].flat().includes(cpu);

  test("every required package installs", () => {
    expect(locations.filter((location) => !packages[location]?.optional && !fits(packages[location]))).toEqual([]);
  });

  test("every native package has a build", () => {
    const hasBuild = ({ builds }: (typeof nativeBuilds)[number]): boolean =>
      builds.some((build) => build?.os !== undefined && fits(build));
    expect(nativeBuilds.filter((one) => !hasBuild(one)).map(({ location }) => location)).toEqual([]);
  });

  test("one Node 26 is installed, and only for development", () => {
    const nodes = Object.values(packages).filter((locked) => locked.bin?.node !== undefined && fits(locked));
    expect(nodes).toMatchObject([{ version: expect.stringMatching(/^26\./), dev: true }]);
  });
});
