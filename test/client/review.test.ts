import { expect, test } from "vitest";
import { renderReview } from "../../client/review/markup.ts";
import { describeButton, joinLinesToCopy, type ReviewState } from "../../client/review/model.ts";
import type { Review, ReviewRow } from "../../shared/protocol/review.ts";

const row: ReviewRow = {
  id: "r",
  name: "image",
  object: "Deployment web",
  detail: "",
  choices: [],
  remarks: [],
  isContested: true,
  needsChoice: false,
};
const review: Review = {
  title: "Review",
  unit: "u",
  verdict: { outcome: "succeeds", text: "The apply will succeed" },
  rows: [row],
  consequences: [],
  files: [],
  sourceUris: [],
  steps: [],
  fingerprint: "",
};
const toState = (change: Partial<Review>, fileNames: readonly string[] = []): ReviewState => ({
  review: { ...review, ...change },
  phase: "open",
  fileNames,
});
const failing = { verdict: { outcome: "fails", text: "" }, rows: [{ ...row, needsChoice: true }] } as const;
const command = { kind: "command", text: "Run", line: "kubectl patch" } as const;
const option = { kind: "option", text: "Force", line: "--force-conflicts" } as const;

test.each([
  ["Save web.yaml", "accept", true, toState({}, ["web.yaml"])],
  ["Save 2 files and copy the command", "accept", true, toState({ steps: [command, option] }, ["a", "b"])],
  ["Copy the option", "accept", true, toState({ steps: [option] })],
  ["Save web.yaml anyway", "accept", false, toState(failing, ["web.yaml"])],
  [
    "Copy the option anyway",
    "accept",
    false,
    toState({ verdict: { outcome: "losesData", text: "" }, steps: [option] }),
  ],
  ["Choose above", "none", false, toState(failing)],
  ["Close", "close", false, toState({})],
  ["Checking…", "none", false, { ...toState({}, ["web.yaml"]), phase: "checking" } as const],
])("the button reads %s", (label, action, isPrimary, state) => {
  expect(describeButton(state)).toEqual({ label, action, isPrimary });
});

test("the copied line has the commands, and neither their undo nor a bare option", () => {
  expect(joinLinesToCopy([command, command, option, { ...command, kind: "undo" }])).toBe(
    "kubectl patch && kubectl patch",
  );
  expect(joinLinesToCopy([option])).toBe("--force-conflicts");
});

test.each(["open", "done", "outdated"] as const)(
  "text from files and clusters never becomes markup in a review that is %s",
  (phase) => {
    const text = `"'><img src=x>`;
    const choices = [{ id: text, label: text, title: text, effect: text, isRecommended: true }];
    const hostileRow = { ...row, id: text, name: text, object: text, detail: text, choices, remarks: [text] };
    const steps = [command, { ...command, kind: "undo" } as const].map((step) => ({ ...step, text, line: text }));
    const hostile = {
      verdict: { ...review.verdict, text },
      folderWarning: text,
      rows: [hostileRow, { ...hostileRow, group: text }],
      consequences: Array(9).fill(text),
      steps,
    };
    const markup = renderReview({ ...toState(hostile, [text]), phase, notice: text });
    expect(markup).toContain("img src=x");
    expect(markup).not.toMatch(/<img|"'/);
  },
);

test("a verdict that is being checked again is not shown", () => {
  expect(renderReview({ ...toState({}), phase: "checking" })).not.toContain("will succeed");
});

test("a flag stays on one line", () => {
  const markup = renderReview(toState({ verdict: { outcome: "succeeds", text: "Apply with --force-conflicts" } }));
  expect(markup).toContain('<span class="flag">--force-conflicts</span>');
});
