/** The functions of the package `semver` that are used here. Importing them one by one keeps the rest out of the bundles. */
declare module "semver/functions/satisfies.js" {
  export default function satisfies(version: string, range: string, options?: { readonly includePrerelease?: boolean }): boolean;
}

declare module "semver/functions/compare.js" {
  export default function compare(a: string, b: string): -1 | 0 | 1;
}

declare module "semver/functions/valid.js" {
  export default function valid(version: string): string | null;
}
