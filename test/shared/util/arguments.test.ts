import { expect, test } from "vitest";
import { isBareFlag } from "../../../shared/util/arguments.ts";

test.each(["-p", "--password", "-web.auth_token", "--2fa-secret"])("%s may take the next argument", (argument) => {
  expect(isBareFlag(argument)).toBe(true);
});

test.each(["--port=80", "--", "-", "-1", "-0.5", "- item", "port", -1, undefined])("%s takes none", (argument) => {
  expect(isBareFlag(argument)).toBe(false);
});
