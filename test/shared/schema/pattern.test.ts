import { expect, test } from "vitest";
import { matchesGoRegexp } from "../../../shared/schema/pattern.ts";
import { expectLinearGrowth } from "../../support/cpuTime.ts";

const quantity =
  "^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$";
const duration = "^(0|(([0-9]+)y)?(([0-9]+)w)?(([0-9]+)d)?(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?(([0-9]+)ms)?)$";
const name = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";

test.each<[string, string, boolean]>([
  [quantity, "1.5Gi", true],
  [quantity, "x", false],
  [duration, "15s", true],
  [duration, "15sx", false],
  [name, "a-b.c", true],
  [name, "a-.c", false],
  ["^[^.\\s]+\\/v\\d{1,2}$", "apps/v1", true],
  ["^[^.\\s]+\\/v\\d{1,2}$", "ap ps/v1", false],
  ["^a{2,3}$", "aaaa", false],
  ["^(?:a|b)??c$", "bc", true],
  ["b", "abc", true],
  ["^$", "", true],
  ["^.$", "😀", true],
  ["^\\S$", "a", true],
  ["a|", "z", true],
  ["^[-_]$", "_", true],
  ["^^a$$", "a", true],
  ["^[[:alpha:]]\\pL$", "aé", true],
  ["^(?i)abort|warn$", "Abort", true],
  ["^a{2$", "a{2", true],
  ["^a$", "a\n", false],
  ["^([a-z]{1,63}\\.){1,4}[a-z]{2,63}$", "shop.example.org", true],
])("%s matches %j: %s", (pattern, text, answer) => expect(matchesGoRegexp(pattern, text)).toBe(answer));

test.each([
  "(",
  "a)",
  "[",
  "(?=a)",
  "\\1",
  "*",
  "\\",
  "(abcdefgh){1000}",
  "(?i)[B-\\x{1e942}]",
  "(a{900}){900}",
  "a".repeat(9_000),
])("gives no result for %j", (pattern) => expect(matchesGoRegexp(pattern, "a")).toBeUndefined());

test("runs in time linear in the text, for any pattern", { tags: "cpu-ratio" }, () => {
  expectLinearGrowth(50_000, (length) => () => {
    expect(matchesGoRegexp("^(a+)+$", `${"a".repeat(length)}!`)).toBe(false);
    expect(matchesGoRegexp("^(a|a?)+(a|a?)+$", `${"a".repeat(length * 0.4)}!`)).toBe(false);
  });
});
