import { expect, test } from "vitest";
import { maskSecretsInError } from "../../../server/render/maskError.ts";

test.each([
  ["with punctuation", "p@s$w0!d-9x", "p@s$w0!d-9x"],
  ["with a word in it", "p@ssword!9", "p@ssword!9"],
  ["of short words", "a  cat is in", "a cat is in"],
  ["escaped by Go", 'p"s\\w<9', 'p\\"s\\\\w<9'],
  ["escaped as JSON", "p&s<w>9", "p\\u0026s\\u003cw\\u003e9"],
  ["in an env file", "A=b\nPW=p@s$w0!d\n", "p@s$w0!d"],
])("a secret %s is masked whole", (_, secret, quotedText) => {
  expect(maskSecretsInError(`bad value (${quotedText}) here`, [secret], [])).toBe("bad value (•••) here");
});

test("a secret that is also a name stays", () => {
  expect(maskSecretsInError("no Service my-db", ["my-db"], ["my-db"])).toBe("no Service my-db");
});
