import type { UnitRule } from "../rule.ts";

/**
 * A patch of the release's [post-renderer](../helm.md#deploy-with-the-post-renderer) no longer does what it was written
 * for:
 *
 * - It hides a change. The chart or your values now give its field another value, which will not arrive.
 * - It matches no object, so the change that it kept is lost.
 * - It addresses a list item by position, and another item is there now.
 * - It makes the chart's output pass through kustomize, which changes an unquoted date, `yes` or `no` in any object.
 * - The upgrade lacks the flags that apply it, or its script has CRLF line ends, which `sh` cannot run.
 *
 * A patch notices a change by the digest in its comment. One without a digest is reported if it overrides your own
 * values. Otherwise it gets a hint, since a change of the chart would go unnoticed.
 *
 * While the post-renderer's file is closed, the editor shows the finding at the top of the release's values files and
 * templates.
 *
 * What to do: to have both changes of a text, merge the new one into the patch with `resolve` or the quick fix. The
 * other quick fixes keep the patch as it is, point it at its item again, or drop it. The next upgrade then undoes what
 * the patch has kept, without a further warning, so the finding names those lines.
 */
export const stalePatch: UnitRule = { code: "stale-patch", severity: "warning" };
