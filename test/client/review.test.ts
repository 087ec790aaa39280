import { expect, test } from "vitest";
import { renderReview } from "../../client/review/markup.ts";
import { describeButton, joinLinesToCopy, type ReviewState } from "../../client/review/model.ts";
import type { Review, ReviewRow } from "../../shared/protocol/review.ts";

const row: ReviewRow = {
  id: "r",
  name: "image",
  object: "Deployment web",
  coupledIds: [],
  diff: { lines: [], omittedCount: 0 },
  isComparable: false,
  choices: [],
  warnings: [],
  remarks: [],
  obstacles: [],
  isContested: true,
  needsChoice: false,
};
const review: Review = {
  title: "Review",
  heading: "1 conflict is decided",
  subject: "web.yaml",
  unit: "u",
  verdict: { outcome: "succeeds", text: "The apply will succeed" },
  rows: [row],
  consequences: [],
  consequenceSummary: "",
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
const theirLine = { side: "theirs", change: "changed", text: "web:2", lostBy: ["keep-mine"], hunkIndex: 0 } as const;
const myLine = { ...theirLine, side: "mine", text: "web:1", lostBy: ["take-theirs"] } as const;
const command = { kind: "command", text: "Run", line: "kubectl patch" } as const;
const option = { kind: "option", text: "Force", line: "--force-conflicts" } as const;

test.each([
  ["Save web.yaml", "accept", true, toState({}, ["web.yaml"])],
  ["Save 2 files and copy the command", "accept", true, toState({ steps: [command, option] }, ["a", "b"])],
  ["Edit Untitled-1", "accept", true, { ...toState({}, ["Untitled-1"]), isUntitled: true }],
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

test.each([
  { phase: "open" },
  { phase: "done" },
  { phase: "done", progress: "applied" },
  { phase: "done", progress: "differs" },
] as const)("the patch that restores their lines can be copied in %j, and is no step", (stage) => {
  const restorations = [{ text: "Run this after the apply", line: "kubectl patch <their lines>" }];
  const state = { ...toState({ rows: [{ ...row, restorations }] }), ...stage };
  expect(renderReview(state)).toMatch(/after the apply:.*kubectl patch &.*their lines.*copyRestoration/);
  expect(describeButton(state).action).toBe("close");
});

test("the copied line has the commands, and neither their undo nor a bare option", () => {
  expect(joinLinesToCopy([command, command, option, { ...command, kind: "undo" }])).toBe(
    "kubectl patch && kubectl patch",
  );
  expect(joinLinesToCopy([option])).toBe("--force-conflicts");
});

test.each([
  [undefined, []],
  ["keep-mine", ["web:2"]],
  ["take-theirs", ["web:1"]],
])("the choice %s strikes through %j, and says so to a screen reader", (chosen, lost) => {
  const diff = { lines: [theirLine, myLine], omittedCount: 0 };
  const markup = renderReview(toState({ rows: [{ ...row, diff, chosen }] }));
  expect([...markup.matchAll(/, dropped<\/span><\/span> <code><del>([^<]*)/g)].map(([, text]) => text)).toEqual(lost);
});

test("an unknown applier gets a link that asks whose fields to keep", () => {
  const state = toState({ applierQuestion: { text: "It is not known who applies it", choices: [] } });
  expect(renderReview(state)).toMatch(/who applies it\. <button[^>]*chooseApplier[^>]*>Choose whose fields to keep</);
  expect(renderReview({ ...state, phase: "done" })).not.toContain("chooseApplier");
});

test("the buttons have the order of the menu", () => {
  const toChoice = (id: string) => ({ id, label: id, effect: "", isRecommended: id === "leave" });
  const markup = renderReview(toState({ rows: [{ ...row, choices: ["leave", "merge", "keep-mine"].map(toChoice) }] }));
  expect(markup).toMatch(/★<\/span>leave<.*>merge<.*>keep-mine</);
});

test.each(["open", "done", "outdated"] as const)(
  "text from files and clusters never becomes markup in a review that is %s",
  (phase) => {
    const text = `"'><img src=x>`;
    const choices = [{ id: text, label: text, effect: text, isRecommended: true }];
    const line = { ...theirLine, label: text, text: text + text + text, highlight: { start: 14, end: 28 } };
    const hostileRow = {
      ...row,
      ...{ id: text, name: text, object: text, writer: text, writtenAt: text, isComparable: true, choices },
      ...{ diff: { lines: [line], omittedCount: 1 }, warnings: [text], remarks: [text], obstacles: [text] },
    };
    const steps = [command, { ...command, kind: "undo" } as const].map((step) => ({
      ...step,
      text,
      line: text,
      note: text,
    }));
    const hostile = {
      verdict: { ...review.verdict, text },
      heading: text,
      subject: text,
      consequenceSummary: text,
      folderWarning: text,
      applierQuestion: { text, choices: [] },
      rows: [hostileRow, { ...hostileRow, group: text, settlement: text, chosen: "remove" }],
      consequences: [{ objects: text, lines: Array(9).fill(text) }],
      commandFolder: text,
      steps,
    };
    const markup = renderReview({ ...toState(hostile, [text]), phase, notice: text });
    expect(markup).toContain("img src=x");
    expect(markup).not.toMatch(/<img|"'/);
  },
);

test.each(["filesChanged", "clusterChanged", "unknown"] as const)(
  "an accepted review keeps only its undo once it is %s",
  (progress) => {
    const steps = [command, { ...command, kind: "undo", line: "kubectl undo" } as const];
    const accepted = { ...toState({ steps, consequenceSummary: "pods restart" }), phase: "done" } as const;
    expect(renderReview(accepted)).toMatch(/kubectl patch.*✓.*pods restart/s);
    expect(renderReview({ ...accepted, progress })).not.toMatch(/kubectl patch|✓|pods restart|will succeed/);
    expect(renderReview({ ...accepted, progress })).toMatch(/kubectl undo.*Review again/s);
  },
);

test("an applied review says so, and has no command", () => {
  const markup = renderReview({ ...toState({ steps: [command] }), phase: "done", progress: "applied" });
  expect(markup).toContain("<h1>Applied</h1>");
  expect(markup).not.toContain("kubectl patch");
});

test("an edit after the apply takes the tick away, and warns of nothing", () => {
  const markup = renderReview({ ...toState({ steps: [command] }), phase: "done", progress: "editedAfterApply" });
  expect(markup).toMatch(/<h1>Applied<\/h1>.*does not cover your later edits.*>Close</s);
  expect(markup).not.toMatch(/kubectl patch|✓|⚠/);
});

test("a lost value replaces the tick and the steps, and stays text", () => {
  const differences = [
    { text: "replicas is 1, and you chose to keep 6", line: "kubectl scale deployment/web" },
    { text: "<img> is gone", note: "<img>" },
  ];
  const markup = renderReview({ ...toState({ steps: [command] }), phase: "done", progress: "differs", differences });
  expect(markup).toMatch(/✗.*replicas is 1, and you chose to keep 6.*kubectl scale.*>Copy<.*is gone/s);
  expect(markup).not.toMatch(/✓|kubectl patch|<img/);
});

test("a value that its manager has changed since takes the tick", () => {
  const differences = [{ text: "replicas is 2, and you chose to keep 6", note: "Set by the HPA since" }];
  const markup = renderReview({ ...toState({}), phase: "done", progress: "applied", differences });
  expect(markup).toContain("replicas is 2, and you chose to keep 6. Set by the HPA since");
  expect(markup).not.toContain("✓");
});

test("a verdict that is being checked again is not shown", () => {
  expect(renderReview({ ...toState({}), phase: "checking" })).not.toContain("will succeed");
});

test("a flag stays on one line", () => {
  const markup = renderReview(toState({ verdict: { outcome: "succeeds", text: "Apply with --force-conflicts" } }));
  expect(markup).toContain('<span class="flag">--force-conflicts</span>');
});

test("a caution takes the tick from a verdict of success, and stays text", () => {
  expect(renderReview(toState({}))).toContain("✓");
  const html = renderReview(toState({ caution: "Check what happens to <img>" }));
  expect(html).toContain("The apply will succeed. Check what happens to ");
  expect(html).not.toMatch(/✓|<img/);
});

test("a row links its guide", () => {
  expect(renderReview(toState({ rows: [row] }))).not.toContain("Open the guide");
  expect(renderReview(toState({ rows: [{ ...row, guide: "rules/keeps-field" }] }))).toContain(">Open the guide<");
});
