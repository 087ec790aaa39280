/**
 * @module-tag kubectl
 */
import { expect, test } from "vitest";
import {
  type ApplyPreview,
  type PreviewApplyParams,
  previewApplyRequest,
} from "../../../../shared/protocol/preview.ts";
import { type Review, reviewRequest } from "../../../../shared/protocol/review.ts";
import { applyFileEdits } from "../../../support/review.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { overlayFiles, plainFiles, startWorkspace, type TestWorkspace } from "../../../support/workspace.ts";

const defaults = { progressDeadlineSeconds: 600, revisionHistoryLimit: 10, strategy: { type: "Recreate" } };
const withDefaults = JSON.stringify(liveObject(), (key, value) =>
  key === "spec" && "selector" in value ? { ...value, ...defaults } : value,
);

async function preview({ editor, request }: TestWorkspace, params: PreviewApplyParams): Promise<ApplyPreview> {
  const answer = await editor.until(
    () => request(previewApplyRequest, params),
    (one) => "diffs" in one,
  );
  return answer as ApplyPreview;
}

function changedLines({ diffs }: ApplyPreview): readonly string[] {
  return diffs.flatMap((diff) => {
    const before = diff.before.split("\n");
    const after = diff.after.split("\n");
    const only = (side: string[], other: string[], sign: string) =>
      side.filter((line) => !other.includes(line)).map((line) => sign + line);
    return [...only(before, after, "-"), ...only(after, before, "+")];
  });
}

/** Opens the source of the preview's first conflict, and the review with this choice. */
async function choose(workspace: TestWorkspace, { diffs: [diff] }: ApplyPreview, intent: string): Promise<Review> {
  const { contested, source } = diff?.problems?.[0] ?? expect.unreachable();
  const { unitName, field } = contested ?? expect.unreachable();
  return (await workspace.request(reviewRequest, {
    uri: source.uri,
    focus: { unitName, field },
    choices: { [field]: intent },
  })) as Review;
}

test("the preview is a diff of only what the apply changes, and the diff follows typing", async () => {
  const workspace = await startWorkspace({ ...plainFiles, "live/web.json": withDefaults });
  const { editor } = workspace;
  const uri = await workspace.open("web.yaml");
  const shown = await preview(workspace, { uri });
  expect(shown.diffs[0]?.after.split("\n")[0]).toBe("# ✖ Apply will fail (1 apply conflict)");
  expect(changedLines(shown)).toEqual([
    "-# Live (live/web.json)",
    "-  replicas: 5",
    "+# The apply fails and changes nothing. Below is what forcing it would do",
    "+  replicas: 3",
  ]);
  expect(shown.diffs[0]?.before).toContain("# ✖ Conflict with the HPA\n  replicas: 5\n");
  expect(shown.diffs[0]?.after).toContain("# ✖ Conflict with the HPA\n  replicas: 3\n");
  expect(shown.diffs[0]?.problems?.[0]?.contested?.offers.map(({ intent }) => intent)).toEqual([
    "leave",
    "take-theirs",
    "keep-mine",
  ]);
  expect(shown.diffs[0]?.after.split("\n")[(shown.diffs[0]?.problems?.[0]?.line ?? 0) + 1]).toBe("  replicas: 3");

  await editor.change(uri, manifest.replace("replicas: 3", "minReadySeconds: 7"));
  const typed = await preview(workspace, shown.target);
  expect(typed.diffs[0]?.after).toMatch(/^# Apply would change 1 field\n# After the apply\n/);
  expect(changedLines(typed).filter((line) => !line.includes("#"))).toEqual(["+  minReadySeconds: 7"]);
  expect(await choose(workspace, shown, "take-theirs")).toEqual({ problem: "This field no longer conflicts" });
});

test("a choice opens the review of the source, which may be another file than the previewed one", async () => {
  const workspace = await startWorkspace(overlayFiles);
  const shown = await preview(workspace, { uri: await workspace.open("prod/kustomization.yaml") });
  expect(shown.diffs[0]?.problems?.[0]?.source.uri).toBe(await workspace.open("base/web.yaml"));
  const { files } = await choose(workspace, shown, "take-theirs");
  expect(files.map(applyFileEdits)).toEqual([manifest.replace("replicas: 3", "replicas: 5")]);
});

test("the step of Keep mine leaves the option's name to the line that is copied", async () => {
  const workspace = await startWorkspace(plainFiles);
  const shown = await preview(workspace, { uri: await workspace.open("web.yaml") });
  expect((await choose(workspace, shown, "keep-mine")).steps).toEqual([
    { kind: "option", text: "Apply once with this option (this file only)", line: "--force-conflicts" },
  ]);
});

test("a unit shows the objects that change, failures first, and counts the others", async () => {
  const named = (name: string): string => manifest.replace("name: web", `name: ${name}`).replace("  replicas: 3\n", "");
  const workspace = await startWorkspace({
    ...plainFiles,
    "live/api.json": JSON.stringify(liveObject("api")),
    "live/same.json": JSON.stringify(liveObject("same")),
    "web.yaml": [named("same"), named("api").replace("web:1", "web:2"), manifest, named("unsaved")].join("---\n"),
  });
  const uri = await workspace.open("web.yaml");
  const { diffs } = await preview(workspace, { uri });
  expect(diffs.map(({ title }) => title)).toEqual(["Deployment web", "Deployment api"]);
  expect(diffs[0]?.after).toContain("# web.yaml: 1 will fail, 1 to update, 1 unchanged, 1 not checked");
  expect((await preview(workspace, { uri, position: { line: 0, character: 0 } })).title).toBe("Deployment same");
});

test("without a live object there is a reason instead of an empty diff", async () => {
  const { open, request } = await startWorkspace({ "web.yaml": manifest });
  expect(await request(previewApplyRequest, { uri: await open("web.yaml") })).toEqual({
    problem: expect.stringMatching(/^Not checked: /),
    next: "menu",
  });
});

test("the first choice for one overlay's conflict edits that overlay, not the shared base", async () => {
  const workspace = await startWorkspace({
    ...overlayFiles,
    "dev/kustomization.yaml": "resources:\n- ../base\nnamespace: dev\n",
    "live/dev.json": JSON.stringify(liveObject("web", 3)).replace('"shop"', '"dev"'),
  });
  const shown = await preview(workspace, { uri: await workspace.open("base/web.yaml") });
  expect((await choose(workspace, shown, "leave")).files.map(({ uri }) => uri)).toEqual([
    workspace.uriOf("prod/kustomization.yaml"),
  ]);
});
