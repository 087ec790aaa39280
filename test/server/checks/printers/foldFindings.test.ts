import { expect, test } from "vitest";
import { limitInformationFindings } from "../../../../server/checks/printers/foldFindings.ts";
import type { Severity } from "../../../../shared/ownership/model/finding.ts";

const finding = (text: string, at: number) => {
  const [message = "", severity = ""] = text.split(":");
  return { message, severity: severity as Severity, range: { start: at, end: at + 1 } };
};
const shown = (texts: readonly string[]): string[] =>
  limitInformationFindings(texts.map(finding)).map(({ message, severity }) => `${message}:${severity}`);

test.each([
  {
    name: "every error and warning is shown, however many there are",
    given: ["a:error", "b:error", "c:warning", "d:error", "e:error", "f:warning"],
    shows: ["a:error", "b:error", "c:warning", "d:error", "e:error", "f:warning"],
  },
  {
    name: "the third of four information findings mentions the rest",
    given: ["a:information", "b:information", "c:error", "d:information", "e:information"],
    shows: ["a:information", "b:information", "c:error", "d (and 1 more in this object):information"],
  },
  {
    name: "hints do not count towards the limit",
    given: ["a:hint", "b:information", "c:hint", "d:information", "e:information"],
    shows: ["a:hint", "b:information", "c:hint", "d:information", "e:information"],
  },
])("$name", ({ given, shows }) => expect(shown(given)).toEqual(shows));
