import type { UnitRule } from "../rule.ts";

/**
 * An override that a fix has written, in an overlay, in your values or in the release's
 * [post-renderer](../helm.md#deploy-with-the-post-renderer), no longer does what it was written for:
 *
 * - It hides a change. The base, the chart or your values now give its field another value, which will not arrive. In
 *   your values, it hides an edit of your own chart's default, `appVersion` or `version`, of an earlier values file,
 *   or of a value that the template used before.
 * - It matches no object or image, so the change that it kept is lost.
 * - It addresses a list item by position, and another item is there now.
 * - The post-renderer makes the chart's output pass through kustomize, which changes an unquoted date, `yes` or `no` in
 *   any object.
 * - The upgrade lacks the post-renderer's flags, or its script has CRLF line ends, which `sh` cannot run.
 *
 * An override notices a change by the digest in its comment. In an overlay or your values, one without that comment
 * is yours, and is never reported. In a post-renderer, it is reported if it overrides your own values, and otherwise
 * gets a hint.
 *
 * For an overlay or a value, the finding stands at the edited line. While a post-renderer's file is closed, the editor
 * shows it at the top of the release's values files and templates.
 *
 * What to do: to have both changes of a text, merge the new one into the patch with the quick fix, or for a
 * post-renderer with `resolve`. The other quick fixes keep the override as it is, point it at its item again, or drop it.
 * The next apply then undoes what it has kept, without a further warning, so the finding names those lines.
 */
export const stalePatch: UnitRule = { code: "stale-patch", severity: "warning" };
