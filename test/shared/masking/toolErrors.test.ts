import { expect, test } from "vitest";
import { maskSecretsInError } from "../../../shared/masking/toolErrors.ts";

test.each([
  ["with punctuation", "p@s$w0!d-9x", "p@s$w0!d-9x"],
  ["with a word in it", "p@ssword!9", "p@ssword!9"],
  ["of short words", "a  cat is in", "a cat is in"],
  ["escaped by Go", 'p"s\\w<9', 'p\\"s\\\\w<9'],
  ["escaped as JSON", "p&s<w>9", "p\\u0026s\\u003cw\\u003e9"],
  ["escaped for a URL", "p&s w/9", "p%26s+w%2F9"],
  ["escaped for HTML", "p&s<w'9", "p&amp;s&lt;w&#39;9"],
  ["in an env file", "A=b\nPW=p@s$w0!d\n", "p@s$w0!d"],
])("a secret %s is masked whole", (_, secret, quotedText) => {
  expect(maskSecretsInError(`bad value (${quotedText}) here`, [secret], [])).toBe("bad value (•••) here");
});

test("a secret that is also a name stays", () => {
  expect(maskSecretsInError("no Service my-db", ["my-db"], ["my-db"])).toBe("no Service my-db");
});

test.each([
  ["after a user name", "madeUpWord42", "adminmadeUpWord42"],
  ["between other text", "madeUpWord42", "db_madeUpWord42x"],
  ["that is short", "x7Qz", "adminx7Qz"],
  ["of which one word is quoted", "madeUpWord42 and more", "adminmadeUpWord42"],
  ["in upper case", "madeUpWord42", "ADMINMADEUPWORD42"],
  ["in base64", "madeUpWord42", "authbWFkZVVwV29yZDQy"],
])("a secret %s is masked inside a longer word", (_, secret, word) => {
  expect(maskSecretsInError(`too short: ${word}.`, [secret], [])).toBe("too short: •••.");
});

test("a word that only contains a public or a short word of a secret stays", () => {
  const message = "postgresql.metadata is already registered";
  expect(maskSecretsInError(message, ["postgres", "data", "read only"], ["postgres", "metadata"])).toBe(message);
});
