/**
 * Builds a hover's last line: command links for our extension, or plain fix names for other editors.
 * Invariant: untrusted text appears in a link only in encoded form.
 */
import type { Position } from "vscode-languageserver";
import {
  type ApplyFixParams,
  applyFixCommand,
  connectCommand,
  openLiveObjectCommand,
  refreshCommand,
  type VerifyParams,
  verifyCommand,
} from "../../shared/messages.ts";
import type { HoverAction } from "../features/hover.ts";
import { escapeMarkdown } from "../features/markdown.ts";
import type { LocatedHover } from "../model/session.ts";

/** Fixes beyond these are in the editor's own menu. */
const maxLinkedFixes = 3;

export interface HoverPosition {
  readonly uri: string;
  readonly position: Position;
}

/** Returns the line, or undefined if there are no actions. `linked`: the editor supports our commands. */
export function formatHoverLinks(
  { actions, fixes }: Pick<LocatedHover, "actions" | "fixes">,
  { uri, position }: HoverPosition,
  linked: boolean,
): string | undefined {
  const first = fixes.filter(({ link: label }, i) => fixes.findIndex((other) => other.link === label) === i).slice(0, maxLinkedFixes);
  const texts = first.map(({ link: label, title }) => {
    const params: ApplyFixParams = { uri, position, title };
    return linked ? link(label, applyFixCommand, title, params) : escapeMarkdown(label);
  });
  const verifyParams: VerifyParams = { uri, position };
  const others = linked
    ? actions.map((action) => link(actionLinks[action].label, actionLinks[action].command, undefined, verifyParams))
    : [];
  return texts.length + others.length === 0 ? undefined : [...texts, ...others].join(" · ");
}

const actionLinks: Readonly<Record<HoverAction, { readonly label: string; readonly command: string }>> = {
  allFields: { label: "All fields and who sets them", command: openLiveObjectCommand },
  verify: { label: "Try a dry run", command: verifyCommand },
  refresh: { label: "Refresh", command: refreshCommand },
  connect: { label: "Connect to cluster", command: connectCommand },
};

function link(label: string, command: string, title: string | undefined, argument: object): string {
  // encodeURIComponent leaves parentheses, which would end the Markdown link.
  const args = encodeURIComponent(JSON.stringify([argument])).replace(/[()]/g, (bracket) => (bracket === "(" ? "%28" : "%29"));
  const hint = title === undefined ? "" : ` "${escapeMarkdown(title).replaceAll('"', "&quot;")}"`;
  return `[${escapeMarkdown(label)}](command:${command}?${args}${hint})`;
}
