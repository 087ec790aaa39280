/** `test/install` answers the same prompt in a real terminal. */
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { createPrompt } from "../../../../server/cli/terminal/prompt.ts";

function openPrompt() {
  const input = new PassThrough();
  const printed: string[] = [];
  return { input, printed, ask: createPrompt(input, (text) => printed.push(text)) };
}

test("answers that were typed ahead go to the next questions", async () => {
  const { input, printed, ask } = openPrompt();
  input.end("1\r\n\ny\n");
  expect([await ask("a"), await ask("b"), await ask("c")]).toEqual(["1", "", "y"]);
  expect(printed).toEqual(["a", "b", "c"]);
});

test("nothing is read between questions", async () => {
  const { input, ask } = openPrompt();
  const answer = ask("a");
  input.write("y");
  input.write("es\n");
  expect(await answer).toBe("yes");
  expect(input.isPaused()).toBe(true);
});

test("an unfinished line is no answer, and the end of input ends the prompt's line", async () => {
  const { input, printed, ask } = openPrompt();
  input.end("y");
  expect([await ask("a"), await ask("b")]).toEqual([undefined, undefined]);
  expect(printed).toEqual(["a", "\n", "b", "\n"]);
});

test("a terminal that hangs up ends the input", async () => {
  const { input, ask } = openPrompt();
  const answer = ask("a");
  input.destroy(new Error("EIO"));
  expect(await answer).toBeUndefined();
});
