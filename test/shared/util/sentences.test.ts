import { expect, test } from "vitest";
import { splitSentences } from "../../../shared/util/sentences.ts";

test.each([
  [[]],
  [["delete data.level", "Other tools leave it", "kubectl does not"]],
  [['the value is "Hello. \\"World\\". Bye"', "Remove it"]],
  [["overwrite it (live …a. B…, file …c…)", "Run `kubectl apply -f . -n shop`"]],
  [["use a name, e.g. Web, or wait... Later", "Run kubectl apply -f . Again"]],
  [['an unclosed " keeps. The rest together']],
])("the sentences %j are found again", (sentences) => {
  expect(splitSentences(sentences.join(". "))).toEqual(sentences);
});
