/** The text of printed commands. test/windows/powerShell.test.ts runs them in a real PowerShell. */
import { beforeEach, describe, expect, test } from "vitest";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { getShellSyntax, quoteShellPath } from "../../../shared/util/shellQuoting.ts";
import { printCommandsFor } from "../../support/shell.ts";

describe("on Windows", () => {
  beforeEach(() => printCommandsFor("win32"));

  test.each([
    ["--context=arn:aws/me@prod", "--context=arn:aws/me@prod"],
    ["-f-", "-f-"],
    ["C:\\O'Brien\\a b", "'C:\\O''Brien\\a b'"],
    ["\u2018;calc;\u201b", "'\u2018\u2018;calc;\u201b\u201b'"],
    ["$(calc)", "'$(calc)'"],
    ["@args", "'@args'"],
    ["a,b", "'a,b'"],
    ["-fa.yaml", "'-fa.yaml'"],
  ])("%s is printed as %s", (word, quoted) => expect(composeCommandLine([word])).toBe(quoted));

  test("JSON has escaped quotes and no spaces, in a block that makes PowerShell 7 pass it on as 5.1 does", () =>
    expect(composeCommandLine(["kubectl", "-p", JSON.stringify({ a: 'b "c"' })])).toBe(
      String.raw`& { $PSNativeCommandArgumentPassing = 'Legacy'; $input | kubectl -p '{\"a\":\"b\u0020\\\"c\\\"\"}' }`,
    ));

  test.each(["", "--%", 'a" --all "', '{"a": 1}', "a b\\"])("there is no command with the word %j", (word) =>
    expect(composeCommandLine(["kubectl", word])).toBeUndefined(),
  );

  test("steps are joined without &&", () =>
    expect(getShellSyntax().joinSteps(["a", "b"])).toBe("a; if ($? -and $LASTEXITCODE -eq 0) { b }"));

  test("only a pipe sets the encoding", () => {
    expect(getShellSyntax().joinPipeline(["a"])).toBe("a");
    expect(getShellSyntax().joinPipeline(["a", "b"])).toMatch(/^\$global:OutputEncoding = .*UTF8.*; a \| b$/);
  });

  test("a path is no option", () => expect(quoteShellPath("-it's")).toBe("'./-it''s'"));
});

test.each([
  ["linux", {}],
  ["darwin", {}],
  ["win32", { MSYSTEM: "MINGW64" }],
])("%s with %j gets commands for sh", (platform, env) => {
  printCommandsFor(platform, env);
  expect(composeCommandLine(["kubectl", '{"a":"b c"}'])).toBe(`kubectl '{"a":"b c"}'`);
  expect(getShellSyntax().joinSteps(["a", "b"])).toBe("a && b");
});
