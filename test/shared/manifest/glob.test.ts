import { expect, test } from "vitest";
import { findGlobLimitError, getGlobBaseFolder, parseGlob } from "../../../shared/manifest/glob.ts";

test.each<[string, readonly string[], readonly string[]]>([
  ["/w/live/*.yaml", ["/w/live/a.yaml"], ["/w/live/b/a.yaml", "/w/live/a.yml", "/w/live/ayaml"]],
  ["/w/**/*.live.yaml", ["/w/a.live.yaml", "/w/b/c/a.live.yaml"], ["/w/a.yaml", "/x/a.live.yaml"]],
  ["/w/**/*.{yaml,yml}", ["/w/.yaml", "/w/b/c.yml"], ["/w.yaml", "/wa/b.yaml", "/w/a.yaml/b"]],
  ["**/*.yaml", ["a.yaml", "/b/a.yaml"], ["a.yml"]],
  ["/w/live/**", ["/w/live/a", "/w/live/b/c"], ["/w/alive/a"]],
  ["/w/{live,saved}/?.{yaml,json}", ["/w/live/a.yaml", "/w/saved/b.json"], ["/w/other/a.yaml", "/w/live/ab.yaml"]],
  ["/w/{a,{b,c}}.yaml", ["/w/a.yaml", "/w/b.yaml", "/w/c.yaml"], ["/w/d.yaml"]],
  ["/w/a+(b)[c]^$|.yaml", ["/w/a+(b)[c]^$|.yaml"], ["/w/ab.yaml"]],
  ["/w/{a.yaml", ["/w/{a.yaml"], ["/w/a.yaml"]],
  ["/w/}a{,b.yaml", ["/w/}a{,b.yaml"], []],
  ["**", ["a", "a/b"], []],
  ["**/a.yaml", ["a.yaml", "b/a.yaml", "b/c/a.yaml"], ["ba.yaml"]],
  ["**/a/**/b/*.yaml", ["a/b/c.yaml", "x/a/y/b/z/b/c.yaml"], ["a/c.yaml", "b/a/c.yaml"]],
  ["a*b*c", ["abc", "aXbXbYc", "abcbc"], ["ab/c", "acb", "abcd"]],
  ["a**b", ["ab", "aXb"], ["a/b"]],
  ["{a,b/{c,d}}/*", ["a/x", "b/c/x", "b/d/x"], ["b/x", "a"]],
  ["a{}b", ["ab"], ["a{}b"]],
  // As regular expressions these would not terminate.
  [`${"*a".repeat(60)}b`, [`${"a".repeat(60)}b`], ["a".repeat(250)]],
  [`${"**/a/".repeat(60)}b`, [`${"a/".repeat(60)}b`], [`${"a/".repeat(500)}c`]],
])("%s", (glob, matching, others) => {
  const pattern = parseGlob(glob);
  expect(matching.filter((file) => !pattern.test(file))).toEqual([]);
  expect(others.filter((file) => pattern.test(file))).toEqual([]);
});

test.each([
  ["/w/live/*.yaml", "/w/live/"],
  ["/w/live/a*/b.yaml", "/w/live/"],
  ["/w/**", "/w/"],
  ["/w/a.yaml", "/w/a.yaml"],
])("every match of %s lies below %s", (glob, folder) => {
  expect(getGlobBaseFolder(glob)).toBe(folder);
});

test.each<[string, string, string | undefined]>([
  ["a hundred", `{${"a,".repeat(99)}a}`, undefined],
  ["a hundred and one", `{${"a,".repeat(100)}a}`, "has more than 100 alternatives"],
  ["many combinations", "{a,b}".repeat(60), "has more than 100 alternatives"],
  ["many levels", `${"{a,".repeat(200)}b${"}".repeat(200)}`, "has more than 100 alternatives"],
  ["100 kB of braces", "{a,b}".repeat(20_000), "is longer than 1000 characters"],
  ["100 kB of open braces", "{".repeat(100_000), "is longer than 1000 characters"],
])("%s: a refused glob matches nothing", (_, glob, problem) => {
  expect(findGlobLimitError(glob)).toBe(problem);
  expect(parseGlob(glob).test("a")).toBe(problem === undefined);
});
